/**
 * Decides who gets heartbeats, and how often. Rounds are short while clients are active or something is wrong, and long otherwise. Each
 * heartbeat says for how many rounds its sender stays fast, and the receiver follows. So one write at a peon makes all monitors send five
 * heartbeats a second, and ACTIVE_ROUNDS later they are back at one every three seconds.
 */
import { commonSlackMs } from '../../../detector/allowance.ts'
import { isDown } from '../../../detector/link.ts'
import {
  ACTIVE_ROUNDS,
  ECHO_ROUNDS,
  IDLE_ROUND_MS,
  REPORT_DELAY_MS,
  ROUND_MS,
} from '../../../detector/tuning.ts'
import { GRADE } from '../../../pre-vote/plan.ts'
import { isOverloaded, situationOf } from '../peer/situation.ts'
import { programOf } from '../peer/support.ts'
import { activeRoundMs, hasSlowPace } from '../peer/slow-pace.ts'
import type { MonitorState } from '../../core/state.ts'
import type { Turn } from '../../core/turn.ts'
import { lateRanks } from './commit.ts'
import { preferredLeaders } from './pre-vote.ts'
import { linkTo, peerRanks, updatePeers } from '../peer/access.ts'

export const hasPeers = ({ config, rank, monmap }: MonitorState): boolean =>
  !config.isLegacy && rank >= 0 && monmap.ranks.length > 1

/** The monitors without which this monitor's quorum ends: a leader's peons, or a peon's leader. */
export const partnerRanks = ({ phase, quorum, rank }: MonitorState): readonly number[] =>
  phase === 'leader'
    ? quorum.ranks.filter((member) => member !== rank)
    : phase === 'peon'
      ? [quorum.leader]
      : []

/**
 * The peers that get heartbeats. On a link that is down they would only be queued; the queued ones, or the peer's next message, bring it
 * up again. A peer without heartbeats replies to them as to pings, which is worth the traffic only where it makes failover faster.
 */
export const watchedRanks = (state: MonitorState): readonly number[] =>
  peerRanks(state).filter(
    (rank) =>
      !isDown(linkTo(state, rank)) &&
      (programOf(state, rank) === 'current' ||
        (state.lease.rule === 'strict' && partnerRanks(state).includes(rank))),
  )

/**
 * Starts the timer of the next round, which is short while `roundsLeft` is above 0. An idle peon's round begins with its leader's
 * heartbeat, which saves wakeups, so its timer fires only when that heartbeat is overdue.
 */
export const startRound = (turn: Turn<'peer'>, roundsLeft: number): void => {
  const { state } = turn
  const followsLeader = state.phase === 'peon' && programOf(state, state.quorum.leader) === 'current'
  const idleMs = IDLE_ROUND_MS + (followsLeader ? ECHO_ROUNDS * ROUND_MS : 0)
  const ms = roundsLeft > 0 ? activeRoundMs(state) : idleMs
  updatePeers(turn, { roundsLeft, roundDueMs: turn.awakeMs + ms })
  turn.emit({ _tag: 'StartTimer', timer: 'heartbeat', ms })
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

/**
 * Schedules the sending of a changed report. Normally it waits REPORT_DELAY_MS, to include related changes. If a majority is short of CPU
 * time, it waits a whole round, so that reports do not add to the load. At the slow pace, only the rounds send it.
 */
export const scheduleReport = (turn: Turn<'peer'>): void => {
  if (turn.state.peers.isReportDue || hasSlowPace(turn.state)) return
  updatePeers(turn, { isReportDue: true })
  const ms = commonSlackMs({ ...situationOf(turn), isOverloaded: false }) > 0 ? ROUND_MS : REPORT_DELAY_MS
  turn.emit({ _tag: 'StartTimer', timer: 'report', ms })
}

/** Whether something is wrong or about to change, so that heartbeats must stay frequent without any client. */
export const isInTrouble = (turn: Turn): boolean => {
  const { state } = turn
  const { quorum, peers } = state
  const isImpaired = (grade: number, rank: number): boolean =>
    grade === GRADE.down
      ? peers.report?.isEnabled === true && quorum.ranks.includes(rank)
      : grade < GRADE.good
  const needsHeartbeats = (rank: number): boolean => {
    const { silentRounds, heartbeat } = linkTo(state, rank)
    // The first version with heartbeats, whose heartbeats lack `late`, sends them only while they are frequent.
    const isFirstVersion = heartbeat !== undefined && heartbeat.late === undefined
    return silentRounds > ECHO_ROUNDS || isFirstVersion
  }
  return (
    quorum.ranks.length === 0 ||
    isOverloaded(turn) ||
    hasSlowPace(state) ||
    peers.disk.status !== 'well' ||
    peers.report?.grades.some(isImpaired) === true ||
    watchedRanks(state).some(needsHeartbeats) ||
    lateRanks(state).length > 0 ||
    preferredLeaders(state).length > 0
  )
}
