import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

describe('osd pool force-remove-snap', () => {
  it('queues the snapshots of a range for trimming, unless it is a dry run', () => {
    const harness = freshOsdmap({ release: RELEASE.tentacle })
    harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1 })
    const remove = (fields: object): string =>
      harness.command({ prefix: 'osd pool force-remove-snap', pool: 'p', ...fields }).text
    assert.equal(remove({}), 'pool p invalid snaps mode')
    for (const snap of ['a', 'b', 'c']) harness.command({ prefix: 'osd pool mksnap', pool: 'p', snap })
    const range = 'force removing snap ids in the range of [1,3) from pool 1. removed snapids: 1,2'
    assert.equal(remove({ dry_run: true }), `Dry run: ${range}`)
    assert.equal(harness.state.map.removedSnapsQueue.size, 0)
    assert.equal(remove({}), range)
    assert.deepEqual(harness.state.map.removedSnapsQueue.get(1n), [[1n, 2n]])
    assert.match(remove({ lower_snapid_bound: 5, upper_snapid_bound: 4 }), /lower bound/)
  })
})
