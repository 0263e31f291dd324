import assert from 'node:assert/strict'
import { afterDiskRound, afterSync, FAST_DISK } from '#consensus/detector/disk.ts'
import type { PaceInputs } from '#consensus/detector/pace.ts'
import { recentStalls } from '#consensus/detector/stall.ts'
import { ROUND_MS } from '#consensus/detector/tuning.ts'
import { clockAt, paceWith } from './inputs.ts'

interface Run {
  /** The duration of the fsync that begins at `atMs`. */
  readonly syncMs: (atMs: number) => number
  readonly forMs: number
  readonly inputs?: Partial<PaceInputs>
  readonly otherStallMs?: number
  /** Whether each write is issued when the previous fsync begins, and whether a second write shares its fsync. */
  readonly isQueued?: boolean
  readonly isShared?: boolean
  /** The process stands still between these times. */
  readonly pauseMs?: readonly [from: number, to: number]
}

/** How often a disk that does one fsync after another has hung, and its longest recent stall. */
const diskAfter = ({
  syncMs,
  forMs,
  inputs,
  otherStallMs = 0,
  isQueued,
  isShared,
  pauseMs,
}: Run): readonly number[] => {
  let disk = FAST_DISK
  let [sinceMs, beganMs, hangCount] = [0, 0, 0]
  for (let nowMs = 10; nowMs <= forMs; nowMs += 10) {
    if (pauseMs !== undefined && nowMs > pauseMs[0] && nowMs < pauseMs[1]) continue
    const [clock, pace] = [clockAt(nowMs), paceWith(inputs)]
    if (nowMs >= beganMs + syncMs(beganMs)) {
      disk = afterSync(clock, pace, disk, sinceMs)
      if (isShared === true) disk = afterSync(clock, pace, disk, sinceMs)
      sinceMs = isQueued === true ? beganMs : nowMs
      beganMs = nowMs
    }
    if (nowMs % ROUND_MS !== 0) continue
    const { hangs } = disk
    disk = afterDiskRound(clock, pace, disk, { sinceMs, otherStallMs })
    if (disk.hangs && !hangs) hangCount++
  }
  return [hangCount, recentStalls(clockAt(forMs), disk.stalls).longestMs]
}

const never = (): number => Infinity
const stallsFirst =
  (laterMs: number): Run['syncMs'] =>
  (atMs) =>
    atMs === 0 ? 1500 : laterMs

const CASES: readonly (readonly [string, Run, hangCount: number, stallMs: number])[] = [
  ['takes 990 ms', { syncMs: () => 990, forMs: 20_000 }, 0, 0],
  ['takes 990 ms, while the next write waits', { syncMs: () => 990, forMs: 20_000, isQueued: true }, 0, 0],
  ['takes 1.5 s', { syncMs: () => 1500, forMs: 20_000 }, 1, 1500],
  ['takes 1.5 s, for two writes at once', { syncMs: () => 1500, forMs: 20_000, isShared: true }, 1, 1500],
  ['takes 1.5 s, after a pause of 1 s', { syncMs: () => 1500, forMs: 9000, otherStallMs: 1000 }, 0, 1500],
  [
    'takes 2 s, with monclave_silence = 3',
    { syncMs: () => 2000, forMs: 9000, inputs: { silenceMs: 3000 } },
    0,
    0,
  ],
  ['takes 1.5 s, and then 2.9 s', { syncMs: stallsFirst(2900), forMs: 20_000 }, 1, 2900],
  ['takes 1.5 s, and then 3.5 s', { syncMs: stallsFirst(3500), forMs: 20_000 }, 2, 3500],
  ['takes 11 s', { syncMs: () => 11_000, forMs: 33_000 }, 3, 11_000],
  ['has not answered for 0.8 s', { syncMs: never, forMs: 800 }, 0, 0],
  ['has not answered for 1 s', { syncMs: never, forMs: 1000 }, 1, 0],
  [
    'has not answered for 9 s during overload',
    { syncMs: never, forMs: 9000, inputs: { isOverloaded: true } },
    0,
    0,
  ],
  ['is fast, in a process that has paused', { syncMs: () => 10, forMs: 5000, pauseMs: [1000, 5000] }, 0, 0],
]

describe('a disk', () => {
  for (const [what, run, hangCount, stallMs] of CASES)
    it(`that ${what} hangs ${hangCount} times, and its longest stall is ${stallMs} ms`, () => {
      assert.deepEqual(diskAfter(run), [hangCount, stallMs])
    })
})
