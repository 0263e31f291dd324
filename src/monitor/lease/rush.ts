/**
 * Whether the cluster is in a rush: thousands of daemons and clients log in, boot or report failures, as after a power failure.
 * They spread over all monitors, so a monitor in a rush can assume that a peer that answers late is busy, not lost. An election
 * would only add to the work. Then monitors wait for each other as long as Ceph's do, except for one whose process has ended.
 *
 * A request counts whenever a monitor works on it: when it arrives, from its OSD or from a peon, when it has waited, and when a peon
 * gets its answer. So a rush lasts while they are worked off, also on a monitor whose own OSDs have been served.
 *
 * Each such event is a debt of EVENT_MS, which time pays off. A rush is a debt above RUSH_MS; it is never above DEBT_MS_MAX.
 */
import { ENTITY_TYPE } from '../../codec/type/entity-name.ts'
import type { Request } from '../../service/contract.ts'
import type { MonitorEvent } from '../event.ts'
import type { Turn } from '../turn.ts'

/** So twenty events a second never are a rush, and 200 at once are. */
const EVENT_MS = 50
const RUSH_MS = 10_000
/** A rush ends ten seconds after its last event. */
const DEBT_MS_MAX = 20_000

export const isRush = (turn: Turn): boolean => turn.state.lease.rushPaidMs - turn.awakeMs > RUSH_MS

const addDebt = (turn: Turn<'lease'>): void => {
  const { awakeMs, state } = turn
  const rushPaidMs = Math.min(Math.max(state.lease.rushPaidMs, awakeMs) + EVENT_MS, awakeMs + DEBT_MS_MAX)
  if (rushPaidMs !== state.lease.rushPaidMs) turn.update({ lease: { ...state.lease, rushPaidMs } })
}

export const noteLogin = (turn: Turn<'lease'>, event: MonitorEvent): void => {
  const isAuth = event._tag === 'AuthRequestReceived' && event.peerType !== ENTITY_TYPE.mon
  if (isAuth || event._tag === 'LoginMessageReceived') addDebt(turn)
}

/** Beacons are left out: a large cluster sends them all the time. */
export const noteRequest = (turn: Turn<'lease'>, { session, message }: Request): void => {
  if (session.peerType === ENTITY_TYPE.osd && message._tag !== 'MOSDBeacon') addDebt(turn)
}
