/**
 * Makes the clients of a monitor that is left out, or cut off, move to the other monitors. It closes their sessions, and replies late to
 * their next handshake: a client connects to three monitors at once, and keeps the first that authenticates it.
 *
 * Source: ceph src/mon/MonClient.cc MonClient::_add_conns, handle_auth_done; src/osd/OSD.cc OSD::ms_handle_connect, which repeats the
 *         OSD's reports in the new session.
 */
import { minQuorum } from '../../map/mon-map/rank.ts'
import type { MonitorState } from '../state.ts'
import { isWithdrawn, linkTo, peerRanks, ROUND_MS, updateLinks } from './state.ts'
import { WITHDRAWN_REASON } from '../disk/state.ts'
import { otherQuorumOf } from './gate.ts'
import type { Turn } from '../turn.ts'

export const HANDSHAKE_DELAY_MS = 500
/** A monitor that returns may be withdrawn for a moment, because its links come up one by one. */
const WITHDRAWN_ROUNDS = 2
/** Longer if there may be no quorum to move to. */
const EXPIRY_INTERVAL_MS = { leftOut: 1000, other: 4000 }
const NO_QUORUM_ROUNDS = 1600 / ROUND_MS

/** Whether so many peers are silent that this monitor reaches no majority. They may have a quorum, unlike peers that refuse connections. */
const isCutOff = (state: MonitorState): boolean => {
  const silent = peerRanks(state)
    .map((rank) => linkTo(state, rank))
    .filter(({ status, isRefused }) => status === 'down' && !isRefused)
  const { length: size } = state.monmap.ranks
  return (
    state.hasEverJoined &&
    state.links.report?.plan === null &&
    size > 2 &&
    size - silent.length < minQuorum(size)
  )
}

const LEFT_OUT = 'this monitor is left out of the quorum'

/** Why this monitor closes the sessions of its clients; undefined if it does not. */
export const whyClientsMove = (state: MonitorState): string | undefined => {
  const { quorum, links, diskLatency, phase } = state
  if (quorum.ranks.length > 0 || links.report?.isEnabled !== true) return undefined
  if (isWithdrawn(state) && diskLatency.status !== 'well') return WITHDRAWN_REASON
  if (isWithdrawn(state) && links.withdrawnRounds >= WITHDRAWN_ROUNDS) return LEFT_OUT
  if (links.roundsWithoutQuorum < NO_QUORUM_ROUNDS || phase === 'synchronizing') return undefined
  if (isCutOff(state)) return 'this monitor reaches no majority'
  return otherQuorumOf(state) === undefined ? undefined : LEFT_OUT
}

/** Closes the sessions now, and again at intervals: a client may find only monitors that are left out. */
export const moveClients = (turn: Turn<'link'>): void => {
  const reason = whyClientsMove(turn.state)
  const intervalMs = reason === LEFT_OUT ? EXPIRY_INTERVAL_MS.leftOut : EXPIRY_INTERVAL_MS.other
  if (reason === undefined || turn.awakeMs - turn.state.links.clientsMovedMs < intervalMs) return
  updateLinks(turn, { clientsMovedMs: turn.awakeMs })
  turn.schedule('expiry')
}
