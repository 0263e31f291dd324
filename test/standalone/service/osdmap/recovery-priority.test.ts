import assert from 'node:assert/strict'
import { poolOptionKey } from '#ceph/map/osd-map/pool-option.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const KEY = poolOptionKey('recovery_priority') ?? -1

/** The priorities of pools after their monitor has begun to lead. */
const scaled = (priorities: readonly number[]): readonly number[] => {
  const harness = freshOsdmap({ options: testOptions({ debug_allow_any_pool_priority: 'true' }) })
  for (const [i, val] of priorities.entries()) {
    harness.command({ prefix: 'osd pool create', pool: `p${i}`, pg_num: 1 })
    const set = { prefix: 'osd pool set', pool: `p${i}`, var: 'recovery_priority', val: String(val) }
    assert.equal(harness.command(set).code, 0)
  }
  harness.lead()
  return [...harness.state.map.pools.values()].map(({ options }) => Number(options.get(KEY)?.value ?? 0))
}

describe('recovery priorities beyond 10', () => {
  it('are scaled into the range that OSDs expect', () => {
    assert.deepEqual(scaled([0, 5, 10, 50, 95, 100]), [0, 0, 1, 5, 9, 10])
    assert.deepEqual(scaled([0, -5, -10, -50, -95, -100]), [0, 0, -1, -5, -9, -10])
  })

  it('of one sign are scaled without changing those of the other sign', () => {
    assert.deepEqual(scaled([-4, -2, 0, 2, 18, 36]), [-4, -2, 0, 0, 5, 10])
  })
})
