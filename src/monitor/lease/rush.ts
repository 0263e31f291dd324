/**
 * Whether the cluster is in a rush: thousands of daemons and clients log in, boot or report failures, as after a power failure.
 * They spread over all monitors, so a monitor in a rush can assume that a peer that answers late is busy, not lost. An election
 * would only add to the work. Then monitors wait for each other as long as Ceph's do, except for one whose process has ended.
 *
 * Each such event is a debt of EVENT_MS, which time pays off. A rush is a debt above RUSH_MS; it is never above DEBT_MS_MAX.
 */
import { ENTITY_TYPE } from '../../codec/type/entity-name.ts'
import type { MonitorEvent } from '../event.ts'
import type { Turn } from '../turn.ts'

/** So twenty events a second never are a rush, and 200 at once are. */
const EVENT_MS = 50
const RUSH_MS = 10_000
/** A rush ends ten seconds after its last event. */
const DEBT_MS_MAX = 20_000

export const isRush = (turn: Turn): boolean => turn.state.lease.rushPaidMs - turn.awakeMs > RUSH_MS

// Beacons are left out: a large cluster sends them all the time.
const belongsToRush = ({ state }: Turn, event: MonitorEvent): boolean => {
  if (event._tag === 'AuthRequestReceived') return event.peerType !== ENTITY_TYPE.mon
  if (event._tag !== 'MessageReceived') return event._tag === 'LoginMessageReceived'
  return (
    event.message._tag !== 'MOSDBeacon' && state.sessions.get(event.connection)?.peerType === ENTITY_TYPE.osd
  )
}

export const noteRush = (turn: Turn<'lease'>, event: MonitorEvent): void => {
  if (!belongsToRush(turn, event)) return
  const { awakeMs, state } = turn
  const rushPaidMs = Math.min(Math.max(state.lease.rushPaidMs, awakeMs) + EVENT_MS, awakeMs + DEBT_MS_MAX)
  turn.update({ lease: { ...state.lease, rushPaidMs } })
}
