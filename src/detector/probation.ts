/** How long a link, a disk or a process must work without a stall before it counts as good again. */
import { PROBATION_RULES, RELAPSE_WINDOW_MS } from './tuning.ts'

export interface Clock {
  /** Milliseconds on a clock that stops while the machine sleeps. All times of the detector are on it. */
  readonly nowMs: number
  /** monclave_probation_max. */
  readonly probationMsMax: number
}

export interface Probation {
  readonly cause: keyof typeof PROBATION_RULES
  readonly relapses: number
  /** When the last fault ended. */
  readonly sinceMs: number
}

export interface Fault {
  readonly cause: Probation['cause']
  readonly beganMs?: number
  /** Whether the monitor was in the quorum, although it may have been on probation. */
  readonly wasMember?: boolean
}

const lengthMs = ({ probationMsMax }: Clock, { cause, relapses }: Probation): number => {
  const { lengthsMs, laterMs } = PROBATION_RULES[cause]
  return Math.min(lengthsMs[relapses] ?? laterMs, probationMsMax)
}

/** How much longer a probation lasts if its fault does not recur; 0 if there is none. */
export const remainingMs = (clock: Clock, probation: Probation | undefined): number =>
  probation === undefined ? 0 : Math.max(0, probation.sinceMs + lengthMs(clock, probation) - clock.nowMs)

export const isRunning = (clock: Clock, probation: Probation | undefined): boolean =>
  remainingMs(clock, probation) > 0

/** The probation after a fault that ends now. A fault during a probation only restarts it, unless `wasMember`. */
export const afterFault = (clock: Clock, last: Probation | undefined, fault: Fault): Probation => {
  const { cause, beganMs = clock.nowMs, wasMember = false } = fault
  const first = { cause, relapses: 0, sinceMs: clock.nowMs }
  if (last === undefined) return first
  const length = lengthMs(clock, last)
  const goodMs = beganMs - last.sinceMs - length
  if (goodMs < 0 && length > 0 && !wasMember) return { ...first, relapses: last.relapses }
  const windowMs = length > 0 ? RELAPSE_WINDOW_MS : PROBATION_RULES[cause].windowMs
  return goodMs < windowMs ? { ...first, relapses: last.relapses + 1 } : first
}
