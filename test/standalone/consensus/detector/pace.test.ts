import assert from 'node:assert/strict'
import type { Pace, PaceInputs } from '#consensus/detector/pace.ts'
import { paceWith } from './inputs.ts'

/** The table of src/consensus/detector/README.md, with the values on both sides of each limit. */
const CASES: readonly (readonly [string, Partial<PaceInputs>, Pace['cause'], silenceMs: number])[] = [
  ['by default', {}, 'none', 1000],
  ['with monclave_silence = 20', { silenceMs: 20_000 }, 'none', 10_000],
  ['with 1,001 OSDs', { busyMs: 1001 }, 'none', 1001],
  ['with 30,000 OSDs', { busyMs: 30_000 }, 'none', 10_000],
  ["if a majority's rounds are 110 ms late", { majorityLagMs: 110 }, 'none', 1000],
  ["if a majority's rounds are 111 ms late", { majorityLagMs: 111 }, 'lag', 1020],
  ["if a majority's rounds are 600 ms late", { majorityLagMs: 600 }, 'lag', 10_000],
  ['during overload', { isOverloaded: true }, 'overload', 10_000],
  ['if a starved monitor is needed', { needsStarvedMonitor: true, isOverloaded: true }, 'starvation', 10_000],
]

describe('a stall begins', () => {
  for (const [what, inputs, cause, silenceMs] of CASES)
    it(`after ${silenceMs} ms ${what}`, () => {
      const pace = paceWith(inputs)
      assert.deepEqual([pace.cause, pace.silenceMs], [cause, silenceMs])
    })
})
