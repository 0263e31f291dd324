/**
 * Proxies manager commands that were sent to a monitor, as old clients do: forwards each command to the active manager and returns the
 * reply to the client. Commands wait while no manager is active.
 *
 * Limits: mon_client_bytes × mon_mgr_proxy_client_bytes_ratio bytes and COMMANDS_MAX commands in flight for one key, and twice that in all;
 *         `COMMAND_TIMEOUT_MS` until a reply; SENDS_MAX sessions that end without a reply; OUTPUT_BYTES_MAX of output.
 * Differs (refuses): Ceph limits only the bytes of the commands that a monitor forwards to the manager, and keeps those of
 *          disconnected clients; this monitor also limits their number, time, resends and output, and drops those of
 *          disconnected clients.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command, C_MgrProxyCommand; src/mgr/MgrClient.cc start_command.
 */
import { isFullFor, type SharedLimit } from '#base/shared-limit.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import type { Options } from '#ceph/config/options.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { MMonCommand } from '#ceph/message/mon-command.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, ParsedCommand, Request } from '#service/contract.ts'
import { bytesOf, keyOf } from '../request/request-table.ts'
import { runOrRollBack } from '../request/rollback.ts'
import { reply } from '../request/service-effect.ts'
import { authorizedJson } from './authorized-json.ts'
import type { MgrCommand } from './state.ts'

export const COMMANDS_MAX = 1024
/** The timeout for a reply. It is long enough for a module that moves data; after that the command is presumed lost. */
export const COMMAND_TIMEOUT_MS = 3_600_000
/** The maximum number of sends per command. Output that is too large for a frame would otherwise reset the session forever. */
export const SENDS_MAX = 10
/** The maximum output size. The reply must fit into one frame, even when the leader wraps it in a message to a peon. */
export const OUTPUT_BYTES_MAX = 48 * 1024 * 1024

/** Forwards an authorized command to the manager. */
export const forwardToMgr = (
  turn: Turn<'mgrClient' | 'request'>,
  request: Request,
  command: ParsedCommand,
  message: MMonCommand,
): void => {
  if (!hasRoom(turn, request)) {
    sendCommandAck(turn, request, message, failed(ERRNO.EAGAIN, 'hit limit on proxied mgr commands'))
    return
  }
  const { mgrClient } = turn.state
  const tid = mgrClient.nextTid
  const proxiedCommand = {
    request,
    message,
    json: authorizedJson(command),
    sinceMs: turn.steadyMs,
    sendCount: 0,
  }
  turn.update({
    mgrClient: { ...mgrClient, nextTid: tid + 1n, commands: mgrClient.commands.with(tid, proxiedCommand) },
  })
  const connection = mgrClient.session?.connection
  if (connection === undefined) turn.log(5, () => `mgr command ${tid} waits for an active manager`)
  else sendCommand(turn, connection, tid, proxiedCommand)
}

const limitOf = (keyMax: number): SharedLimit => ({ keyMax, totalMax: 2 * keyMax, reserve: 0 })

export const proxyLimit = (options: Options): SharedLimit =>
  limitOf(options.int('mon_client_bytes') * options.float('mon_mgr_proxy_client_bytes_ratio'))

const hasRoom = ({ state }: Turn, request: Request): boolean => {
  const { commands } = state.mgrClient
  const [key, bytes] = [keyOf(request.session), bytesOf(request)]
  const count = (): number =>
    [...commands.values()].filter((one) => keyOf(one.request.session) === key).length
  const bytesOfKey = (): number => bytes + commands.bytesOfKey(request.session)
  return (
    !isFullFor(count, commands.size, limitOf(COMMANDS_MAX)) &&
    !isFullFor(bytesOfKey, bytes + commands.totalBytes, proxyLimit(state.config.options))
  )
}

// Sends a command to the manager. The fsid is zero, because the manager treats a command with the cluster's fsid as `ceph tell`.
const sendCommand = (turn: Turn<'mgrClient'>, connection: number, tid: bigint, command: MgrCommand): void => {
  const { mgrClient, services } = turn.state
  const sentCommand = { ...command, sendCount: command.sendCount + 1 }
  turn.update({ mgrClient: { ...mgrClient, commands: mgrClient.commands.with(tid, sentCommand) } })
  const fields = { fsid: UUID_ZERO, cmd: [command.json], data: command.message.data }
  const knowsMgrCommand = hasFeature(services.mgr.map.activeMgrFeatures, FEATURE.SERVER_OCTOPUS)
  turn.log(10, () => `mgr command ${tid}: ${command.request.command?.prefix ?? ''}`)
  turn.send(connection, { _tag: knowsMgrCommand ? 'MMgrCommand' : 'MCommand', ...fields }, tid)
}

/** Resends all outstanding commands when a new session opens, or fails those that have been sent SENDS_MAX times. */
export const resendCommands = (turn: Turn<'mgrClient' | 'request'>, connection: number): void => {
  for (const [tid, command] of turn.state.mgrClient.commands)
    if (command.sendCount < SENDS_MAX) sendCommand(turn, connection, tid, command)
    else
      completeCommand(
        turn,
        tid,
        failed(ERRNO.EIO, `${SENDS_MAX} sessions with the manager were closed without a reply`),
      )
}

export const handleCommandReply = (
  turn: Turn<'mgrClient' | 'request'>,
  tid: bigint,
  { code, text, data }: CommandReply,
): void => {
  const tooLarge = `the manager's output of ${data.length} bytes exceeds ${OUTPUT_BYTES_MAX}; ask the manager itself`
  completeCommand(
    turn,
    tid,
    text.length + data.length > OUTPUT_BYTES_MAX ? failed(ERRNO.EFBIG, tooLarge) : { code, text, data },
  )
}

/** Fails the commands that have waited for too long. */
export const expireCommands = (turn: Turn<'mgrClient' | 'request'>): void => {
  for (const [tid, { sinceMs }] of turn.state.mgrClient.commands)
    if (turn.steadyMs - sinceMs > COMMAND_TIMEOUT_MS)
      completeCommand(
        turn,
        tid,
        failed(ERRNO.ETIMEDOUT, `no reply from the manager within ${COMMAND_TIMEOUT_MS / 1000} s`),
      )
}

const completeCommand = (turn: Turn<'mgrClient' | 'request'>, tid: bigint, outcome: CommandReply): void => {
  const { mgrClient } = turn.state
  const command = mgrClient.commands.get(tid)
  if (command === undefined) {
    turn.log(5, () => `reply ${tid} of the manager ignored: no command waits for it`)
    return
  }
  turn.update({ mgrClient: { ...mgrClient, commands: mgrClient.commands.without(tid) } })
  const { request, message } = command
  runOrRollBack(turn, request, () => sendCommandAck(turn, request, message, outcome))
}

const sendCommandAck = (
  turn: Turn<'request'>,
  request: Request,
  { cmd }: MMonCommand,
  outcome: CommandReply,
): void => {
  turn.log(10, () => `reply to mgr command ${request.command?.prefix ?? ''}: ${outcome.code}`)
  const { code, text, data } = outcome
  reply(turn, request, { _tag: 'MMonCommandAck', version: 0n, result: code, text, cmd, data })
}

/** Drops the commands of a closed session. */
export const dropCommands = (turn: Turn<'mgrClient'>, connection: number): void => {
  const { mgrClient } = turn.state
  turn.update({ mgrClient: { ...mgrClient, commands: mgrClient.commands.withoutSession(connection) } })
}

/** Drops the commands that peons forwarded, when the quorum ends. The peons will resend them. */
export const dropRoutedCommands = (turn: Turn<'mgrClient'>): void => {
  const { mgrClient } = turn.state
  const routedCommands = [...mgrClient.commands].filter(([, { request }]) => request.session.isRouted)
  if (routedCommands.length === 0) return
  const commands = routedCommands.reduce((table, [tid]) => table.without(tid), mgrClient.commands)
  turn.update({ mgrClient: { ...mgrClient, commands } })
}
