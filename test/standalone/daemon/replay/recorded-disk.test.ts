import assert from 'node:assert/strict'
import { ReadError } from '#ceph/store/read-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import { RecordedDisk } from '#daemon/replay/recorded-disk.ts'
import { SPLIT_KEYS } from '#service/health/split.ts'
import { KV_PREFIX } from '#service/kv/state.ts'

describe('a range that a recording lacks', () => {
  it('is empty if earlier versions never read it, and otherwise a miss', () => {
    const store = StoreView.over(new RecordedDisk())
    assert.deepEqual([...store.range(KV_PREFIX, SPLIT_KEYS, 'z')], [])
    assert.throws(() => [...store.range(KV_PREFIX, 'other', 'z')], ReadError)
  })
})
