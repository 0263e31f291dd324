/**
 * Finds a monitor that lacks the CPU time for fast failure detection. Five monitors exchange a hundred heartbeats a second, and the leader
 * renews its lease several times a second. With 2 % of a core each, that would leave no time for commits and elections.
 *
 * A monitor is starved when its rounds keep being later than they are long. For example, rounds of 200 ms that are each 700 ms late fill
 * the bucket in six rounds. Once the load is shed, most rounds are punctual again although the shortage lasts. So starvation ends only
 * after a minute without a late round. If the shortage still lasts then, the first late rounds bring it back.
 */
import { ROUND_MS, STARVATION } from './tuning.ts'

export interface Starvation {
  /** A leaky bucket, which the lateness of rounds fills and their lengths drain. */
  readonly levelMs: number
  /** The time since the last sign of starvation. */
  readonly calmMs: number
}

export const NO_STARVATION: Starvation = { levelMs: 0, calmMs: Infinity }

export const isStarved = ({ calmMs }: Starvation = NO_STARVATION): boolean => calmMs < STARVATION.holdMs

/** The starvation after a round of `lengthMs` that is `lateMs` late. */
export const afterLateness = (last: Starvation, lengthMs: number, lateMs: number): Starvation => {
  const levelMs = Math.max(0, last.levelMs + Math.min(lateMs, STARVATION.lateMsMax) - lengthMs)
  const isRelapse = last.calmMs < STARVATION.holdMs + STARVATION.relapseWindowMs
  return levelMs >= STARVATION.levelMs[isRelapse ? 'relapse' : 'first'] ||
    (isStarved(last) && lateMs >= ROUND_MS)
    ? { levelMs: 0, calmMs: 0 }
    : { levelMs, calmMs: last.calmMs + lengthMs }
}
