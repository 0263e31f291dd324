/** The clock and the pace of an idle monitor with default options. */
import { type Pace, type PaceInputs, paceOf } from '#consensus/detector/pace.ts'
import type { Clock } from '#consensus/detector/stall.ts'

export const clockAt = (nowMs: number): Clock => ({ nowMs, recentMs: 300_000, voteMs: 5000 })

export const paceWith = (inputs: Partial<PaceInputs> = {}): Pace =>
  paceOf({
    silenceMs: 1000,
    voteGraceMs: 500,
    cephTimeoutMs: 10_000,
    electionMs: 5000,
    busyMs: 0,
    transferMs: 0,
    majorityLagMs: 0,
    isOverloaded: false,
    needsStarvedMonitor: false,
    ...inputs,
  })
