import assert from 'node:assert/strict'
import { reviewMode } from '#consensus/pre-vote/machine.ts'
import type { Plan } from '#consensus/pre-vote/plan.ts'

const plan = (members: readonly number[], isSettled: boolean): Plan => ({
  members,
  barred: [],
  isSettled,
})
const [WITH, WITHOUT] = [
  [0, 1],
  [1, 2],
]

/** The plans that monitor 0 and a peer support, and the modes that follow `open`, `admitted` and `withdrawn`. */
const CASES: readonly (readonly [string, readonly (Plan | null)[], isInQuorum: boolean, string])[] = [
  ['there are no reports', [], false, 'open open open'],
  [
    'its settled plan includes it',
    [plan(WITH, true), plan(WITHOUT, true)],
    false,
    'admitted admitted admitted',
  ],
  ['an unsettled plan includes it', [plan(WITH, false), null], false, 'open open open'],
  [
    "a peer's settled plan leaves it out",
    [null, plan(WITHOUT, true)],
    false,
    'withdrawn withdrawn withdrawn',
  ],
  ['a settled plan leaves it out of its quorum', [plan(WITHOUT, true), null], true, 'open open open'],
  ['an unsettled plan leaves it out', [plan(WITHOUT, false), null], false, 'open open withdrawn'],
]

describe("the pre-vote's modes", () => {
  for (const [what, plans, isInQuorum, expected] of CASES)
    it(`become ${expected} if ${what}`, () => {
      const view = { rank: 0, reports: plans.map((supported) => ({ plan: supported })), isInQuorum }
      const modes = (['open', 'admitted', 'withdrawn'] as const).map(
        (mode) => reviewMode(mode, view)?.[1] ?? mode,
      )
      assert.equal(modes.join(' '), expected)
    })
})
