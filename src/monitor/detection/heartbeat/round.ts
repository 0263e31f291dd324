/**
 * Decides who gets heartbeats, and how often. Rounds are short while clients are active or something is wrong, and long otherwise. Each
 * heartbeat says for how many rounds its sender stays fast, and the receiver follows. So one write at a peon makes all monitors send five
 * heartbeats a second, and ACTIVE_ROUNDS later they are back at one every three seconds.
 */
import { isDown, isSilent } from '#consensus/detector/link.ts'
import { ACTIVE_ROUNDS, IDLE_ROUND_MS, LEADER_WAIT_MS } from '#consensus/detector/tuning.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { linkTo, peerRanks, updatePeers } from '../peer/access.ts'
import { isOverloaded, shedsWork } from '../peer/pace.ts'
import { programOf } from '../peer/support.ts'
import { preferredLeaders } from './pre-vote.ts'

export const hasPeers = ({ rank, monmap }: MonitorState): boolean => rank >= 0 && monmap.ranks.length > 1

/** The monitors without which this monitor's quorum ends: a leader's peons, or a peon's leader. */
export const partnerRanks = ({ phase, quorum, rank }: MonitorState): readonly number[] =>
  phase === 'leader'
    ? quorum.ranks.filter((member) => member !== rank)
    : phase === 'peon'
      ? [quorum.leader]
      : []

/**
 * The peers that get heartbeats. On a link that is down they would only be queued; the queued ones, or the peer's next message, bring it
 * up again. A peer of another version replies to them as to pings, which is worth the traffic only where it makes failover faster.
 */
export const watchedRanks = (state: MonitorState): readonly number[] =>
  peerRanks(state).filter(
    (rank) =>
      !isDown(linkTo(state, rank)) &&
      (programOf(state, rank) === 'current' ||
        (state.lease.rule === 'strict' && partnerRanks(state).includes(rank))),
  )

/** The time that a round's timer gets. A peon waits a little longer, for its leader's heartbeat. */
export const roundLengthMs = (state: MonitorState, roundsLeft: number): number => {
  const followsLeader = state.phase === 'peon' && programOf(state, state.quorum.leader) === 'current'
  const waitMs = followsLeader ? LEADER_WAIT_MS[roundsLeft > 0 ? 'active' : 'idle'] : 0
  return (roundsLeft > 0 ? state.peers.pace.roundMs : IDLE_ROUND_MS) + waitMs
}

/**
 * Starts the timer of the next round, which is short while `roundsLeft` is above 0. A peon's round begins with its leader's heartbeat,
 * which saves wakeups, so its timer fires only when that heartbeat is overdue.
 */
export const startRound = (turn: Turn<'peer'>, roundsLeft: number): void => {
  const ms = roundLengthMs(turn.state, roundsLeft)
  updatePeers(turn, { roundsLeft, roundDueMs: turn.awakeMs + ms })
  turn.emit({ _tag: 'StartTimer', timer: 'heartbeat', ms })
}

/**
 * Whether a heartbeat of `rank` that arrives now begins this monitor's round. A leader sends changed reports between its rounds too. A late
 * round is left to the timer, which fires only when all sockets have been read, so that no echo is outdated.
 */
export const beginsRound = ({ state, awakeMs }: Turn, rank: number): boolean => {
  const { roundsLeft, roundDueMs } = state.peers
  const isDue =
    awakeMs < roundDueMs && (roundsLeft === 0 || roundDueMs - awakeMs <= 2 * LEADER_WAIT_MS.active)
  return state.phase === 'peon' && rank === state.quorum.leader && isDue
}

/** Makes heartbeats frequent for the next `rounds`. */
export const hurry = (turn: Turn<'peer'>, rounds = ACTIVE_ROUNDS): void => {
  const { roundsLeft } = turn.state.peers
  if (rounds <= roundsLeft || !hasPeers(turn.state)) return
  if (roundsLeft > 0) updatePeers(turn, { roundsLeft: rounds })
  else {
    startRound(turn, rounds)
    scheduleReport(turn)
  }
}

/** Schedules the sending of a changed report, unless the pace leaves that to the next round. */
export const scheduleReport = (turn: Turn<'peer'>): void => {
  const { isReportDue, pace } = turn.state.peers
  if (isReportDue || pace.reportDelayMs === undefined) return
  updatePeers(turn, { isReportDue: true })
  turn.emit({ _tag: 'StartTimer', timer: 'report', ms: pace.reportDelayMs })
}

/** Whether something is wrong or about to change, so that heartbeats must stay frequent without any client. */
export const isInTrouble = (turn: Turn): boolean => {
  const { state } = turn
  const { quorum, peers } = state
  const { report } = peers
  return (
    quorum.ranks.length === 0 ||
    isOverloaded(turn) ||
    shedsWork(state) ||
    peers.disk.hangs ||
    (report?.isEnabled === true && quorum.ranks.some((rank) => !report.reach.includes(rank))) ||
    watchedRanks(state).some((rank) => isSilent(linkTo(state, rank))) ||
    preferredLeaders(state).length > 0
  )
}
