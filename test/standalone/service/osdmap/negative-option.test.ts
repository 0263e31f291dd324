import assert from 'node:assert/strict'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

describe('sizes among the options of a pool', () => {
  // As with ceph-mon 16.2.15.
  it('may be negative, which many scripts write for no limit', () => {
    const harness = freshOsdmap()
    harness.command({ prefix: 'osd pool create', pool: 'a', pg_num: 8 })
    for (const name of ['csum_max_block', 'compression_max_blob_size', 'target_size_bytes']) {
      const { code, text } = harness.command({ prefix: 'osd pool set', pool: 'a', var: name, val: '-1' })
      assert.deepEqual([code, text], [0, `set pool 1 ${name} to -1`])
      const got = harness.command({ prefix: 'osd pool get', pool: 'a', var: name })
      assert.equal(got.data.toString().trim(), `${name}: -1`)
    }
  })
})
