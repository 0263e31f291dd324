/**
 * Detects overload: thousands of daemons and clients log in, boot or report failures, as after a power failure. They spread over
 * all monitors, so an overloaded monitor assumes that a peer that replies late is busy, not lost. An election would only add to
 * the work, so Ceph's timeouts apply, except for a peer whose process has exited.
 *
 * A request counts whenever a monitor works on it: when it arrives, when it resumes after a wait, and when a peon gets its reply. So
 * overload lasts as long as the backlog, also on a monitor whose own OSDs have been served.
 *
 * Overload delays failover, so only logins that succeed count, and only OSDs that have their own key.
 *
 * The detector is a leaky bucket: each event adds EVENT_MS, time drains it, and overload is a level above OVERLOAD_MS. A backlog of
 * more than QUEUED_REQUESTS_MAX requests of any kind is overload too.
 */
import type { Request } from '../../service/contract.ts'
import { QUEUED_REQUESTS_MAX } from '../../service/grace.ts'
import type { Turn } from '../turn.ts'

/** With these values, a steady 20 events per second never count as overload, and a burst of more than 200 does. */
const EVENT_MS = 50
const OVERLOAD_MS = 10_000
/** The bucket's capacity, chosen so that overload ends at most ten seconds after the last event. */
const LEVEL_MS_MAX = 20_000

export const isOverloaded = ({ state: { liveness, waiters, routed }, awakeMs }: Turn): boolean =>
  liveness.overloadDrainedMs - awakeMs > OVERLOAD_MS || waiters.size + routed.size > QUEUED_REQUESTS_MAX

const countEvent = (turn: Turn<'liveness'>): void => {
  const { awakeMs, state } = turn
  const overloadDrainedMs = Math.min(
    Math.max(state.liveness.overloadDrainedMs, awakeMs) + EVENT_MS,
    awakeMs + LEVEL_MS_MAX,
  )
  if (overloadDrainedMs !== state.liveness.overloadDrainedMs)
    turn.update({ liveness: { ...state.liveness, overloadDrainedMs } })
}

export const countLogin = countEvent

/** Counts an OSD's request towards overload. Beacons are excluded, because a large cluster sends them all the time. */
export const countOsdRequest = (turn: Turn<'liveness'>, { session, message }: Request): void => {
  if (message._tag !== 'MOSDBeacon' && session.sender.kind === 'osd') countEvent(turn)
}

/**
 * Returns how long a monitor may be unresponsive even without overload: one millisecond per OSD (max_osd). A monitor's heap grows with the
 * cluster, and it sends each new mgrmap to all sessions.
 */
export const maxBusyMs = ({ state }: Turn): number => state.services.osdmap.map.osds.length
