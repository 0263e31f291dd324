import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { catchMiss } from '#ceph/store/read-error.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import { right } from '#tools/harness/store/right.ts'
import { until } from '../net/loopback.ts'

describe('a store that drops its caches', () => {
  it('has a value neither in its memtable nor in its block cache, and caches it again', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'drop-caches-'))
    const library = await rocksdbLibrary()
    assert.ok(library._tag === 'Right')
    const kv = await right(openRocksKv(library.right, directory, { create: true }))
    try {
      const [view, value] = [StoreView.over(kv.disk), Buffer.alloc(12 << 20, 7)]
      const miss = () => catchMiss(() => view.get('p', 'k'))
      kv.setBlockingReads(false)
      await right(kv.commit(transactionOf([put('p', 'k', value)]), { sync: true }))
      for (const place of ['memtable', 'block cache']) {
        assert.ok(view.get('p', 'k')?.equals(value))
        await right(kv.dropCaches)
        await until(() => miss() !== undefined, `the value to leave the ${place}`)
        await right(kv.load(miss()!, 0))
      }
    } finally {
      await right(kv.close)
      rmSync(directory, { recursive: true })
    }
  })
})
