import assert from 'node:assert/strict'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

describe('osd tier add-cache', () => {
  it('treats a negative size as the largest size, as Ceph does', () => {
    const harness = freshOsdmap()
    for (const pool of ['base', 'cache']) harness.command({ prefix: 'osd pool create', pool, pg_num: 8 })
    const { code } = harness.command({
      prefix: 'osd tier add-cache',
      pool: 'base',
      tierpool: 'cache',
      size: -1,
    })
    assert.equal(code, 0)
    assert.equal(harness.state.map.pools.get(2n)?.targetMaxBytes, 2n ** 64n - 1n)
  })
})
