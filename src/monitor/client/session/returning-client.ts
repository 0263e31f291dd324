/**
 * Keeps a client that had an earlier session from getting older maps than it has. A subscription from version 0 does not say what the
 * client has: clients ask for `config`, `mgrmap` and `NVMeofGw` in that way in every session, and a gateway aborts if it gets an older map
 * than before. So the first such message waits like a read, and the session's other requests wait behind it, in their order.
 *
 * Outside a quorum that wait may not end, so everything else is handled meanwhile: a client can still get the osdmaps that it lacks.
 *
 * Source: ceph src/mon/MonClient.cc MonClient::handle_config; src/nvmeof/NVMeofGwMonitorClient.cc handle_nvmeof_gw_map.
 */
import type { MMonSubscribe } from '#ceph/message/mon-subscribe.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { requestLeaseForRead } from '#monitor/lease/lease.ts'
import type { Request } from '#service/contract.ts'
import { isReadable } from '../request/may-read.ts'
import { scheduleWaiters, wait } from '../request/waiter.ts'
import type { SessionState } from './state.ts'
import { handleSubscribe } from './subscription.ts'

const partOf = (message: MMonSubscribe, isFromZero: boolean): MMonSubscribe => ({
  ...message,
  what: new Map([...message.what].filter(([, { start }]) => (start === 0n) === isFromZero)),
})

const startsWait = ({ session: { identity }, message }: Request): boolean =>
  message._tag === 'MMonSubscribe' &&
  (identity.hasClaimedId === true || identity.globalIdStatus.startsWith('RECLAIM')) &&
  partOf(message, true).what.size > 0

const storeCurrency = (
  turn: Turn<'session'>,
  connection: number,
  currency: SessionState['currency'],
): void => {
  const session = turn.state.sessions.get(connection)
  if (session !== undefined && session.currency !== currency)
    turn.update({ sessions: turn.state.sessions.with(connection, { ...session, currency }) })
}

/** Returns true if the request waits until this monitor is known to be current, or was handled. */
export const waitsUntilCurrent = (turn: Turn<'session' | 'request'>, request: Request): boolean => {
  const { session, message } = request
  const { sessions, waiters, phase } = turn.state
  const currency = sessions.get(session.id)?.currency
  if (currency === 'confirmed' || (currency === undefined && !startsWait(request))) return false
  const confirmation = currency ?? request.confirmation ?? 0
  const until = { _tag: 'Readable', service: 'config', version: 0n, confirmation } as const
  if (phase !== 'leader' && phase !== 'peon') {
    if (message._tag !== 'MMonSubscribe' || !startsWait(request)) return false
    storeCurrency(turn, session.id, confirmation)
    wait(turn, until, { ...request, message: partOf(message, true) })
    handleSubscribe(turn, session.id, partOf(message, false))
    return true
  }
  requestLeaseForRead(turn)
  const isCurrent = isReadable(turn, until)
  const isLast = currency === undefined || waiters.countOfSession(session.id) === 0
  storeCurrency(turn, session.id, isCurrent && isLast ? 'confirmed' : confirmation)
  // A session's waiters are woken oldest first.
  if (isCurrent && (isLast || turn.woken !== undefined)) return false
  wait(turn, until, request)
  if (isCurrent) scheduleWaiters(turn)
  return true
}
