/**
 * The recent stalls of a link or a disk, and the timeout that follows from them. As in an eventually perfect failure detector, a wrong
 * suspicion lengthens the timeout: after a pause of 2 s, a monitor may be silent for 4 s. A stall that is too long for a vote was no wrong
 * suspicion, and leaves the timeout short.
 *
 * Source: Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems", 1996.
 */
import type { Pace } from './pace.ts'
import { STALL } from './tuning.ts'

export interface Clock {
  /** Milliseconds on a clock that stops while the machine sleeps. All times of the detector are on it. */
  readonly nowMs: number
  /** monclave_probation_max: for how long after its end a stall is recent. */
  readonly recentMs: number
  /** mon_election_timeout: the time that a monitor has for its vote. */
  readonly voteMs: number
}

interface Stall {
  readonly lengthMs: number
  readonly endedMs: number
  /** Set for a link if a majority of the monitors fell silent with it. Then this monitor was cut off, and its peer has not stalled. */
  readonly isOwn?: true
}

/** Oldest first. Only the last two are kept, and those that are longer than all later ones. */
export type Stalls = readonly Stall[]

/** `longestMs` is 0 if there is no recent stall. */
export interface RecentStalls {
  readonly longestMs: number
  readonly isRepeated: boolean
}

const recentOf = ({ nowMs, recentMs }: Clock, stalls: Stalls): Stalls =>
  stalls.filter(({ endedMs }) => Math.max(0, nowMs - endedMs) < recentMs)

export const allowsVote = ({ voteMs }: Clock, stallMs: number): boolean => stallMs < voteMs

/** Adds a stall that ends now. A short one replaces those that were too long for a vote, which would hide it. */
export const afterStall = (clock: Clock, stalls: Stalls, measuredMs: number, isOwn = false): Stalls => {
  const lengthMs = Math.round(measuredMs / STALL.precisionMs) * STALL.precisionMs
  const earlier = recentOf(clock, stalls).filter(
    (stall) => allowsVote(clock, stall.lengthMs) || !allowsVote(clock, lengthMs),
  )
  const all = [...earlier, { lengthMs, endedMs: clock.nowMs, ...(isOwn && { isOwn }) }]
  const hides = (later: Stall, stall: Stall): boolean =>
    later.lengthMs >= stall.lengthMs && later.isOwn === stall.isOwn
  return all.filter(
    (stall, at) => at >= all.length - 2 || !all.slice(at + 1).some((later) => hides(later, stall)),
  )
}

export const withoutOwn = (stalls: Stalls): Stalls => stalls.filter(({ isOwn }) => isOwn !== true)

export const recentStalls = (clock: Clock, stalls: Stalls): RecentStalls => {
  const lengthsMs = recentOf(clock, stalls).map(({ lengthMs }) => lengthMs)
  return { longestMs: Math.max(0, ...lengthsMs), isRepeated: lengthsMs.length > 1 }
}

/** The longest stall that was recent when the present one began, `stalledMs` ago. So a timeout does not shrink while it runs. */
export const longestBeforeMs = (clock: Clock, stalls: Stalls, stalledMs: number): number =>
  recentStalls({ ...clock, nowMs: clock.nowMs - stalledMs }, stalls).longestMs

/** How long something may stand still before it is unresponsive, if anything over `thresholdMs` is a stall. It has a longest stall for each cause. */
export const timeoutMs = (
  clock: Clock,
  pace: Pace,
  thresholdMs: number,
  longestMs: readonly number[],
): number => {
  const longestStallMs = Math.max(0, ...longestMs.filter((ms) => allowsVote(clock, ms)))
  return Math.max(thresholdMs, Math.min(STALL.factor * longestStallMs, pace.silenceMsMax))
}
