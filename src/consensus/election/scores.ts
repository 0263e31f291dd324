/**
 * Decides which monitor is the better leader. The scores express the strategy: in `classic` all are equal, in `disallow` some
 * monitors may not lead, and in `connectivity` each monitor has its own scores, based on its connection reports.
 *
 * Source: ceph src/mon/ElectionLogic.cc propose_classic_handler, propose_disallow_handler,
 *         propose_connectivity_handler; `MayLead`, `Beats` and `Prefers` in spec/MonElection.tla.
 */
import type { Rank } from '#base/brand.ts'

/** One monitor's score for each rank: MAY_NOT_LEAD, or a number, where higher is better. */
export type Scores = readonly number[]

export const MAY_NOT_LEAD = -1

/** Returns equal scores for `size` monitors. */
export const equalScores = (size: number): Scores => Array.from({ length: size }, () => 0)

/** Returns the score of `rank`; 0 when there is none. */
const scoreOf = (scores: Scores, rank: Rank): number => scores[rank] ?? 0

export const mayLead = (scores: Scores, rank: Rank): boolean => scoreOf(scores, rank) > MAY_NOT_LEAD

/** Returns whether `rank` is better than `other` by one monitor's scores; with equal scores the lower rank is better. */
export const beats = (scores: Scores, rank: Rank, other: Rank): boolean => {
  const difference = scoreOf(scores, rank) - scoreOf(scores, other)
  return difference > 0 || (difference === 0 && rank < other)
}

/**
 * Returns whether `rank` is better than `other` by the scores of two monitors.
 *
 * Differs (safe): When two monitors disagree which of two candidates is better connected, the lower rank wins. Ceph's monitors
 *          use only their own scores: if two candidates each rate themselves as better connected, neither votes for the other, and
 *          no election ends while their scores differ. In such a conflict with a Ceph monitor, this monitor yields if it has the
 *          higher rank.
 * Source: mutant `OwnScoresDecide` in spec/MonElection.tla.
 */
export const prefers = (ownScores: Scores, peerScores: Scores, rank: Rank, other: Rank): boolean => {
  const isBetter = beats(ownScores, rank, other)
  return isBetter === beats(peerScores, rank, other) ? isBetter : rank < other
}
