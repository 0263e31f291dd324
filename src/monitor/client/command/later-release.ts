/**
 * Adds the remedy to the refusal of a command or value that only a later release has. Upgrading Ceph's packages does not raise the release
 * of Monclave's monitors, and Ceph's words alone would suggest a typing error. The table of commands stays that of the cluster's release,
 * because the `ceph` program and peers depend on it.
 *
 * Differs (output): the refusal of a command, option or value of a later release has Ceph's error code and words, followed by the way to
 * raise the release.
 */
import { releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { optionsForRelease } from '#ceph/config/option.ts'
import { ERRNO } from '#ceph/errno.ts'
import { NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import type { CommandReply, ParsedCommand } from '#service/contract.ts'
import { findKnownCommand } from './registry.ts'

/** The argument that names a release, for commands whose signatures do not list its choices. */
const releaseArgumentOf = ({ prefix, fields }: ParsedCommand): unknown => {
  if (prefix === 'osd set-require-min-compat-client') return fields.get('version')
  return prefix === 'fs set' && fields.get('var') === 'min_compat_client' ? fields.get('val') : undefined
}

/** Counts what `release` knows of the command: its prefix, the option or release that it names, and each choice. */
export const countKnownParts = (command: ParsedCommand, release: number): number => {
  const { prefix, fields } = command
  const definition = findKnownCommand(command, release)
  if (definition === undefined) return 0
  const [named, option] = [releaseArgumentOf(command), fields.get('name')]
  const parts = [
    typeof named === 'string' && releaseOfName(named, release) !== undefined,
    prefix === 'config set' &&
      typeof option === 'string' &&
      optionsForRelease(release).has(optionNameOf(option)),
    ...parseSignature(definition.signature).parameters.map((parameter) => {
      const value = fields.get(parameter.get('name') ?? '')
      return typeof value === 'string' && parameter.get('strings')?.split('|').includes(value) === true
    }),
  ]
  return 1 + parts.filter(Boolean).length
}

export const withReleaseRemedy = (
  reply: CommandReply,
  command: ParsedCommand | undefined,
  release: number,
): CommandReply => {
  if (reply.code !== -ERRNO.EINVAL || command === undefined) return reply
  const known = countKnownParts(command, release)
  for (let later = release + 1; later <= NEWEST_TESTED_RELEASE; later++) {
    if (countKnownParts(command, later) <= known) continue
    const remedy = `this needs a later release than ${releaseName(release)}: see 'ceph mon set-min-release ${releaseName(later)}'`
    return { ...reply, text: reply.text === '' ? remedy : `${reply.text}; ${remedy}` }
  }
  return reply
}
