/** Readers of a disk that does not respond, beside writes: all share the threads of libuv's pool, and koffi's limit of calls. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { KoffiFunc } from 'koffi'
import { combinedKey } from '#ceph/store/key.ts'
import type { StoreError } from '#ceph/store/store-error.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { loadLibrary } from '#io/os/ffi.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import type { RocksdbLibrary } from '#io/rocksdb/rocksdb-library.ts'
import { right } from '#tools/harness/store/right.ts'
import { withAsync } from './with-async.ts'

const READS_MAX = 2
const READERS = 1000
const KOFFI_CALLS_MAX = 256
const INT_BYTES = 4

type Result = E.Either<StoreError, void>

/** Calls that occupy a thread each until `release`. */
const blockedCalls = () => {
  const libc = loadLibrary(null)
  const pipe = libc.func('pipe', 'int', ['void *']) as (ends: Buffer) => number
  const write = libc.func('write', 'long', ['int', 'void *', 'size_t']) as (
    fd: number,
    bytes: Buffer,
    count: number,
  ) => number
  const close = libc.func('close', 'int', ['int']) as (fd: number) => number
  const read = libc.func('read', 'long', ['int', 'void *', 'size_t']) as KoffiFunc<
    (fd: number, bytes: Buffer, count: number) => number
  >
  const ends = Buffer.alloc(2 * INT_BYTES)
  assert.equal(pipe(ends), 0)
  const [from, to] = [ends.readInt32LE(0), ends.readInt32LE(INT_BYTES)]
  // Outlives the calls that write to it.
  const byte = Buffer.alloc(1)
  let running = 0
  let ended = (): void => undefined
  return {
    call: (done: () => void = () => undefined): void => {
      read.async(from, byte, byte.length, () => {
        running -= 1
        done()
        if (running === 0) ended()
      })
      running += 1
    },
    /** Ends `count` calls, running or later ones. */
    release: (count: number): void => {
      assert.equal(write(to, Buffer.alloc(count), count), count)
    },
    close: async (): Promise<void> => {
      if (running > 0) await new Promise<void>((resolve) => (ended = resolve))
      for (const end of [from, to]) assert.equal(close(end), 0)
    },
  }
}

describe('a store with many readers', () => {
  const directory = mkdtempSync(join(tmpdir(), 'many-readers-'))
  const counts = { running: 0, most: 0, all: 0 }
  const compactions = { running: 0, all: 0, atClose: 0 }
  let blocked: ReturnType<typeof blockedCalls>
  let kv: Kv

  /** `library`, except that the disk does not complete reads before they are released, and that some calls are counted. */
  const withSlowReads = (library: RocksdbLibrary): RocksdbLibrary => {
    const { getPinned, compactRange, close } = library
    const readLater: typeof getPinned.async = (_db, _options, _key, _bytes, _error, done) => {
      counts.all += 1
      counts.running += 1
      counts.most = Math.max(counts.most, counts.running)
      blocked.call(() => {
        counts.running -= 1
        done(null, null)
      })
    }
    const compactLater: typeof compactRange.async = (db, how, from, fromBytes, until, untilBytes, done) => {
      compactions.running += 1
      compactions.all += 1
      compactRange.async(db, how, from, fromBytes, until, untilBytes, (failure, result) => {
        compactions.running -= 1
        done(failure, result)
      })
    }
    const closeLater: typeof close.async = (db, done) => {
      compactions.atClose = compactions.running
      close.async(db, done)
    }
    return {
      ...library,
      getPinned: withAsync(getPinned, readLater),
      compactRange: withAsync(compactRange, compactLater),
      close: withAsync(close, closeLater),
    }
  }

  beforeEach(async () => {
    const library = await rocksdbLibrary()
    assert.ok(E.isRight(library))
    blocked = blockedCalls()
    Object.assign(counts, { running: 0, most: 0, all: 0 })
    Object.assign(compactions, { running: 0, all: 0, atClose: 0 })
    kv = await right(openRocksKv(withSlowReads(library.right), join(directory, 'store.db'), { create: true }))
  })

  afterEach(async () => {
    blocked.release(READERS)
    await kv.close()
    await blocked.close()
  })

  after(() => {
    rmSync(directory, { recursive: true })
  })

  const load = (key: string, isUrgent = false): Promise<Result> =>
    kv.load({ _tag: 'StoreMiss', key: combinedKey('p', key), of: 'value' }, 0, isUrgent)()
  const write = (): Promise<void> =>
    right(kv.commit(transactionOf([put('p', 'k', Buffer.from('v'))]), { sync: true }))

  it('writes and compacts while all of them wait, and then serves each', async () => {
    const loads = Array.from({ length: READERS }, (_, n) => load(String(n)))
    await Promise.all([right(kv.compact), write()])
    await write()
    assert.deepEqual(counts, { running: READS_MAX, most: READS_MAX, all: READS_MAX })
    blocked.release(READERS)
    assert.ok((await Promise.all(loads)).every(E.isRight))
    assert.deepEqual(counts, { running: 0, most: READS_MAX, all: READERS })
  })

  it('serves a read for a commit next, even if a client at the end of the queue waits for the same key', async () => {
    const loads = Array.from({ length: READERS - 1 }, (_, n) => load(String(n)))
    let served = 0
    for (const one of loads) void one.then(() => served++)
    const range = { _tag: 'StoreMiss', key: combinedKey('p', ''), of: 'range' } as const
    const urgent = Promise.all([load(String(READERS - 2), true), kv.load(range, 0, true)()]).then(
      (results) => {
        assert.ok(results.every(E.isRight))
        return served
      },
    )
    blocked.release(READERS)
    assert.ok((await urgent) < READERS / 2)
    await Promise.all(loads)
  })

  it('reads a key once for all readers that wait for it', async () => {
    const loads = Array.from({ length: READERS }, () => load('same'))
    blocked.release(1)
    assert.ok((await Promise.all(loads)).every(E.isRight))
    assert.equal(counts.all, 1)
  })

  it('closes when the running calls have returned, without starting the queued ones', async () => {
    await write()
    const loads = Array.from({ length: READERS }, (_, n) => load(String(n)))
    const compacted = kv.compact()
    const closed = right(kv.close).then(() => counts.running)
    blocked.release(READS_MAX)
    assert.equal(await closed, 0)
    assert.equal((await Promise.all(loads)).filter(E.isRight).length, READS_MAX)
    assert.equal(counts.all, READS_MAX)
    assert.deepEqual(await compacted, E.left({ _tag: 'StoreClosed', path: join(directory, 'store.db') }))
  })

  it('closes only after a compaction that began at the same moment has finished', async () => {
    await write()
    const compacted = kv.compact()
    await right(kv.close)
    await compacted
    assert.equal(compactions.atClose, 0)
  })

  it('is compacted once for all requests that arrive before the compaction begins', async () => {
    await Promise.all(Array.from({ length: READERS }, () => right(kv.compact)))
    await right(kv.compact)
    assert.equal(compactions.all, 2)
  })

  it('retries a call that koffi has refused', async () => {
    for (let n = 0; n < KOFFI_CALLS_MAX; n++) blocked.call()
    assert.throws(() => blocked.call(), /Too many asynchronous calls/)
    const written = write()
    blocked.release(KOFFI_CALLS_MAX)
    await written
  })
})
