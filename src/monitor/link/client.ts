/**
 * Makes the clients of a monitor that is left out, or cut off, move to the other monitors. It closes their sessions, and replies late to
 * their next handshake: a client connects to three monitors at once, and keeps the first that authenticates it. `ceph tell` still works.
 *
 * Source: ceph src/mon/MonClient.cc MonClient::_add_conns, handle_auth_done; src/osd/OSD.cc OSD::ms_handle_connect, which repeats the
 *         OSD's reports in the new session.
 */
import { minQuorum } from '../../map/mon-map/rank.ts'
import type { MonitorState } from '../state.ts'
import { isWithdrawn, linkTo, peerRanks, ROUND_MS } from './state.ts'
import { WITHDRAWN_REASON } from '../disk/state.ts'

export const HANDSHAKE_DELAY_MS = 500
/** A monitor that returns may be withdrawn for a moment, because its links come up one by one. */
const WITHDRAWN_ROUNDS = 2
const CUT_OFF_ROUNDS = 1600 / ROUND_MS

/** Whether this monitor hears of no majority, although enough peers may be running to have a quorum. */
const isCutOff = (state: MonitorState): boolean => {
  const { links, monmap } = state
  if (links.roundsWithoutQuorum < CUT_OFF_ROUNDS || links.report?.plan !== null || !links.report.isEnabled)
    return false
  const silent = peerRanks(state)
    .map((rank) => linkTo(state, rank))
    .filter(({ status, isRefused }) => status === 'down' && !isRefused)
  const { length: size } = monmap.ranks
  return size > 2 && size - silent.length < minQuorum(size)
}

/** Why this monitor closes the sessions of its clients; undefined if it does not. */
export const whyClientsMove = (state: MonitorState): string | undefined => {
  if (state.quorum.ranks.length > 0) return undefined
  if (isWithdrawn(state) && state.diskLatency.status !== 'well') return WITHDRAWN_REASON
  if (isWithdrawn(state) && state.links.withdrawnRounds >= WITHDRAWN_ROUNDS)
    return 'this monitor is left out of the quorum'
  return isCutOff(state) ? 'this monitor reaches no majority' : undefined
}
