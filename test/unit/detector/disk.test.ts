import assert from 'node:assert/strict'
import type { Situation } from '../../../src/detector/allowance.ts'
import {
  afterDiskRound,
  afterSlowSync,
  afterSync,
  explainsLateness,
  type Disk,
  type DiskRound,
  FAST_DISK,
  gradeOfDisk,
} from '../../../src/detector/disk.ts'
import { ROUND_MS } from '../../../src/detector/tuning.ts'
import { GRADE } from '../../../src/pre-vote/plan.ts'
import { situation } from './situation.ts'

interface Run extends Partial<DiskRound> {
  readonly syncMs: number
  readonly forMs: number
  readonly first?: Disk
  readonly at?: Partial<Situation>
}

/** The status of a disk that does one sync after another, and whether it is on probation. */
const diskAfter = ({ syncMs, forMs, first = FAST_DISK, at, ...rest }: Run): string => {
  let disk = first
  for (let nowMs = ROUND_MS; nowMs <= forMs; nowMs += ROUND_MS) {
    const oldest = Math.floor(nowMs / syncMs)
    const round = { oldest, limitMs: 85, mayLeave: true, isWithdrawn: false, ...rest }
    disk = afterDiskRound(situation(nowMs, at), oldest > 0 ? { ...disk, lastSyncMs: syncMs } : disk, round)
  }
  return gradeOfDisk(situation(forMs), disk) === GRADE.good ? disk.status : `${disk.status}, on probation`
}

const BLAMED = afterSlowSync(situation(0), { ...FAST_DISK, lastSyncMs: 300 })

const CASES: readonly (readonly [string, Run, string])[] = [
  ['takes 300 ms, which no leader minds', { syncMs: 300, forMs: 20_000 }, 'well'],
  ['has hung for 1.2 s', { syncMs: Infinity, forMs: 1200 }, 'suspect'],
  ['has hung for 2 s', { syncMs: Infinity, forMs: 2000 }, 'slow, on probation'],
  [
    'has hung for 2 s during overload',
    { syncMs: Infinity, forMs: 2000, at: { isOverloaded: true } },
    'suspect',
  ],
  [
    'has hung for 2 s among 10,000 OSDs',
    { syncMs: Infinity, forMs: 2000, at: { busyMs: 10_000 } },
    'suspect',
  ],
  ['has hung for 4 s without a pre-vote', { syncMs: Infinity, forMs: 4000, mayLeave: false }, 'slow'],
  [
    'has delayed commits, and still takes 300 ms',
    { syncMs: 300, forMs: 20_000, first: BLAMED, isWithdrawn: true },
    'withdrawn, on probation',
  ],
  ['has delayed commits, and is fast again', { syncMs: 5, forMs: 2000, first: BLAMED }, 'well'],
  [
    'has delayed commits, and the others are as slow now',
    { syncMs: 300, forMs: 2000, first: BLAMED, limitMs: 750 },
    'well',
  ],
]

describe('a disk', () => {
  for (const [what, run, expected] of CASES)
    it(`that ${what} is ${expected}`, () => {
      assert.equal(diskAfter(run), expected)
    })

  for (const [period, returns] of [
    [20, true],
    [6, true],
    [4, false],
  ] as const)
    it(`that is late in one round of ${period} ${returns ? 'ends' : 'does not end'} its longest probation`, () => {
      let disk: Disk = { ...BLAMED, probation: { cause: 'disk', relapses: 9, sinceMs: 0 } }
      const round = { oldest: undefined, limitMs: 85, mayLeave: true, isWithdrawn: true }
      for (let i = 1; i <= 100; i++)
        disk = afterDiskRound(situation(i * ROUND_MS), afterSync(disk, i % period === 0 ? 200 : 40), round)
      assert.equal(disk.status, returns ? 'well' : 'withdrawn')
    })

  it('explains late commits if several recent syncs were late, although the last one was not', () => {
    assert.ok(explainsLateness([200, 20, 200, 20].reduce(afterSync, FAST_DISK), 85))
    assert.ok(!explainsLateness([200, 20, 20, 20].reduce(afterSync, FAST_DISK), 85))
  })
})
