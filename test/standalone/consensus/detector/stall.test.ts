import assert from 'node:assert/strict'
import {
  afterStall,
  longestBeforeMs,
  recentStalls,
  type Stalls,
  timeoutMs,
} from '#consensus/detector/stall.ts'
import { clockAt, paceWith } from './inputs.ts'

/** Stalls of these lengths, which end every 100 s, beginning at 0. */
const stallsOf = (lengthsMs: readonly number[]): Stalls =>
  lengthsMs.reduce<Stalls>((stalls, ms, at) => afterStall(clockAt(at * 100_000), stalls, ms), [])

describe('the timeout', () => {
  for (const [lengthsMs, atMs, expectedMs, isRepeated] of [
    [[], 0, 1000, false],
    [[1500], 299_999, 3000, false],
    [[1500], 300_000, 1000, false],
    [[4900], 0, 9800, false],
    [[5000], 0, 1000, false],
    [[65_000], 0, 1000, false],
    [[7000, 7000], 100_000, 1000, true],
    [[65_000, 2000], 100_000, 4000, false],
    [[1200, 4000], 100_000, 8000, true],
    [[4000, 1200, 2000], 299_999, 8000, true],
    [[4000, 1200, 2000], 300_000, 4000, true],
    [[4000, 1200, 2000], 400_000, 4000, false],
  ] as const)
    it(`is ${expectedMs} ms at ${atMs} ms, after stalls of [${lengthsMs.join()}] ms every 100 s`, () => {
      const recent = recentStalls(clockAt(atMs), stallsOf(lengthsMs))
      assert.equal(timeoutMs(clockAt(atMs), paceWith(), 1000, [recent.longestMs]), expectedMs)
      assert.equal(recent.isRepeated, isRepeated)
    })

  it('does not shrink during a stall', () => {
    const longestMs = [1001, 1000].map((ms) => longestBeforeMs(clockAt(301_000), stallsOf([1500]), ms))
    assert.deepEqual(longestMs, [1500, 0])
  })

  it('needs few stalls to be kept, however many are recent', () => {
    let stalls: Stalls = []
    for (let at = 0; at < 1000; at++)
      stalls = afterStall({ ...clockAt(at * 5000), recentMs: Infinity }, stalls, 1000 + ((at * 37) % 500))
    assert.ok(stalls.length <= 8, JSON.stringify(stalls))
  })
})
