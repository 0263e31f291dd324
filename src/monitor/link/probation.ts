/** How long a link or a disk must work without a fault before it counts as good again. Units: milliseconds; times are `awakeMs`. */
import type { Turn } from '../turn.ts'

const PROBATION_RULES = {
  /** `lengthsMs`: for the first fault, and for each relapse. `windowMs`: a fault is a relapse for so long after a fault without probation. */
  restarts: { lengthsMs: [0, 0, 8000, 32_000, 128_000], windowMs: 15_000 },
  outages: { lengthsMs: [0, 16_000, 64_000], windowMs: 60_000 },
  delays: { lengthsMs: [16_000, 64_000], windowMs: 0 },
  // Heartbeats alone are few segments, so a light loss takes longer to show.
  losses: { lengthsMs: [32_000, 128_000], windowMs: 0 },
  disk: { lengthsMs: [1000, 4000, 16_000, 64_000, 256_000], windowMs: 0 },
}
/** A fault is a relapse for so long after a probation. */
const RELAPSE_WINDOW_MS = 300_000

type Cause = keyof typeof PROBATION_RULES

export interface Probation {
  readonly cause: Cause
  readonly relapses: number
  /** When the last fault ended. */
  readonly sinceMs: number
}

const lengthMs = ({ state }: Turn, { cause, relapses }: Probation): number =>
  Math.min(
    PROBATION_RULES[cause].lengthsMs[relapses] ?? Infinity,
    state.config.options.ms('monclave_probation_max'),
  )

export const isRunning = (turn: Turn, probation: Probation | undefined): boolean =>
  probation !== undefined && turn.awakeMs < probation.sinceMs + lengthMs(turn, probation)

/**
 * The probation after a fault from `beganMs` until now. A fault during a probation only restarts it, unless `wasMember`: the monitor
 * was in the quorum all the same.
 */
export const afterFault = (
  turn: Turn,
  last: Probation | undefined,
  {
    cause,
    beganMs = turn.awakeMs,
    wasMember = false,
  }: { cause: Cause; beganMs?: number; wasMember?: boolean },
): Probation => {
  const first = { cause, relapses: 0, sinceMs: turn.awakeMs }
  if (last === undefined) return first
  const length = lengthMs(turn, last)
  const goodMs = beganMs - last.sinceMs - length
  if (goodMs < 0 && length > 0 && !wasMember) return { ...first, relapses: last.relapses }
  const windowMs = length > 0 ? RELAPSE_WINDOW_MS : PROBATION_RULES[cause].windowMs
  return goodMs < windowMs ? { ...first, relapses: last.relapses + 1 } : first
}
