/** A range of many small entries on disk. Each call in libuv's pool takes a turn of the event loop, however busy that is. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { combinedKey } from '#ceph/store/key.ts'
import { erase, put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import { right } from '#tools/harness/store/right.ts'
import { withAsync } from './with-async.ts'

const KEYS = Array.from({ length: 20_000 }, (_, n) => String(n).padStart(6, '0'))
const VALUE = Buffer.alloc(50)
/** A block of RocksDB has 4096 bytes, and an entry takes some more than its value. */
const BLOCKS_MIN = (KEYS.length * VALUE.length) / 4096

describe('a cold range of small entries', () => {
  const directory = mkdtempSync(join(tmpdir(), 'small-entries-'))
  let calls = 0
  let kv: Kv

  const open = async (): Promise<Kv> => {
    const library = await rocksdbLibrary()
    assert.ok(E.isRight(library))
    const { iteratorNext: next } = library.right
    const iteratorNext = withAsync(next, (iterator, done) => {
      calls++
      next.async(iterator, done)
    })
    return right(
      openRocksKv({ ...library.right, iteratorNext }, join(directory, 'store.db'), { create: true }),
    )
  }

  before(async () => {
    const writer = await open()
    await right(writer.commit(transactionOf(KEYS.map((key) => put('p', key, VALUE))), { sync: true }))
    await right(writer.compact)
    await right(writer.close)
  })

  beforeEach(async () => {
    kv = await open()
    kv.setBlockingReads(false)
    calls = 0
  })

  afterEach(() => right(kv.close))

  after(() => {
    rmSync(directory, { recursive: true })
  })

  const assertOneCallForEachBlock = (): void =>
    assert.ok(calls >= BLOCKS_MIN && calls <= 2 * BLOCKS_MIN, `${calls} calls`)

  it('is loaded with one call in the pool for each block', async () => {
    await right(kv.load({ _tag: 'StoreMiss', key: combinedKey('p', ''), of: 'range' }, 8 << 20))
    assertOneCallForEachBlock()
    assert.equal([...StoreView.over(kv.disk).range('p')].length, KEYS.length)
  })

  it('yields to an urgent load, even when such ranges occupy all read slots', async () => {
    const ranges = ['', '010000'].map((from) =>
      right(kv.load({ _tag: 'StoreMiss', key: combinedKey('p', from), of: 'range' }, 8 << 20)),
    )
    await right(kv.load({ _tag: 'StoreMiss', key: combinedKey('p', '019999'), of: 'value' }, 0, true))
    const before = calls
    await Promise.all(ranges)
    assert.ok(before < BLOCKS_MIN / 2, `${before} calls before it`)
  })

  it('is listed in the same way, with newer writes among its entries', async () => {
    const changed = KEYS.filter((_, n) => n % 100 === 0)
    const ops = changed.flatMap((key) => [erase('p', key), put('p', `${key}+`, VALUE)])
    await right(kv.commit(transactionOf(ops), { sync: true }))
    await right(kv.load({ _tag: 'StoreMiss', key: 'p', of: 'names' }, 0))
    assertOneCallForEachBlock()
    assert.deepEqual(
      [...StoreView.over(kv.disk).keys('p')],
      KEYS.map((key, n) => (n % 100 === 0 ? `${key}+` : key)),
    )
  })
})
