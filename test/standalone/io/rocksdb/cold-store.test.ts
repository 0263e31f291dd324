/** A store that does not fit into RocksDB's cache, or that is damaged, read as a running monitor reads it. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { combinedKey } from '#ceph/store/key.ts'
import { catchMiss, ReadError } from '#ceph/store/read-error.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { EventQueue } from '#daemon/event-queue.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { REPLY_BYTES_MAX } from '#service/kv/keys.ts'
import { right } from '#tools/harness/store/right.ts'

const KEYS = 400
const VALUE_BYTES = 10_000
const AHEAD_BYTES = 1 << 20

const keyOf = (n: number): string => String(n).padStart(6, '0')

const fill = async (kv: Kv, count: number, valueBytes: number): Promise<void> => {
  const puts = Array.from({ length: count }, (_, n) => put('p', keyOf(n), Buffer.alloc(valueBytes, n)))
  while (puts.length > 0) await right(kv.commit(transactionOf(puts.splice(0, 50)), { sync: false }))
}

describe('a store on disk', () => {
  const directory = mkdtempSync(join(tmpdir(), 'cold-store-'))
  const path = join(directory, 'store.db')
  let kv: Kv
  let view: StoreView

  before(async () => {
    const writer = await right(openKv(path, { create: true }))
    await fill(writer, KEYS, VALUE_BYTES)
    await right(writer.compact)
    await right(writer.close)
  })

  beforeEach(async () => {
    kv = await right(openKv(path, { create: false }))
    view = StoreView.over(kv.disk)
    kv.setBlockingReads(false)
  })

  afterEach(async () => {
    await kv.close()
  })

  after(() => {
    rmSync(directory, { recursive: true })
  })

  /** The result of `read`, and how many loads it needed. */
  const loading = async <A>(read: () => A): Promise<{ readonly value: A; readonly loads: number }> => {
    for (let loads = 0; ; loads++) {
      const found: { readonly value: A }[] = []
      const miss = catchMiss(() => found.push({ value: read() }))
      if (miss === undefined) return { ...expectDefined(found[0], 'what was read'), loads }
      await right(kv.load(miss, AHEAD_BYTES))
    }
  }

  /** Reads up to `count` entries of the range. */
  const firstKeys = (count: number): number => {
    let read = 0
    for (const [,] of view.range('p')) if (++read === count) break
    return read
  }

  it('returns a value after one load, which serves all later reads', async () => {
    const get = (): Buffer | undefined => view.get('p', keyOf(7))
    assert.deepEqual(await loading(get), { value: Buffer.alloc(VALUE_BYTES, 7), loads: 1 })
    assert.deepEqual(await loading(get), { value: Buffer.alloc(VALUE_BYTES, 7), loads: 0 })
    assert.deepEqual((await loading(() => view.has('p', 'absent'))).value, false)
  })

  it('counts which reads had to wait for the disk', async () => {
    for (let i = 0; i < 3; i++) await loading(() => view.get('p', keyOf(7)))
    assert.deepEqual(kv.readCounts, { memory: 3, disk: 1 })
  })

  it('reads a range ahead, so that it needs few loads in proportion to its size', async () => {
    const { value, loads } = await loading(() => [...view.range('p')].map(([key]) => key))
    assert.deepEqual(
      value,
      Array.from({ length: KEYS }, (_, n) => keyOf(n)),
    )
    assert.ok(loads <= 2 + (KEYS * VALUE_BYTES) / AHEAD_BYTES, `${loads} loads`)
  })

  it('returns all keys of a prefix after one load, including those written later', async () => {
    const keys = (): readonly string[] => [...view.keys('p')]
    const all = Array.from({ length: KEYS }, (_, n) => keyOf(n))
    assert.deepEqual(await loading(keys), { value: all, loads: 1 })
    view = view.apply(transactionOf([put('p', 'x', Buffer.alloc(1))]))
    assert.deepEqual(await loading(keys), { value: [...all, 'x'], loads: 0 })
  })

  it('continues to load a range where the loaded part ends, once for concurrent loads', async () => {
    const miss = { _tag: 'StoreMiss', key: combinedKey('p', ''), of: 'range' } as const
    await right(kv.load(miss, AHEAD_BYTES))
    const piece = await loading(() => firstKeys(100))
    assert.deepEqual(piece, { value: 100, loads: 0 })
    await Promise.all([right(kv.load(miss, AHEAD_BYTES)), right(kv.load(miss, AHEAD_BYTES))])
    assert.deepEqual(await loading(() => firstKeys(200)), { value: 200, loads: 0 })
    assert.equal((await loading(() => firstKeys(300))).loads, 1)
  })

  it('ends the load of a range where a loaded part begins', async () => {
    const loadFrom = (n: number, bytes: number): Promise<void> =>
      right(kv.load({ _tag: 'StoreMiss', key: combinedKey('p', keyOf(n)), of: 'range' }, bytes))
    const isLoaded = (from: number, until: number): boolean =>
      catchMiss(() => void [...view.range('p', keyOf(from), keyOf(until))]) === undefined
    await loadFrom(20, 10 * VALUE_BYTES)
    await loadFrom(10, AHEAD_BYTES)
    assert.deepEqual([isLoaded(10, 30), isLoaded(10, 32)], [true, false])
  })

  it('waits for the disk when it is told to', () => {
    kv.setBlockingReads(true)
    assert.equal([...view.range('p')].length, KEYS)
  })

  it('reports a damaged table, and still reads and writes other keys', async () => {
    await right(kv.close)
    for (const name of readdirSync(path).filter((file) => file.endsWith('.sst'))) {
      const table = readFileSync(join(path, name))
      table.fill(0, table.indexOf(Buffer.alloc(VALUE_BYTES, 7)), table.indexOf(Buffer.alloc(VALUE_BYTES, 9)))
      writeFileSync(join(path, name), table)
    }
    kv = await right(openKv(path, { create: false }))
    view = StoreView.over(kv.disk)
    kv.setBlockingReads(false)
    const loaded = await kv.load({ _tag: 'StoreMiss', key: `p\0${keyOf(8)}`, of: 'value' }, 0)()
    assert.ok(E.isLeft(loaded))
    assert.match(describeStoreError(loaded.left), /^the store at '.*' failed: Corruption/)
    kv.setBlockingReads(true)
    assert.throws(() => view.get('p', keyOf(8)), ReadError)
    assert.throws(() => [...view.range('p')], ReadError)
    assert.deepEqual(view.get('p', keyOf(20)), Buffer.alloc(VALUE_BYTES, 20))
    await right(kv.commit(transactionOf([put('q', 'k', Buffer.from('v'))]), { sync: true }))
    assert.equal(view.get('q', 'k')?.toString(), 'v')
  })
})

describe('a store of several tables', () => {
  const TABLES_KEYS = 1300
  const TABLES_VALUE_BYTES = 60_000
  const PIECE_BYTES = 1_000_000
  const directory = mkdtempSync(join(tmpdir(), 'many-tables-'))
  const path = join(directory, 'store.db')

  before(async () => {
    const kv = await right(openKv(path, { create: true }))
    await fill(kv, TABLES_KEYS, TABLES_VALUE_BYTES)
    await right(kv.commit(transactionOf([put('q', 'small', Buffer.from('v'))]), { sync: false }))
    await right(kv.compact)
    await right(kv.close)
    assert.ok(readdirSync(path).filter((name) => name.endsWith('.sst')).length > 1)
  })

  after(() => {
    rmSync(directory, { recursive: true })
  })

  // RocksDB's iterators that read only from memory stop at the end of a table and report success.
  it('is copied completely, in chunks that are loaded on demand', async () => {
    const kv = await right(openKv(path, { create: false }))
    kv.setBlockingReads(false)
    const view = StoreView.over(kv.disk)
    const copied: string[] = []
    for (let isEnd = false; !isEnd;) {
      const piece: string[] = []
      const miss = catchMiss(() => {
        const last = copied.at(-1)
        for (const [prefix, key] of view.after(last === undefined ? undefined : ['p', last])) {
          if (prefix !== 'p') break
          piece.push(key)
          if (piece.length * TABLES_VALUE_BYTES > PIECE_BYTES) return
        }
        isEnd = true
      })
      if (miss === undefined) copied.push(...piece)
      else await right(kv.load(miss, PIECE_BYTES))
    }
    const all = Array.from({ length: TABLES_KEYS }, (_, n) => keyOf(n))
    assert.deepEqual(copied, all)
    await right(kv.load({ _tag: 'StoreMiss', key: 'p', of: 'names' }, 0))
    assert.deepEqual([...view.keys('p')], all)
    await right(kv.close)
  })

  it('is read up to the limit of a reply without waiting for the disk', async () => {
    const kv = await right(openKv(path, { create: false }))
    const view = StoreView.over(kv.disk)
    const readToLimit = (): number => {
      let bytes = 0
      for (const [key, value] of view.range('p'))
        if ((bytes += key.length + value.length) > REPLY_BYTES_MAX) break
      return bytes
    }
    let hasWaited = false
    const bytes = await new Promise<number>((resolve, reject) => {
      const queue = new EventQueue({
        advance: () => true,
        clockMs: () => 0,
        defer: setImmediate,
        handle: ({ _tag }) => {
          if (_tag === 'Started') hasWaited = false
          else resolve(readToLimit())
        },
        onInternalError: reject,
        setBlockingReads: (wait) => {
          hasWaited ||= wait
          kv.setBlockingReads(wait)
        },
        load: (miss, aheadBytes, done) =>
          void kv
            .load(miss, aheadBytes)()
            .then((loaded) => done(E.isRight(loaded))),
      })
      queue.add({ _tag: 'Started' })
      queue.add({ _tag: 'KeepaliveReceived', connection: 1 })
    })
    assert.ok(bytes > REPLY_BYTES_MAX)
    assert.equal(hasWaited, false)
    await right(kv.close)
  })

  it('keeps a small value in memory, however much is read after it', async () => {
    const kv = await right(openKv(path, { create: false }))
    const view = StoreView.over(kv.disk)
    const read = (): readonly string[] => ['small', 'absent'].map((key) => String(view.get('q', key)))
    assert.deepEqual(read(), ['v', 'undefined'])
    kv.setBlockingReads(false)
    // The last keys are stored beside the small value, so they are not read.
    for (let n = 0; n < TABLES_KEYS - 100; n++) {
      await right(kv.load({ _tag: 'StoreMiss', key: combinedKey('p', keyOf(n)), of: 'value' }, 0))
      assert.ok(view.get('p', keyOf(n)))
    }
    assert.deepEqual(read(), ['v', 'undefined'])
    await right(kv.close)
  })
})
