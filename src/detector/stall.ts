/**
 * The recent stalls of a link or a disk, and the timeout that follows from them. As in an eventually perfect failure detector, a wrong
 * suspicion lengthens the timeout: after a pause of 2 s, a monitor may be silent for 4 s.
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
}

/** Oldest first. Only the last two are kept, and those that are longer than all later ones. */
export type Stalls = readonly { readonly lengthMs: number; readonly endedMs: number }[]

/** `longestMs` is 0 if there is no recent stall. */
export interface RecentStalls {
  readonly longestMs: number
  readonly isRepeated: boolean
}

const recentOf = ({ nowMs, recentMs }: Clock, stalls: Stalls): Stalls =>
  stalls.filter(({ endedMs }) => Math.max(0, nowMs - endedMs) < recentMs)

/** Adds a stall that ends now. */
export const afterStall = (clock: Clock, stalls: Stalls, measuredMs: number): Stalls => {
  const lengthMs = Math.round(measuredMs / STALL.precisionMs) * STALL.precisionMs
  const all = [...recentOf(clock, stalls), { lengthMs, endedMs: clock.nowMs }]
  return all.filter(
    (stall, at) =>
      at >= all.length - 2 || all.slice(at + 1).every((later) => later.lengthMs < stall.lengthMs),
  )
}

export const recentStalls = (clock: Clock, stalls: Stalls): RecentStalls => {
  const lengthsMs = recentOf(clock, stalls).map(({ lengthMs }) => lengthMs)
  return { longestMs: Math.max(0, ...lengthsMs), isRepeated: lengthsMs.length > 1 }
}

/** The longest stall that was recent when the present one began, `stalledMs` ago. So a timeout does not shrink while it runs. */
export const longestBeforeMs = (clock: Clock, stalls: Stalls, stalledMs: number): number =>
  recentStalls({ ...clock, nowMs: clock.nowMs - stalledMs }, stalls).longestMs

/** How long something may stand still before it is lost, if anything over `thresholdMs` is a stall. */
export const timeoutMs = (pace: Pace, thresholdMs: number, longestStallMs: number): number =>
  Math.max(thresholdMs, Math.min(STALL.factor * longestStallMs, pace.silenceMsMax))
