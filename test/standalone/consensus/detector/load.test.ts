import assert from 'node:assert/strict'
import { afterLateness, isStarved, type Load, NO_LOAD } from '#consensus/detector/load.ts'
import { IDLE_ROUND_MS, ROUND_MS } from '#consensus/detector/tuning.ts'

const afterRounds = (first: Load, count: number, lengthMs: number, lateMs: number): Load =>
  Array.from({ length: count }).reduce<Load>((last) => afterLateness(last, lengthMs, lateMs), first)

describe('starvation', () => {
  for (const [count, lateMs, expected] of [
    [5, 700, false],
    [6, 700, true],
    [3, 60_000, false],
    [4, 60_000, true],
    [1000, ROUND_MS, false],
    [1, -Infinity, false],
  ] as const)
    it(`${expected ? 'begins' : 'does not begin'} after ${count} rounds that are ${lateMs} ms late`, () =>
      assert.equal(isStarved(afterRounds(NO_LOAD, count, ROUND_MS, lateMs)), expected))

  it('returns after one very late round, but only within 20 s of its end', () => {
    const starved = afterRounds(NO_LOAD, 6, ROUND_MS, 700)
    const returnsAfter = (seconds: number): boolean =>
      isStarved(afterLateness(afterRounds(starved, seconds, 1000, 0), ROUND_MS, 400))
    assert.deepEqual([returnsAfter(79), returnsAfter(80)], [true, false])
  })

  it('ends a minute after the last late round', () => {
    const ending = afterRounds(afterRounds(NO_LOAD, 6, ROUND_MS, 700), 19, IDLE_ROUND_MS, 0)
    assert.ok(isStarved(ending))
    assert.ok(!isStarved(afterLateness(ending, IDLE_ROUND_MS, ROUND_MS - 1)))
    assert.ok(isStarved(afterRounds(afterLateness(ending, IDLE_ROUND_MS, ROUND_MS), 19, IDLE_ROUND_MS, 0)))
  })
})
