import assert from 'node:assert/strict'
import { allowanceMs, type Situation } from '../../../src/detector/allowance.ts'
import { afterCommit, lateMembers, NO_COMMITS } from '../../../src/detector/commit.ts'
import { situation } from './situation.ts'

interface Load {
  /** By rank, the time that each member needs for the `index`th commit. */
  readonly times: (index: number) => readonly number[]
  readonly distancesMs?: readonly number[]
  readonly pauseMs?: number
  readonly bytes?: number
  readonly slackMs?: number
  readonly at?: Partial<Situation>
  readonly forMs?: number
}

/** The first members that are found late, within ten seconds by default. */
const lateUnder = (load: Load): string => {
  const { times, distancesMs = [], pauseMs = 0, bytes = 100, slackMs = 0, at, forMs = 10_000 } = load
  let commits = NO_COMMITS
  for (let index = 0, endedMs = 0; endedMs < forMs; index++) {
    const accepts = times(index)
      .map((ms, rank) => ({
        rank,
        ms,
        distanceMs: distancesMs[rank] ?? 0,
        allowanceMs: allowanceMs(situation(0, at), 'accept', slackMs),
      }))
      .sort((a, b) => a.ms - b.ms)
    const majority = Math.floor(accepts.length / 2) + 1
    endedMs += pauseMs + Math.max(...times(index))
    commits = afterCommit(commits, { accepts, majority, bytes, endedMs })
    const late = lateMembers(commits, majority)
    if (late.length > 0) return late.toSorted().join()
  }
  return 'nobody'
}

const SLOW_PEON = (): readonly number[] => [2, 3, 300]

const CASES: readonly (readonly [situation: string, load: Load, late: string])[] = [
  ['a peon needs 300 ms', { times: SLOW_PEON }, '2'],
  ['the leader needs 300 ms', { times: () => [300, 3, 3] }, '0'],
  ['a peon adds 100 ms', { times: () => [2, 3, 103] }, '2'],
  ['a peon adds 70 ms', { times: () => [2, 3, 73] }, 'nobody'],
  ['a peon needs 300 ms, with a commit every two seconds', { times: SLOW_PEON, pauseMs: 2000 }, '2'],
  ['two of five need 300 ms', { times: () => [2, 300, 3, 3, 300] }, '1,4'],
  ['two of three need 300 ms', { times: () => [2, 300, 300] }, 'nobody'],
  ['all need 300 ms, and one twice that', { times: () => [300, 300, 600] }, 'nobody'],
  ['all need 100 ms, and one three times that', { times: () => [100, 100, 300] }, '2'],
  ['a peon is 300 ms away', { times: SLOW_PEON, distancesMs: [0, 1, 297] }, 'nobody'],
  [
    'a peon is 100 ms away, and needs 300 ms more',
    { times: () => [2, 3, 400], distancesMs: [0, 1, 100] },
    '2',
  ],
  [
    'a large value needs four round trips',
    { times: () => [2, 3, 400], distancesMs: [0, 1, 100], bytes: 1e5 },
    'nobody',
  ],
  ['a peon is slow for 2.4 s', { times: (i) => [2, 3, i < 8 ? 300 : 3] }, 'nobody'],
  ['a single commit takes five seconds', { times: (i) => [2, 3, i === 0 ? 5000 : 3] }, 'nobody'],
  ['a peon delays every second commit', { times: (i) => [2, 3, i % 2 ? 200 : 3], pauseMs: 100 }, '2'],
  [
    'a peon delays every 20th commit',
    { times: (i) => [2, 3, i % 20 ? 3 : 200], pauseMs: 100, forMs: 600_000 },
    'nobody',
  ],
  ['the peons take turns', { times: (i) => (i % 2 ? [2, 3, 200] : [2, 200, 3]), forMs: 60_000 }, 'nobody'],
  ['the leader is overloaded', { times: SLOW_PEON, at: { isOverloaded: true } }, 'nobody'],
  ['the slow peon is overloaded', { times: SLOW_PEON, slackMs: 10_000 }, 'nobody'],
  ['only the slow peon is short of CPU time', { times: SLOW_PEON, slackMs: 400 }, '2'],
  ['a majority is short of CPU time', { times: SLOW_PEON, at: { majorityLagMs: 98 } }, 'nobody'],
]

describe('the late members of a quorum', () => {
  for (const [what, load, late] of CASES)
    it(`are ${late} if ${what}`, () => {
      assert.equal(lateUnder(load), late)
    })
})
