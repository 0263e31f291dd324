/**
 * Handles msgr v1 peers before their login: they may only log in, and ask for this monitor's status. All their other
 * messages are dropped unread.
 *
 * Limits: a status report is expensive, so at most one is created per `PONG_INTERVAL_MS`, and sent to all peers that ask meanwhile.
 * Differs (refuses): Without a quorum, Ceph keeps a client that logs in over msgr v1 waiting until the monitor's lease has expired;
 *          this monitor refuses it at once, as over msgr v2. Ceph also lets peers that have not logged in raise the limit of global
 *          ids; this monitor does not.
 * Source: ceph src/mon/Monitor.cc _ms_dispatch, dispatch_op; src/mon/AuthMonitor.cc prep_auth.
 */
import { continueLogin, startLogin } from '#ceph/auth/legacy-login.ts'
import { monMapBytesFor } from '#ceph/map/mon-map/mon-map.ts'
import { MAuth } from '#ceph/message/auth.ts'
import { MPing } from '#ceph/message/ping.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { pingReport } from '#monitor/operator/tell/tell.ts'
import { readOrLog } from '../request/rollback.ts'
import { authEvent, storeAuthStep, authServerOf, whyNoHandshake } from './handshake.ts'

const PONG_INTERVAL_MS = 1000

type LoginMessageReceived = Extract<MonitorEvent, { readonly _tag: 'LoginMessageReceived' }>

/** Whether a message of this type is read before its sender has logged in. */
export const isLoginMessage = (type: number): boolean => type === MAuth.type || type === MPing.type

export const handleLoginMessage = (turn: Turn<'session'>, event: LoginMessageReceived): void => {
  const { attempt, message, tid } = event
  if (message._tag === 'MAuth') logIn(turn, event, message)
  if (message._tag === 'MPing') turn.send(attempt, { _tag: 'MPing', report: cachedPingReport(turn) }, tid)
}

const logIn = (turn: Turn<'session'>, event: LoginMessageReceived, message: MAuth): void => {
  const { attempt: connection, tid, peerType } = event
  const { authAttempts, monmap } = turn.state
  const server = authServerOf(turn.state)
  const { protocol, payload } = message
  const reason = protocol === 0 ? whyNoHandshake(turn.state) : undefined
  if (reason !== undefined) {
    turn.emit({ _tag: 'CloseConnection', connection, reason })
    return
  }
  const step =
    protocol === 0
      ? startLogin(server, { peerType, features: event.features, payload }, authEvent(turn))
      : continueLogin(server, authAttempts.get(connection), payload, authEvent(turn))
  storeAuthStep(turn, event, step)
  if (step._tag === 'Drop') {
    turn.emit({ _tag: 'CloseConnection', connection, reason: step.reason })
    return
  }
  turn.send(connection, { _tag: 'MAuthReply', ...step.reply, text: '' }, tid)
  if (step.identity === undefined) return
  turn.defer({ _tag: 'LoggedIn' })
  turn.emit({ _tag: 'Admit', attempt: connection, identity: step.identity })
  // Send the monmap, because msgr v1 clients wait for it without requesting it.
  if (message.monmapEpoch < monmap.epoch)
    turn.send(connection, { _tag: 'MMonMap', monmapBytes: monMapBytesFor(monmap, event.features) })
}

const cachedPingReport = (turn: Turn<'session'>): string => {
  const last = turn.state.cachedPingReply
  const ageMs = turn.steadyMs - last.sinceMs
  if (ageMs < PONG_INTERVAL_MS) return last.report
  const report = readOrLog(turn, 'the reply to a ping', () => pingReport(turn)) ?? ''
  turn.update({ cachedPingReply: { sinceMs: turn.steadyMs, report } })
  return report
}
