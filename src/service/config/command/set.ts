/** `config set <who> <name> <value> [--force]`. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::prepare_command. */
import * as E from 'fp-ts/lib/Either.js'
import { MONITOR_PATH_OPTIONS, PATH_OPTION_HINT } from '../../../config/guarded-option.ts'
import { optionNameOf } from '../../../config/option.ts'
import { OUT_OF_RANGE, parseOptionValue, printOptionValue } from '../../../config/option-value.ts'
import { serviceCommand } from '../../command.ts'
import type { CommandReply, Context } from '../../contract.ts'
import { ERRNO } from '../../errno.ts'
import { replied, done, failed } from '../../reply.ts'
import { configKey, type ConfigTarget, parseTrimmedTarget } from '../config-map.ts'
import { findOption, hasFlag } from '../known-option.ts'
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
    const changes = new Map([[configKey(target, name), normalized.right]])
    return prepareChanges(context, pendings, request, changes, done(pathOptionNotice(target, name)))
  },
})

// Returns a notice for path options that Monclave does not read from the database. The value is stored anyway: Ceph's own monitors and
// other daemons may use it.
const pathOptionNotice = ({ section }: ConfigTarget, name: string): string =>
  MONITOR_PATH_OPTIONS.has(name) && /^(|global|mon|mon\..*)$/.test(section)
    ? `${name} is stored, but ${PATH_OPTION_HINT}`
    : ''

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
  const value = isEmptyAddr ? E.left('') : parseOptionValue(option, text)
  if (E.isLeft(value))
    return E.left(
      failed(value.left === OUT_OF_RANGE ? ERRNO.ERANGE : ERRNO.EINVAL, `error parsing value: ${value.left}`),
    )
  return hasFlag(option, 'no_mon_update')
    ? E.left(specialOptionError(name))
    : E.right(printOptionValue(value.right))
}
