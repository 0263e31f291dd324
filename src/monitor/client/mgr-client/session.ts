/**
 * The monitor's session with the active manager, whose address comes from the mgrmap. The monitor connects, identifies itself, and reports
 * at the interval that the manager requests. When the connection closes or another manager becomes active, the monitor starts a new
 * session.
 *
 * Limits: one connection, opened at most once per mgr_connect_retry_interval; reports at least every REPORT_MS_MAX.
 * Source: ceph src/mgr/MgrClient.cc reconnect, handle_mgr_map, handle_mgr_configure, ms_handle_reset.
 */
import { type EntityAddrvec, printAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Message } from '#ceph/message/message.ts'
import { ownMetadata, ownRelease } from '#monitor/core/release.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { MESSAGE_RULES } from '#service/message/message-access.ts'
import { readOrLog } from '../request/rollback.ts'
import { handleCommandReply, resendCommands } from './command.ts'
import { configBytes, openingMessage, buildMgrReport } from './report.ts'
import type { MgrSession } from './state.ts'

const REPORT_MS_MAX = 3_600_000

/** After a new mgrmap, reconnects if the active manager has changed. */
export const reconnectIfMgrChanged = (turn: Turn<'mgrClient'>): void => {
  const { mgrClient, services } = turn.state
  if (mgrClient.session === undefined || !sameAddrvec(mgrClient.session.addrs, services.mgr.map.activeAddrs))
    connectToMgr(turn)
}

/** Starts a session with the active manager, after a delay if the last one started less than mgr_connect_retry_interval ago. */
export const connectToMgr = (turn: Turn<'mgrClient'>): void => {
  endSession(turn)
  const { mgrClient, services, config } = turn.state
  const { available, activeAddrs } = services.mgr.map
  if (!available) return
  const retryMs = config.options.ms('mgr_connect_retry_interval')
  const elapsedMs = turn.steadyMs - mgrClient.connectedMs
  if (elapsedMs < retryMs) {
    turn.emit({ _tag: 'StartTimer', timer: 'mgrConnect', ms: retryMs - elapsedMs })
    return
  }
  const session: MgrSession = {
    addrs: activeAddrs,
    connection: undefined,
    reportMs: 0,
    threshold: 0,
    declared: new Set(),
    config: Buffer.alloc(0),
  }
  turn.log(4, `connecting to the active manager at ${printAddrvec(activeAddrs)}`)
  turn.update({ mgrClient: { ...mgrClient, session, connectedMs: turn.steadyMs } })
  turn.emit({ _tag: 'ConnectToMgr', addrs: activeAddrs })
}

const endSession = (turn: Turn<'mgrClient'>): void => {
  const { mgrClient } = turn.state
  const { session } = mgrClient
  turn.emit({ _tag: 'StopTimer', timer: 'mgrConnect' })
  if (session === undefined) return
  turn.emit({ _tag: 'StopTimer', timer: 'mgrReport' })
  turn.update({ mgrClient: { ...mgrClient, session: undefined } })
  if (session.connection !== undefined)
    turn.emit({
      _tag: 'CloseConnection',
      connection: session.connection,
      reason: 'the session with the manager was closed',
    })
}

/** Opens the session once the messenger has started to connect. The messenger queues the messages until the connection is open. */
export const openMgrSession = (
  turn: Turn<'mgrClient' | 'request'>,
  connection: number,
  addrs: EntityAddrvec,
): void => {
  const { mgrClient } = turn.state
  const { session } = mgrClient
  if (session === undefined || session.connection !== undefined || !sameAddrvec(session.addrs, addrs)) {
    turn.emit({ _tag: 'CloseConnection', connection, reason: 'another manager is active now' })
    return
  }
  const config = configBytes(turn.state)
  turn.update({ mgrClient: { ...mgrClient, session: { ...session, connection, config } } })
  turn.send(connection, openingMessage(turn.state, config))
  resendCommands(turn, connection)
}

export const isMgrConnection = ({ state }: Turn, connection: number): boolean =>
  state.mgrClient.session?.connection === connection

/** Handles only messages that MESSAGE_RULES allows from the active manager. */
export const handleMgrMessage = (
  turn: Turn<'mgrClient' | 'request'>,
  message: Message,
  tid: bigint,
): void => {
  const isAllowed = MESSAGE_RULES[message._tag]?.from === 'active mgr'
  if (isAllowed && message._tag === 'MMgrConfigure') handleMgrConfigure(turn, message)
  else if (isAllowed && (message._tag === 'MMgrCommandReply' || message._tag === 'MCommandReply'))
    handleCommandReply(turn, tid, { code: message.result, text: message.text, data: message.data })
  else turn.log(1, `dropping unexpected ${message._tag} from the active manager`)
}

const handleMgrConfigure = (
  turn: Turn<'mgrClient'>,
  { statsPeriodSeconds, statsThreshold }: Extract<Message, { _tag: 'MMgrConfigure' }>,
): void => {
  const { mgrClient } = turn.state
  const { session } = mgrClient
  if (session === undefined) return
  const reportMs = Math.min(statsPeriodSeconds * 1000, REPORT_MS_MAX)
  turn.update({ mgrClient: { ...mgrClient, session: { ...session, reportMs, threshold: statsThreshold } } })
  if (session.reportMs === 0 && reportMs > 0) reportToMgr(turn)
}

/** Sends a report and schedules the next one, if the manager has requested reports. */
export const reportToMgr = (turn: Turn<'mgrClient'>): void => {
  const { mgrClient } = turn.state
  const { session } = mgrClient
  if (session?.connection === undefined || session.reportMs === 0) return
  const built = readOrLog(turn, 'the report to the manager', () =>
    buildMgrReport(turn.state, session, turn.steadyMs),
  )
  if (built === undefined) return
  const [report, next] = built
  const { release } = ownRelease(turn.state)
  turn.update({ mgrClient: { ...mgrClient, session: next, sentRelease: release } })
  // MMgrUpdate is not sent in every session: a new manager fetches the metadata itself, and a manager before 16.2.11 cannot decode the
  // message.
  if (release !== mgrClient.sentRelease)
    turn.send(session.connection, {
      _tag: 'MMgrUpdate',
      daemonName: report.daemonName,
      serviceName: 'mon',
      update: { metadata: ownMetadata(turn.state), status: new Map() },
    })
  turn.send(session.connection, report)
  // Without keepalives, a manager that sends nothing would look unreachable.
  turn.emit({ _tag: 'Keepalive', connection: session.connection })
  turn.emit({ _tag: 'StartTimer', timer: 'mgrReport', ms: session.reportMs })
}
