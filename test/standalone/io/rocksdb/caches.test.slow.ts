/**
 * The view's contract on the real store while its caches are full and its loads are late: whether the data is cached, loaded, being loaded
 * or not on disk yet, a read returns the last write, or misses.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { catchMiss } from '#ceph/store/read-error.ts'
import { erase, eraseRange, type Op, put, type Transaction, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import type { RocksdbLibrary } from '#io/rocksdb/rocksdb-library.ts'
import { Random } from '#tools/harness/random.ts'
import { right } from '#tools/harness/store/right.ts'
import { withAsync } from './with-async.ts'

const SEEDS = 12
const STEPS = 400
/** More than the cache of small values holds. */
const FILLERS = 5000
/** Around the largest value that it takes. */
const SIZES = [0, 1, 256, 257, 5000]
const PREFIXES = ['a', 'b']
const KEYS = ['0', '1', '2', '3', '4', '5', '6', '7']

/** `library`, except that a call which a load has made ends only when it is taken from `held` and run. */
const holdingBack = (library: RocksdbLibrary, held: (() => void)[]): RocksdbLibrary => {
  const { getPinned, iteratorSeek, iteratorNext } = library
  const later =
    <A extends unknown[]>(done: (...result: A) => void) =>
    (...result: A): void =>
      void held.push(() => done(...result))
  return {
    ...library,
    getPinned: withAsync(getPinned, (db, options, key, bytes, error, done) =>
      getPinned.async(db, options, key, bytes, error, later(done)),
    ),
    iteratorSeek: withAsync(iteratorSeek, (iterator, key, bytes, done) =>
      iteratorSeek.async(iterator, key, bytes, later(done)),
    ),
    iteratorNext: withAsync(iteratorNext, (iterator, done) => iteratorNext.async(iterator, later(done))),
  }
}

const anyOp = (random: Random): Op => {
  const [prefix, key] = [random.pick(PREFIXES), random.pick(KEYS)]
  if (random.chance(0.65)) return put(prefix, key, Buffer.alloc(random.pick(SIZES), random.below(256)))
  return random.chance(0.8)
    ? erase(prefix, key)
    : eraseRange(prefix, key, `${random.pick(KEYS.filter((end) => end >= key))}~`)
}

const anyRead = (random: Random): ((view: StoreView) => unknown) => {
  const [prefix, key] = [random.pick(PREFIXES), random.pick(KEYS)]
  return random.pick<(view: StoreView) => unknown>([
    (view) => view.get(prefix, key),
    (view) => view.get(prefix, key),
    (view) => view.has(prefix, key),
    (view) => [...view.keys(prefix)],
    (view) => [...view.range(prefix, key)],
  ])
}

describe('a store with full caches and late loads', () => {
  const directory = mkdtempSync(join(tmpdir(), 'caches-'))

  after(() => rmSync(directory, { recursive: true }))

  const open = async (path: string, held: (() => void)[]): Promise<Kv> => {
    const library = await rocksdbLibrary()
    assert.ok(E.isRight(library))
    return right(openRocksKv(holdingBack(library.right, held), path, { create: true }))
  }

  it('returns the last write in every read that does not miss the cache', async () => {
    const counts = { shown: 0, missed: 0, overlapped: 0, overtaken: 0 }
    for (let seed = 1; seed <= SEEDS; seed++) {
      const random = new Random(seed)
      const held: (() => void)[] = []
      const kv = await open(join(directory, String(seed)), held)
      let view = StoreView.over(kv.disk)
      let model = StoreView.empty
      let loading = 0
      const unwritten: Transaction[] = []
      const order = (count: number): void => {
        const transaction = transactionOf(Array.from({ length: count }, () => anyOp(random)))
        model = model.apply(transaction)
        view = view.apply(transaction)
        unwritten.push(transaction)
      }
      const write = async (count: number): Promise<void> => {
        for (const transaction of unwritten.splice(0, count)) {
          const written = right(kv.commit(transaction, { sync: true }))
          // The keys of an erased range are read before the write.
          if (transaction.ops.some(({ type }) => type === 'eraseRange'))
            while ((await Promise.race([written, nextTurn('waits')])) === 'waits') held.shift()?.()
          await written
          view = view.withOldestFlushed()
        }
      }
      order(20)
      await write(1)
      await right(kv.compact)
      kv.setBlockingReads(false)
      for (let step = 0; step < STEPS; step++) {
        const read = anyRead(random)
        const miss = catchMiss(() =>
          assert.deepEqual(read(view), read(model), `seed ${seed}, step ${step}: ${read.toString()}`),
        )
        counts[miss === undefined ? 'shown' : 'missed']++
        if (miss !== undefined) {
          loading++
          void right(kv.load(miss, random.pick([1, 10_000]))).then(() => loading--)
        }
        if (random.chance(0.25)) order(2)
        if (unwritten.length > 0 && random.chance(0.35)) {
          if (loading > 0) counts.overlapped++
          if (unwritten.length > 1) counts.overtaken++
          await write(1)
        }
        if (random.chance(0.002)) for (let i = 0; i < FILLERS; i++) catchMiss(() => view.get('c', String(i)))
        for (const end of held.splice(0, random.below(3))) end()
        await nextTurn()
      }
      while (loading > 0) {
        for (const end of held.splice(0)) end()
        await nextTurn()
      }
      await right(kv.close)
    }
    assert.ok(
      Object.values(counts).every((count) => count > 50),
      JSON.stringify(counts),
    )
  })
})
