import assert from 'node:assert/strict'
import { RecordedDisk } from '../../../src/replay/recorded-disk.ts'
import { SPLIT_KEYS } from '../../../src/service/health/split.ts'
import { KV_PREFIX } from '../../../src/service/kv/state.ts'
import { ReadError } from '../../../src/store/read-error.ts'
import { StoreView } from '../../../src/store/view.ts'

describe('a range that a recording lacks', () => {
  it('is empty if earlier versions never read it, and otherwise a miss', () => {
    const store = StoreView.over(new RecordedDisk())
    assert.deepEqual([...store.range(KV_PREFIX, SPLIT_KEYS, 'z')], [])
    assert.throws(() => [...store.range(KV_PREFIX, 'other', 'z')], ReadError)
  })
})
