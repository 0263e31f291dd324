/**
 * Makes the clients of a monitor that is left out, or cut off, move to the other monitors. It closes their sessions, and replies late to
 * their next handshake: a client connects to three monitors at once, and keeps the first that authenticates it.
 *
 * Source: ceph src/mon/MonClient.cc MonClient::_add_conns, handle_auth_done; src/osd/OSD.cc OSD::ms_handle_connect, which repeats the
 *         OSD's reports in the new session.
 */
import { invariant } from '#base/assert.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { HANDSHAKE_DELAY, MOVE_CLIENTS_MS, MOVE_CLIENTS_ROUNDS } from '#consensus/detector/tuning.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isWithdrawn, linkTo, peerRanks, updatePeers } from './access.ts'
import { otherQuorumOf } from './gate.ts'

/** Whether so many peers are silent that this monitor reaches no majority. They may have a quorum, unlike peers that refuse connections. */
const isCutOff = (state: MonitorState): boolean => {
  const silent = peerRanks(state).filter((rank) => linkTo(state, rank).status === 'down')
  const { length: size } = state.monmap.ranks
  return (
    state.hasEverJoined &&
    state.peers.report?.plan === null &&
    size > 2 &&
    size - silent.length < minQuorum(size)
  )
}

const WITHDRAWN_REASON = 'this monitor has left the quorum because its disk hangs'
const CUT_OFF = 'this monitor reaches no majority'
const LEFT_OUT = 'this monitor is left out of the quorum'
const OUTSIDE = 'the other monitors have a quorum without this one'

/** Why this monitor closes the sessions of its clients; undefined if it does not. */
export const whyClientsMove = (state: MonitorState): string | undefined => {
  const { quorum, peers, phase } = state
  if (quorum.ranks.length > 0 || peers.report?.isEnabled !== true) return undefined
  if (isWithdrawn(state) && peers.disk.hangs) return WITHDRAWN_REASON
  if (isWithdrawn(state) && peers.withdrawnRounds >= MOVE_CLIENTS_ROUNDS.withdrawn) return LEFT_OUT
  if (peers.roundsWithoutQuorum < MOVE_CLIENTS_ROUNDS.withoutQuorum || phase === 'synchronizing')
    return undefined
  if (isCutOff(state)) return CUT_OFF
  return otherQuorumOf(state) === undefined ? undefined : OUTSIDE
}

/** The delay of the reply to a client's handshake; undefined for none. A client beside this monitor is as far from its peers as it is. */
export const handshakeDelayMs = (state: MonitorState): number | undefined => {
  if (whyClientsMove(state) === undefined) return undefined
  const { minMs, roundTrips, maxMs } = HANDSHAKE_DELAY
  const roundTripMs = Math.max(0, ...peerRanks(state).map((rank) => linkTo(state, rank).roundTripMs ?? 0))
  return Math.min(maxMs, minMs + Math.round(roundTrips * roundTripMs))
}

/** Closes the sessions now, and again at intervals: a client may find only monitors that are left out. */
export const moveClients = (turn: Turn<'peer'>): void => {
  const reason = whyClientsMove(turn.state)
  const intervalMs = reason === CUT_OFF ? MOVE_CLIENTS_MS.other : MOVE_CLIENTS_MS.leftOut
  if (reason === undefined || turn.awakeMs - turn.state.peers.clientsMovedMs < intervalMs) return
  invariant(turn.state.quorum.ranks.length === 0, 'a member of a quorum moves its clients')
  updatePeers(turn, { clientsMovedMs: turn.awakeMs })
  turn.schedule('expiry')
}
