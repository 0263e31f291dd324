/**
 * Converts the monmap's election strategy to scores for the election.
 *
 * Source: ceph src/mon/ElectionLogic.cc connectivity_election_score; src/mon/Monitor.cc set_elector_disallowed_leaders.
 */
import type { ConnectionTracker } from '#ceph/codec/type/connection-tracker.ts'
import { ELECTION_STRATEGY, isDisallowedLeader, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { equalScores, MAY_NOT_LEAD, type Scores } from '#consensus/election/scores.ts'
import { totalScore } from './connection-tracker.ts'

/** The score of each rank of the map, according to `tracker`. */
export const electionScores = (map: MonMap, tracker: ConnectionTracker): Scores => {
  if (map.strategy === ELECTION_STRATEGY.classic) return equalScores(map.ranks.length)
  return map.ranks.map((name, rank) => {
    if (isDisallowedLeader(map, name)) return MAY_NOT_LEAD
    return map.strategy === ELECTION_STRATEGY.connectivity ? totalScore(tracker, rank) : 0
  })
}

/**
 * Whether a peon with these scores would vote for its current leader again if another monitor called an election.
 *
 * Such a peon ignores the call: a monitor that reaches the peons but not the leader would end the quorum again and again.
 * `margin` is mon_elector_ignore_propose_margin.
 *
 * Differs (output): A peon uses its current scores to decide whether to ignore a call for an election from outside its quorum. Ceph's peon
 * uses the scores of the last election, so it never notices that its leader's connectivity has degraded.
 * Source: ceph src/mon/ElectionLogic.cc propose_connectivity_handler.
 */
export const keepsLeader = (scores: Scores, leader: number, margin: number): boolean =>
  Math.max(...scores) - (scores[leader] ?? 0) < margin
