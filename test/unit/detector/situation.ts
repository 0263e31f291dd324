/** The situation of an idle monitor with default options. */
import { NO_LOAD, type Situation } from '../../../src/detector/allowance.ts'

export const situation = (nowMs: number, rest: Partial<Situation> = {}): Situation => ({
  nowMs,
  probationMsMax: 300_000,
  silenceMs: 1000,
  cephTimeoutMs: 10_000,
  isOverloaded: false,
  busyMs: 0,
  load: NO_LOAD,
  majorityLagMs: 0,
  ...rest,
})
