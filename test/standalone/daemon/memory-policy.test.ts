import assert from 'node:assert/strict'
import { type MemoryAction, MemoryPolicy, type MemorySample } from '#daemon/memory-policy.ts'

const SAMPLE: MemorySample = {
  bytes: 100,
  optionBytes: Infinity,
  cgroupBytes: Infinity,
  heapBytes: 10,
  heapLimitBytes: 1000,
}

describe('the memory policy', () => {
  let policy: MemoryPolicy
  beforeEach(() => (policy = new MemoryPolicy()))

  const count = (action: MemoryAction, checks: number, changes: Partial<MemorySample>): number =>
    Array.from({ length: checks }, () => policy.check({ ...SAMPLE, ...changes })).filter((all) =>
      all.includes(action),
    ).length

  it('only trims the allocator, once a minute, while no limit is near', () => {
    assert.equal(count('Trim', 600, {}), 10)
    assert.equal(count('Collect', 1000, { bytes: 790, cgroupBytes: 1000 }), 0)
    assert.equal(count('DropCaches', 1000, { bytes: 1 << 30 }), 0)
  })

  it('reports no shortage if releasing memory helps', () => {
    assert.equal(count('DropCaches', 2, { optionBytes: 90 }), 1)
    assert.equal(count('Exit', 100, { optionBytes: 90, bytes: 70 }), 0)
    assert.equal(policy.shortage, undefined)
  })

  it('reports a shortage from 80 % of the lower limit until usage falls to 70 %, and releases memory once a minute meanwhile', () => {
    const limits = { optionBytes: 200, cgroupBytes: 100 }
    assert.equal(count('DropCaches', 600, { ...limits, bytes: 80 }), 10)
    assert.deepEqual(policy.shortage, { bytes: 80, limitBytes: 100, limit: 'cgroup' })
    count('Exit', 100, { ...limits, bytes: 71 })
    assert.equal(policy.shortage.bytes, 71)
    count('Exit', 1, { ...limits, bytes: 69 })
    assert.equal(policy.shortage, undefined)
  })

  it('reports a shortage from 80 % of the limit of the heap, although the cgroup has room', () => {
    count('Exit', 100, { cgroupBytes: 1000, heapBytes: 39, heapLimitBytes: 50 })
    const below = policy.shortage
    assert.equal(count('Exit', 100, { cgroupBytes: 1000, heapBytes: 40, heapLimitBytes: 50 }), 0)
    assert.deepEqual([below, policy.shortage], [undefined, { bytes: 40, limitBytes: 50, limit: 'heap' }])
  })

  it('exits above monclave_memory_limit only when throttling has not helped either', () => {
    assert.equal(count('Exit', 12, { optionBytes: 99 }), 0)
    assert.equal(policy.shortage?.limit, 'option')
    assert.equal(count('Exit', 1, { optionBytes: 99 }), 1)
  })

  it("leaves the cgroup's limit to the kernel", () => {
    assert.equal(count('Exit', 1000, { cgroupBytes: 50 }), 0)
  })
})
