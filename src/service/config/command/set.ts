/** `config set <who> <name> <value> [--force]`. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::prepare_command. */
import * as E from 'fp-ts/lib/Either.js'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { OUT_OF_RANGE, printOptionValue } from '#ceph/config/option-value.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { configKey, parseTrimmedTarget } from '../config-map.ts'
import { findOption, hasFlag, parseStoredValue } from '../known-option.ts'
import { locksEverybodyOut, storedOptionNotice, whyNotStored, whyUnusable } from '../option-notice.ts'
import { prepareChanges } from '../prepare.ts'

export const configSet = serviceCommand({
  service: 'config',
  signature:
    'config set name=who,type=CephString name=name,type=CephString name=value,type=CephString name=force,type=CephBool,req=false',
  help: 'Set a configuration option for one or more entities',
  module: 'config',
  perms: 'rw',
  update: (context, pendings, request, { args: { who, name: rawName, value, force } }) => {
    const name = optionNameOf(rawName)
    const normalized = force === true ? E.right(value) : normalizeValue(context, name, value)
    if (E.isLeft(normalized)) return normalized
    const target = parseTrimmedTarget(who)
    if (target === undefined) return replied(request, unrecognizedTargetError(who))
    const refusal = force === true ? undefined : whyNotStored(target.section, name, value, context.release)
    if (refusal !== undefined) return replied(request, failed(ERRNO.EINVAL, refusal))
    const changes = new Map([[configKey(target, name), normalized.right]])
    const notice =
      storedOptionNotice(target.section, name, normalized.right, context.release) ??
      crushTypeNotice(context, name, normalized.right)
    return prepareChanges(context, pendings, request, changes, done(notice ?? ''))
  },
})

const CRUSH_TYPE_OPTION = /^mon_osd_(?:reporter_subtree_level|down_out_subtree_limit)$/

const crushTypeNotice = ({ services }: Context, name: string, text: string): string | undefined =>
  CRUSH_TYPE_OPTION.test(name) &&
  text !== '' &&
  ![...services.osdmap.map.crush.typeNames.values()].includes(text)
    ? `${name} is '${text}', but the CRUSH map has no such type: each OSD is judged by itself`
    : undefined

export const unrecognizedTargetError = (who: string): CommandReply =>
  failed(ERRNO.EINVAL, `unrecognized config target '${who}'`)

/** The error for an option with the flag no_mon_update, which only a daemon's local configuration may set. */
export const specialOptionError = (name: string): CommandReply =>
  failed(ERRNO.EINVAL, `${name} is special and cannot be stored by the mon`)

const normalizeValue = (context: Context, name: string, text: string): E.Either<CommandReply, string> => {
  const option = findOption(context, name)
  if (option === undefined) return E.left(failed(ERRNO.EINVAL, `unrecognized config option '${name}'`))
  // An empty string parses as the blank address, which ceph.conf allows; `config set` refuses it.
  const isEmptyAddr = text === '' && (option.type === 'addr' || option.type === 'addrvec')
  const value = isEmptyAddr ? E.left('') : parseStoredValue(context, option, text)
  if (E.isLeft(value))
    return E.left(
      failed(value.left === OUT_OF_RANGE ? ERRNO.ERANGE : ERRNO.EINVAL, `error parsing value: ${value.left}`),
    )
  if (locksEverybodyOut(name, text)) return E.left(failed(ERRNO.EINVAL, whyUnusable(name, text) ?? ''))
  return hasFlag(option, 'no_mon_update')
    ? E.left(specialOptionError(name))
    : E.right(printOptionValue(value.right))
}
