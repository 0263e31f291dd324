/**
 * Detects overload: thousands of daemons and clients log in, boot or report failures, as after a power failure. They spread over
 * all monitors, so an overloaded monitor assumes that a peer that replies late is busy, not lost. An election would only add to
 * the work, so Ceph's timeouts apply, except for a peer whose process has ended.
 *
 * A request counts whenever a monitor works on it: when it arrives, when it has waited, and when a peon gets its reply. So
 * overload lasts as long as the backlog, also on a monitor whose own OSDs have been served.
 *
 * Overload delays a fail-over, so only logins that succeed count, and only OSDs that have their own key.
 *
 * It is a leaky bucket: each event adds EVENT_MS, time drains it, and overload is a level above OVERLOAD_MS. A backlog of
 * more than WAITING_MAX requests of any kind is overload too.
 */
import type { Request } from '../../service/contract.ts'
import { WAITING_MAX } from '../../service/grace.ts'
import type { Turn } from '../turn.ts'

/** So twenty events a second never are overload, and 200 at once are. */
const EVENT_MS = 50
const OVERLOAD_MS = 10_000
/** Overload ends ten seconds after its last event. */
const LEVEL_MS_MAX = 20_000

export const isOverloaded = ({ state: { lease, waiters, routed }, awakeMs }: Turn): boolean =>
  lease.rushPaidMs - awakeMs > OVERLOAD_MS || waiters.size + routed.size > WAITING_MAX

const countEvent = (turn: Turn<'lease'>): void => {
  const { awakeMs, state } = turn
  const rushPaidMs = Math.min(Math.max(state.lease.rushPaidMs, awakeMs) + EVENT_MS, awakeMs + LEVEL_MS_MAX)
  if (rushPaidMs !== state.lease.rushPaidMs) turn.update({ lease: { ...state.lease, rushPaidMs } })
}

export const noteLogin = countEvent

/** Beacons are left out: a large cluster sends them all the time. */
export const noteRequest = (turn: Turn<'lease'>, { session, message }: Request): void => {
  if (message._tag !== 'MOSDBeacon' && session.sender.kind === 'osd') countEvent(turn)
}

/**
 * How long a monitor may be busy without overload, in ms: max_osd. Its heap grows with the cluster, and one new mgrmap
 * is sent to all sessions.
 */
export const busyMs = ({ state }: Turn): number => state.services.osdmap.map.osds.length
