/**
 * Detects overload: thousands of daemons and clients log in, boot or report failures, as after a power failure. They spread over
 * all monitors, so an overloaded monitor assumes that a peer that replies late is busy, not lost. An election would only add to
 * the work, so Ceph's timeouts apply, except for a peer whose process has ended.
 *
 * A request counts whenever a monitor works on it: when it arrives, when it has waited, and when a peon gets its reply. So
 * overload lasts as long as the backlog, also on a monitor whose own OSDs have been served.
 *
 * It is a leaky bucket: each event adds EVENT_MS, time drains it, and overload is a level above OVERLOAD_MS. A backlog of
 * more than WAITING_MAX requests of any kind is overload too.
 */
import { ENTITY_TYPE } from '../../codec/type/entity-name.ts'
import type { Request } from '../../service/contract.ts'
import { WAITING_MAX } from '../../service/grace.ts'
import type { MonitorEvent } from '../event.ts'
import type { Turn } from '../turn.ts'

/** So twenty events a second never are overload, and 200 at once are. */
const EVENT_MS = 50
const OVERLOAD_MS = 10_000
/** Overload ends ten seconds after its last event. */
const LEVEL_MS_MAX = 20_000
/** A new osdmap counts as one event for every so many OSDs. */
const OSDS_PER_EVENT = 100

export const isOverloaded = ({ state: { lease, waiters, routed }, awakeMs }: Turn): boolean =>
  lease.rushPaidMs - awakeMs > OVERLOAD_MS || waiters.size + routed.size > WAITING_MAX

const countEvents = (turn: Turn<'lease'>, count: number): void => {
  const { awakeMs, state } = turn
  const rushPaidMs = Math.min(
    Math.max(state.lease.rushPaidMs, awakeMs) + count * EVENT_MS,
    awakeMs + LEVEL_MS_MAX,
  )
  if (rushPaidMs !== state.lease.rushPaidMs) turn.update({ lease: { ...state.lease, rushPaidMs } })
}

export const noteLogin = (turn: Turn<'lease'>, event: MonitorEvent): void => {
  const isAuth = event._tag === 'AuthRequestReceived' && event.peerType !== ENTITY_TYPE.mon
  if (isAuth || event._tag === 'LoginMessageReceived') countEvents(turn, 1)
}

/** Beacons are left out: a large cluster sends them all the time. */
export const noteRequest = (turn: Turn<'lease'>, { session, message }: Request): void => {
  if (session.peerType === ENTITY_TYPE.osd && message._tag !== 'MOSDBeacon') countEvents(turn, 1)
}

/** One peon may be busy sending large maps to its OSDs while the others get few requests. All of them see the commits. */
export const noteOsdmap = (turn: Turn<'lease'>): void => {
  const count = Math.floor(turn.state.services.osdmap.map.osds.length / OSDS_PER_EVENT)
  if (count > 0) countEvents(turn, count)
}
