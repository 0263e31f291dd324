/**
 * Requests to this one monitor: `ceph tell mon.X`, `ceph ping mon.X`, and the admin socket. They are served even without a
 * quorum.
 *
 * Source: ceph src/mon/Monitor.cc do_admin_command, handle_tell_command, handle_ping; src/common/admin_socket.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { formatJson } from '#base/json.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { MCommand } from '#ceph/message/command.ts'
import type { MessengerReport } from '#ceph/message/connection.ts'
import { finishWorkOn } from '#ceph/store/long-range.ts'
import { withDeclaredFields } from '#monitor/client/command/command-table.ts'
import { INTERNAL_ERROR, readOrLog } from '#monitor/client/request/rollback.ts'
import { reply, runServiceEffects } from '#monitor/client/request/service-effect.ts'
import { contextOf, releaseOf } from '#monitor/core/context.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { capabilityArgs } from '#service/command/capability-args.ts'
import { parseCommand } from '#service/command/command-parse.ts'
import { completeReply, longReply, longStructured } from '#service/command/long-reply.ts'
import { replyEffect, failed } from '#service/command/reply.ts'
import type { Command, Output, ParsedCommand, Request, Session } from '#service/contract.ts'
import { healthOf } from '#service/health/gather.ts'
import { healthJson } from '#service/health/status.ts'
import { isSessionCapable } from '#service/message/access.ts'
import { requestBackup } from '../backup/backup.ts'
import type { Requester } from '../backup/state.ts'
import { monStatusJson } from '../status/mon-status.ts'
import { auditLines } from './audit.ts'
import { messengerJson } from './command/messenger-dump.ts'
import { findTell, TELL_COMMANDS } from './commands.ts'
import type { TellCommand, TellTurn, TellOutcome, TellOwner } from './tell-command.ts'
import { whyTellRefused } from './tell-refusal.ts'

const runAudited = (turn: TellTurn, { audit, run: reply }: TellCommand, command: Command): TellOutcome => {
  if (audit === undefined) return reply(turn, command)
  const { dispatch, end } = auditLines(command)
  turn.clusterLog('audit', audit, dispatch)
  const outcome = reply(turn, command)
  turn.clusterLog('audit', audit, end('after' in outcome || 'work' in outcome || outcome.code === 0))
  return outcome
}

/** Runs a `ceph tell` command from a client older than Octopus, which sends it as an ordinary MMonCommand. */
export const runOldClientTell = (turn: TellTurn, session: Session, parsed: ParsedCommand): Output => {
  const outcome = runRemoteTell(turn, session, parsed)
  return 'after' in outcome ? failed(ERRNO.ENOTSUP, 'this command needs a newer client') : outcome
}

/** Runs a `ceph tell` command. The caller must have checked the client's caps. */
const runRemoteTell = (turn: TellTurn, session: Session, parsed: ParsedCommand): TellOutcome => {
  const found = findTell(parsed, releaseOf(turn.state))
  if (E.isLeft(found)) return found.left
  const { definition, command } = found.right
  return whyTellRefused(session, definition, command) ?? runAudited(turn, definition, command)
}

/** Handles an MCommand (`ceph tell`) or an MPing. */
export const handleTell = (turn: Turn<TellOwner | 'backup' | 'request'>, request: Request): void => {
  const { message, session } = request
  if (message._tag === 'MPing') reply(turn, request, { _tag: 'MPing', report: pingReport(turn) })
  if (message._tag !== 'MCommand') return
  const parsed =
    message.fsid === turn.state.config.fsid
      ? parseCommand(message.cmd, message.data)
      : E.left(failed(ERRNO.EPERM, 'wrong fsid'))
  const outcome = E.isLeft(parsed) ? parsed.left : runIfAuthorized(turn, session, parsed.right)
  respond(turn, { _tag: 'Client', request }, outcome)
}

/** Sends the reply, or starts the work that it waits for. */
const respond = (
  turn: Turn<'tell' | 'backup' | 'request'>,
  requester: Requester,
  outcome: TellOutcome,
): void => {
  if (!('after' in outcome)) sendOutput(turn, requester, outcome)
  else if (typeof outcome.after === 'string') requestBackup(turn, outcome.after, requester)
  else {
    const { messengerQueries } = turn.state
    turn.update({ messengerQueries: [...messengerQueries, { query: outcome.after, requester }] })
    turn.emit({ _tag: 'MeasureMessenger', withTcpInfo: outcome.after.withTcpInfo })
  }
}

const sendOutput = (turn: Turn<'request'>, requester: Requester, output: Output): void => {
  if (requester._tag === 'Client') runServiceEffects(turn, [replyEffect(requester.request, output)])
  else
    turn.emit({
      _tag: 'AdminReply',
      id: requester.id,
      ...finishWorkOn(turn.state.store, completeReply(output)),
    })
}

/** Replies to the oldest `messenger dump`. */
export const handleMessengerReport = (
  turn: Turn<'tell' | 'backup' | 'request'>,
  report: MessengerReport,
): void => {
  const [oldest, ...messengerQueries] = turn.state.messengerQueries
  if (oldest === undefined) return
  turn.update({ messengerQueries })
  const { query, requester } = oldest
  respondOrFail(turn, requester, query.command, () =>
    longReply(longStructured(query.command, messengerJson(turn.state, query, report))),
  )
}

/**
 * Differs (refuses): `ceph tell --daemon-output-file` would let a client overwrite any file of the monitor's user. It works only on the
 *          admin socket.
 */
const OUTPUT_FILE_REFUSAL =
  '--daemon-output-file works only with `ceph daemon`; `-o FILE` saves the output on the client'

const mayTell = (session: Session, command: ParsedCommand): boolean =>
  isSessionCapable(
    session,
    { service: 'mon', perms: 'rwx', command: command.prefix },
    capabilityArgs(command),
  )

/** Whether `handleTell` would refuse the command at once, because it is malformed or not permitted. */
export const isTellDenied = (session: Session, { cmd, data }: MCommand): boolean => {
  const parsed = parseCommand(cmd, data)
  return E.isLeft(parsed) || !mayTell(session, withDeclaredFields(parsed.right, TELL_COMMANDS))
}

const runIfAuthorized = (turn: TellTurn, session: Session, parsed: ParsedCommand): TellOutcome => {
  const command = withDeclaredFields(parsed, TELL_COMMANDS)
  if (!mayTell(session, command)) return failed(ERRNO.EACCES, 'insufficient caps')
  return parsed.fields.has('output-file')
    ? failed(ERRNO.EPERM, OUTPUT_FILE_REFUSAL)
    : runRemoteTell(turn, session, command)
}

/** The status report in the reply to `ceph ping`. */
export const pingReport = (turn: Turn): string => {
  const health = healthJson(healthOf(contextOf(turn)), false)
  return formatJson({ health, mon_status: monStatusJson(turn.state, turn) }, true)
}

/** Handles a request on the admin socket, whose JSON is already parsed. */
export const handleAdminRequest = (
  turn: Turn<TellOwner | 'backup' | 'request'>,
  id: number,
  parsed: ParsedCommand,
): void => {
  const found = findTell(parsed, releaseOf(turn.state))
  if (E.isLeft(found)) return void respond(turn, { _tag: 'AdminSocket', id }, found.left)
  const { definition, command } = found.right
  respondOrFail(turn, { _tag: 'AdminSocket', id }, command, () => runAudited(turn, definition, command))
}

const respondOrFail = (
  turn: Turn<'tell' | 'backup' | 'request'>,
  requester: Requester,
  { prefix }: ParsedCommand,
  run: () => TellOutcome,
): void => {
  const isDone = readOrLog(turn, `the admin command '${prefix}'`, () => {
    respond(turn, requester, run())
    return true
  })
  if (isDone === undefined) sendOutput(turn, requester, INTERNAL_ERROR)
}

/**
 * The tell commands that clients older than Octopus send as ordinary commands.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command.
 */
const OLD_TELL_PREFIXES: ReadonlySet<string> = new Set(['injectargs', 'smart', 'mon_status', 'heap'])

export const isOldClientTell = ({ features }: Session, { prefix }: ParsedCommand): boolean =>
  OLD_TELL_PREFIXES.has(prefix) && !hasFeature(features, FEATURE.SERVER_OCTOPUS)
