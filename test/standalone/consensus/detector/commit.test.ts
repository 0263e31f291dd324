import assert from 'node:assert/strict'
import { type Accept, afterCommit, NO_COMMITS } from '#consensus/detector/commit.ts'
import type { PaceInputs } from '#consensus/detector/pace.ts'
import { paceWith } from './inputs.ts'

interface Load {
  /** By rank, the time that each member needs for the `index`th commit. */
  readonly times: (index: number) => readonly number[]
  /** What is known of rank 2. */
  readonly last?: Partial<Accept>
  readonly pauseMs?: number
  readonly bytes?: number
  readonly inputs?: Partial<PaceInputs>
  readonly forMs?: number
}

/** Each finding that health would show in turn, within ten seconds by default: ranks, causes and added times. */
const findingsUnder = ({ times, last, pauseMs = 0, bytes = 100, inputs, forMs = 10_000 }: Load): string => {
  let commits = NO_COMMITS
  const findings = ['nobody']
  for (let index = 0, endedMs = 0; endedMs < forMs; index++) {
    const accepts = times(index)
      .map((ms, rank) => ({
        rank,
        ms,
        distanceMs: 0,
        syncMs: 2,
        lagMs: 0,
        slackMs: 0,
        ...(rank === 2 && last),
      }))
      .sort((a, b) => a.ms - b.ms)
    const majority = Math.floor(accepts.length / 2) + 1
    endedMs += pauseMs + Math.max(...times(index))
    commits = afterCommit(paceWith(inputs), commits, { accepts, majority, bytes, endedMs })
    const late = [...commits.members].flatMap(([rank, { delay }]) =>
      delay === undefined ? [] : [`${rank} ${delay.cause} ${delay.addedMs}`],
    )
    const finding = late.sort().join() || 'nobody'
    if (finding !== findings.at(-1)) findings.push(finding)
  }
  return findings.slice(1).join(', then ') || 'nobody'
}

const SLOW_PEON = (): readonly number[] => [2, 3, 300]

const CASES: readonly (readonly [situation: string, load: Load, late: string])[] = [
  ['a peon needs 300 ms', { times: SLOW_PEON }, '2 link 300'],
  ['its fsyncs need that', { times: SLOW_PEON, last: { syncMs: 299, lagMs: 160 } }, '2 disk 300'],
  ['its rounds are as late', { times: SLOW_PEON, last: { syncMs: 200, lagMs: 290 } }, '2 process 300'],
  ['its version reports no fsyncs', { times: SLOW_PEON, last: { syncMs: undefined } }, '2 unknown 300'],
  ['the leader needs 300 ms', { times: () => [300, 3, 3] }, '0 link 300'],
  ['a peon adds 100 ms', { times: () => [2, 3, 103] }, '2 link 100'],
  ['a peon adds 70 ms', { times: () => [2, 3, 73] }, 'nobody'],
  ['a peon needs 300 ms, with a commit every two seconds', { times: SLOW_PEON, pauseMs: 2000 }, '2 link 300'],
  ['two of five need 300 ms', { times: () => [2, 300, 3, 3, 300] }, '1 link 300,4 link 300'],
  ['two of three need 300 ms', { times: () => [2, 300, 300] }, 'nobody'],
  ['all need 300 ms, and one twice that', { times: () => [300, 300, 600] }, 'nobody'],
  [
    'all disks need 200 ms, and a link 400 more',
    { times: () => [200, 200, 600], last: { syncMs: 200 } },
    '2 link 400',
  ],
  ['a peon is 300 ms away', { times: SLOW_PEON, last: { distanceMs: 297 } }, 'nobody'],
  [
    'a peon is 100 ms away, and needs 300 ms more',
    { times: () => [2, 3, 400], last: { distanceMs: 100 } },
    '2 link 400',
  ],
  [
    'a large value needs four round trips',
    { times: () => [2, 3, 400], last: { distanceMs: 100 }, bytes: 1e5 },
    'nobody',
  ],
  ['a peon is slow for 2.4 s', { times: (i) => [2, 3, i < 8 ? 300 : 3] }, 'nobody'],
  ['a single commit takes five seconds', { times: (i) => [2, 3, i === 0 ? 5000 : 3] }, 'nobody'],
  [
    'a peon delays every second commit',
    { times: (i) => [2, 3, i % 2 ? 200 : 3], pauseMs: 100, forMs: 60_000 },
    '2 link 100',
  ],
  [
    'a peon delays every 20th commit',
    { times: (i) => [2, 3, i % 20 ? 3 : 200], pauseMs: 100, forMs: 600_000 },
    'nobody',
  ],
  [
    'a peon gets slower',
    { times: (i) => [2, 3, i < 40 ? 203 : 603], forMs: 60_000 },
    '2 link 200, then 2 link 400',
  ],
  [
    'a peon recovers',
    { times: (i) => [2, 3, i < 20 ? 300 : 3], pauseMs: 100, forMs: 23_000 },
    '2 link 300, then nobody',
  ],
  ['the leader is overloaded', { times: SLOW_PEON, inputs: { isOverloaded: true } }, 'nobody'],
  ['the slow peon is overloaded', { times: SLOW_PEON, last: { slackMs: 10_000 } }, 'nobody'],
  ['a majority is short of CPU time', { times: SLOW_PEON, inputs: { majorityLagMs: 76 } }, 'nobody'],
]

describe('the late members of a quorum', () => {
  for (const [what, load, late] of CASES)
    it(`are ${late} if ${what}`, () => {
      assert.equal(findingsUnder(load), late)
    })
})
