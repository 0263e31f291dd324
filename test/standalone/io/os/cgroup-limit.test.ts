import assert from 'node:assert/strict'
import { cgroupLimitBytes } from '#io/os/cgroup-limit.ts'

const limitWith = (files: Readonly<Record<string, string>>): number =>
  cgroupLimitBytes((path) =>
    path === '/proc/self/cgroup'
      ? '5:cpu:/\n4:memory:/mon\n0::/\n'
      : files[path.replace('/sys/fs/cgroup/memory/', '')],
  )

describe('the memory limit of a cgroup of version 1', () => {
  it('is the hard limit, not the soft one', () => {
    const files = { 'mon/memory.limit_in_bytes': '2000\n', 'mon/memory.soft_limit_in_bytes': '1000\n' }
    assert.equal(limitWith({ ...files, 'memory.limit_in_bytes': '3000\n' }), 2000)
  })

  it('is read at the root in a container, and is 0 without a file', () => {
    assert.deepEqual([limitWith({ 'memory.limit_in_bytes': '3000\n' }), limitWith({})], [3000, 0])
  })
})
