/**
 * `fs authorize <filesystem> <entity> <path> <flags> [root_squash]…`: creates an entity that may access paths of a
 * file system, with capabilities for monitors, OSDs and metadata servers.
 *
 * Source: ceph src/mon/AuthMonitor.cc prepare_command, "fs authorize".
 */
import * as E from 'fp-ts/lib/Either.js'
import { checkMdsCap } from '#ceph/auth/cap/mds-cap-grammar.ts'
import type { CapsMap } from '#ceph/auth/entity-auth.ts'
import { authOf } from '#ceph/auth/key-server.ts'
import { type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { validateCaps, parseEntityArg } from '../entity-args.ts'
import { differingCap } from '../entity-match.ts'
import { type FsCaps, withFsCaps } from '../fs-caps.ts'
import { newKeyType } from '../key-type.ts'
import { capsTexts, generateEntityKey, keysOf, printEntity, printEntityWithCaps } from '../keys.ts'
import { withEntity } from '../state.ts'

const invalidArgument = (text: string): E.Either<CommandReply, never> => E.left(failed(ERRNO.EINVAL, text))

/** A CephFS path and the permissions for its subtree. */
interface Grant {
  readonly path: string
  readonly flags: string
  readonly rootSquash: boolean
}

// A grant is two arguments, or three when the third is `root_squash`. A single argument left at the end is ignored.
const parseGrants = (grantArgs: readonly string[]): readonly Grant[] => {
  const [path, flags, third] = grantArgs
  if (path === undefined || flags === undefined) return []
  const rootSquash = third === 'root_squash'
  return [{ path, flags, rootSquash }, ...parseGrants(grantArgs.slice(rootSquash ? 3 : 2))]
}

// The letters must ascend, and the order begins anew after `rw`. The grammar of MDS capabilities refuses the other wrong combinations.
const letterProblem = (flags: string): string | undefined => {
  for (let at = 0; at < flags.length; at++) {
    const letter = flags.charAt(at)
    if (flags.charAt(at - 1) >= letter && !flags.endsWith('rw', at))
      return "Permission flags (except 'rw') must be specified in alphabetical order."
    if (letter === '*' && flags !== '*') return "Permission '*' implies all, remove other caps."
    if (!'*rwps'.includes(letter)) return `Unknown permission flag '${letter}'.`
  }
  return undefined
}

// Differs (output): before release 19, when `fs authorize` refuses permission flags such as `w` or `rs`, the error message is that of
// Ceph 16.
const flagsProblem = (flags: string, release: number): string | undefined => {
  if (release >= SINCE.starWritesObjects) return letterProblem(flags)
  if (flags === '*' && release >= SINCE.starFsFlag) return undefined
  if (flags !== 'r' && !flags.startsWith('rw')) return "Permission flags must start with 'r' or 'rw'."
  const unknown = /[^ps]/.exec(flags.slice(2))
  return unknown === null ? undefined : `Unknown permission flag '${unknown[0]}'.`
}

/** The clause that restricts a capability to the file system; empty for all file systems. */
const fsNameClause = ({ services }: Context, filesystem: string): E.Either<CommandReply, string> => {
  if (filesystem === '*' || filesystem === 'all') return E.right('')
  const isExisting = [...services.mdsmap.map.filesystems.values()].some(
    ({ mdsMap }) => mdsMap.fsName === filesystem,
  )
  return isExisting
    ? E.right(` fsname=${filesystem}`)
    : invalidArgument(`filesystem ${filesystem} does not exist.`)
}

const requestedCaps = (
  context: Context,
  filesystem: string,
  grants: readonly Grant[],
): E.Either<CommandReply, CapsMap> => {
  const fs = fsNameClause(context, filesystem)
  if (E.isLeft(fs)) return fs
  const problem = grants
    .map(({ flags }) => flagsProblem(flags, context.release))
    .find((text) => text !== undefined)
  if (problem !== undefined) return invalidArgument(problem)
  const mds = grants.map(({ path, flags, rootSquash }) =>
    [`allow ${flags}${fs.right}`, path === '/' ? '' : ` path=${path}`, rootSquash ? ' root_squash' : ''].join(
      '',
    ),
  )
  const writeFlagsPattern = context.release >= SINCE.starWritesObjects ? /^(rw|\*)/ : /^rw/
  const osdPerms = grants.some(({ flags }) => writeFlagsPattern.test(flags)) ? 'rw' : 'r'
  return validateCaps(context, [
    ...['mon', `allow r${fs.right}`],
    ...['osd', `allow ${osdPerms} tag cephfs data=${filesystem}`],
    ...['mds', mds.join(', ')],
  ])
}

const fsCapsOf = (caps: CapsMap): FsCaps => {
  const texts = new Map(capsTexts(caps))
  return { mon: texts.get('mon') ?? '', osd: texts.get('osd') ?? '', mds: texts.get('mds') ?? '' }
}

const mergeCaps = (
  context: Context,
  existing: CapsMap,
  requested: CapsMap,
): E.Either<CommandReply, CapsMap> => {
  const [held, added] = [fsCapsOf(existing), fsCapsOf(requested)]
  const merged = withFsCaps(held, added)
  if (merged === undefined)
    return invalidArgument(checkMdsCap(added.mds, true) ?? checkMdsCap(held.mds, true) ?? '')
  const checked = validateCaps(context, ['mon', merged.mon, 'osd', merged.osd, 'mds', merged.mds])
  return E.isLeft(checked) ? checked : E.right(new Map([...existing, ...checked.right]))
}

const capsDifferError = (name: EntityName): CommandReply => {
  const entity = printEntityName(name)
  return failed(
    ERRNO.EINVAL,
    `${entity} already has fs capabilities that differ from those supplied. To generate a new auth key for ` +
      `${entity}, first remove ${entity} from configuration files, execute 'ceph auth rm ${entity}', then execute ` +
      'this command again.',
  )
}

export const fsAuthorize = serviceCommand({
  service: 'auth',
  signature:
    'fs authorize name=filesystem,type=CephString name=entity,type=CephString name=caps,type=CephString,n=N name=key_type,type=CephString,req=false,positional=false,since=19',
  help: 'add auth for <entity> to access file system <filesystem> based on following directory and permissions pairs',
  module: 'auth',
  perms: 'rwx',
  update: (context, { auth: pending }, request, command) => {
    const { filesystem, entity, caps: grantArgs } = command.args
    const name = parseEntityArg(entity)
    if (E.isLeft(name)) return name
    const keyType = newKeyType(context, command.args.key_type)
    if (E.isLeft(keyType)) return keyType
    const caps = requestedCaps(context, filesystem, parseGrants(grantArgs))
    if (E.isLeft(caps)) return caps
    const auth = authOf(keysOf(context), name.right)
    if (auth !== undefined && context.release >= SINCE.mergedFsCaps) {
      const mergedCaps = mergeCaps(context, auth.caps, caps.right)
      if (E.isLeft(mergedCaps)) return mergedCaps
      if (differingCap(auth.caps, mergedCaps.right) === undefined)
        return replied(request, done(`no update for caps of ${printEntityName(name.right)}`))
      const entry = { name: name.right, auth: { ...auth, caps: mergedCaps.right } }
      const text = `updated caps for ${printEntityName(name.right)}`
      return prepared(
        request,
        { auth: withEntity(pending, entry) },
        { ...printEntityWithCaps(command, entry), text },
      )
    }
    if (auth !== undefined) {
      const hasSameCaps = differingCap(auth.caps, caps.right) === undefined
      const withoutPendingKey = { name: name.right, auth: { key: auth.key, caps: auth.caps } }
      return replied(
        request,
        hasSameCaps ? printEntity(command, withoutPendingKey) : capsDifferError(name.right),
      )
    }
    const key = generateEntityKey(context, name.right, keyType.right)
    const entry = { name: name.right, auth: { key, caps: caps.right } }
    const print = context.release >= SINCE.printedCaps ? printEntityWithCaps : printEntity
    return prepared(request, { auth: withEntity(pending, entry) }, print(command, entry))
  },
})
