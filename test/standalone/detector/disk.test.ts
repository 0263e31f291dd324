import assert from 'node:assert/strict'
import { afterDiskRound, afterSync, type Disk, FAST_DISK, gradeOfDisk } from '../../../src/detector/disk.ts'
import type { PaceInputs } from '../../../src/detector/pace.ts'
import { ROUND_MS } from '../../../src/detector/tuning.ts'
import { GRADE } from '../../../src/pre-vote/plan.ts'
import { clockAt, paceWith } from './inputs.ts'

interface Run {
  /** The duration of the sync that begins at `atMs`. */
  readonly syncMs: (atMs: number) => number
  readonly forMs: number
  readonly inputs?: (atMs: number) => Partial<PaceInputs>
  readonly mayLeave?: boolean
  /** Whether each write is issued when the previous sync begins, and whether a second write shares its sync. */
  readonly isQueued?: boolean
  readonly isShared?: boolean
  /** The process stands still between these times. */
  readonly pauseMs?: readonly [from: number, to: number]
}

/** The status of a disk that does one sync after another, and whether it is on probation. */
const diskAfter = ({ syncMs, forMs, inputs, mayLeave = true, isQueued, isShared, pauseMs }: Run): string => {
  let disk: Disk = FAST_DISK
  let [sinceMs, beganMs] = [0, 0]
  for (let nowMs = 10; nowMs <= forMs; nowMs += 10) {
    if (pauseMs !== undefined && nowMs > pauseMs[0] && nowMs < pauseMs[1]) continue
    const [clock, pace] = [clockAt(nowMs), paceWith(inputs?.(nowMs))]
    if (nowMs >= beganMs + syncMs(beganMs)) {
      disk = afterSync(clock, pace, disk, sinceMs)
      if (isShared === true) disk = afterSync(clock, pace, disk, sinceMs)
      sinceMs = isQueued === true ? beganMs : nowMs
      beganMs = nowMs
    }
    if (nowMs % ROUND_MS === 0)
      disk = afterDiskRound(clock, pace, disk, { sinceMs, mayLeave, isWithdrawn: false })
  }
  return gradeOfDisk(clockAt(forMs), disk) === GRADE.good ? disk.status : `${disk.status}, on probation`
}

const hangs = (): number => Infinity
const stallsFirst =
  (laterMs: number): Run['syncMs'] =>
  (atMs) =>
    atMs < 4000 ? 1500 : laterMs

const CASES: readonly (readonly [string, Run, string])[] = [
  ['takes 990 ms', { syncMs: () => 990, forMs: 20_000 }, 'well'],
  ['takes 990 ms, while the next write waits', { syncMs: () => 990, forMs: 20_000, isQueued: true }, 'well'],
  ['takes 1 s', { syncMs: () => 1000, forMs: 2200 }, 'slow, on probation'],
  [
    'takes 1 s, for two writes at once',
    { syncMs: () => 1000, forMs: 9600, isShared: true },
    'slow, on probation',
  ],
  [
    'takes 2 s, with monclave_silence = 3',
    { syncMs: () => 2000, forMs: 9000, inputs: () => ({ silenceMs: 3000 }) },
    'well',
  ],
  ['has hung for 1.2 s', { syncMs: hangs, forMs: 1200 }, 'suspect'],
  ['has hung for 1.4 s', { syncMs: hangs, forMs: 1400 }, 'slow, on probation'],
  [
    'takes 1.2 s once in five seconds',
    { syncMs: (atMs) => (atMs % 5000 === 0 ? 1200 : 10), forMs: 16_400 },
    'suspect',
  ],
  ['is fast, in a process that has paused', { syncMs: () => 10, forMs: 5000, pauseMs: [1000, 5000] }, 'well'],
  [
    'has hung for 9 s during overload',
    { syncMs: hangs, forMs: 9000, inputs: () => ({ isOverloaded: true }) },
    'well',
  ],
  ['has hung for 4 s without a pre-vote', { syncMs: hangs, forMs: 4000, mayLeave: false }, 'slow'],
  ['has stalled, and now takes 900 ms', { syncMs: stallsFirst(900), forMs: 8000 }, 'well'],
  [
    'has stalled, and still does during overload',
    { syncMs: stallsFirst(1500), forMs: 20_000, inputs: (atMs) => ({ isOverloaded: atMs > 4000 }) },
    'slow, on probation',
  ],
]

describe('a disk', () => {
  for (const [what, run, expected] of CASES)
    it(`that ${what} is ${expected}`, () => {
      assert.equal(diskAfter(run), expected)
    })
})
