/**
 * RocksDB as the store's cache sees it (src/io/rocksdb/rocks-kv.ts), on a simulated disk. Recently written data is in the memtable, and recently
 * read data in the block cache. Any other read takes time: in the background, or by blocking the process.
 */
import * as E from 'fp-ts/lib/Either.js'
import { textOf, wireBytes } from '#base/text.ts'
import { combinedKey, splitKey } from '#ceph/store/key.ts'
import { erase, type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreLimits } from '#io/rocksdb/limit.ts'
import type { BatchOp, Database } from '#io/rocksdb/rocks-db.ts'
import { StorePerfCounters } from '#io/rocksdb/store-measures.ts'
import type { Random } from '#tools/harness/random.ts'
import { entriesFrom } from '#tools/harness/store/memory-kv.ts'
import type { Coverage } from '../coverage.ts'
import type { Disk } from './disk.ts'
import type { Process } from './process.ts'

const INCOMPLETE = E.left(new Error('Result incomplete: no blocking io'))
const UNREADABLE = E.left(new Error('Corruption: block checksum mismatch'))
const DONE = E.right(undefined)
/** What an entry takes in memory besides its value. */
const ENTRY_BYTES = 256
/** How soon a sync in progress notices a change of `syncMs`. */
const POLL_MS = 50

const opOf = (op: BatchOp): Op => {
  const [prefix, key] = splitKey(textOf(op.key))
  return op.type === 'put' ? put(prefix, key, op.value) : erase(prefix, key)
}

interface Surroundings {
  readonly disk: Disk
  readonly process: Process
  readonly random: Random
  readonly limits: StoreLimits
  readonly coverage: Coverage
}

export class SimulatedDatabase implements Database {
  readonly measures = new StorePerfCounters()
  /** While the simulator itself reads: that takes no time, and leaves the cache as it is. */
  isInspected = false
  private readonly around: Surroundings
  private readonly memtable = new Set<string>()
  private memtableBytes = 0
  /** The size of each entry, the most recently used last. */
  private readonly cache = new Map<string, number>()
  private cacheBytes = 0

  constructor(around: Surroundings) {
    this.around = around
  }

  readonly get: Database['get'] = (bytes, wait) => {
    const key = textOf(bytes)
    const value = this.around.disk.current.get(...splitKey(key))
    if (this.isInspected) return E.right(value)
    if (this.around.disk.goodReads-- <= 0) return UNREADABLE
    if (!this.memtable.has(key) && !this.cache.has(key)) {
      this.around.coverage.reach(wait ? 'a read blocks the process' : 'a read misses the cache')
      if (!wait) return INCOMPLETE
      this.around.process.block(this.readMs())
    }
    this.touch(key, value)
    return E.right(value)
  }

  readonly has: Database['has'] = (key, wait) => E.map((value) => value !== undefined)(this.get(key, wait))

  readonly cursor: Database['cursor'] = (from) => {
    const entries = entriesFrom(this.around.disk.current, textOf(from))
    let at = entries.next()
    return {
      key: () =>
        !this.isInspected && this.around.disk.goodReads-- <= 0
          ? UNREADABLE
          : E.right(at.done === true ? undefined : wireBytes(at.value[0])),
      value: () => (at.done === true ? Buffer.alloc(0) : at.value[1]),
      next: () => void (at = entries.next()),
      close: () => undefined,
    }
  }

  readonly load: Database['load'] = (bytes) =>
    this.later(this.readMs(), () => {
      const key = textOf(bytes)
      this.touch(key, this.around.disk.current.get(...splitKey(key)))
    })

  readonly walk: Database['walk'] =
    ({ from, until }, _isUrgent, visit) =>
    () => {
      const snapshot = this.around.disk.current
      return this.later(this.readMs(), () => {
        for (const [key, value] of entriesFrom(snapshot, textOf(from))) {
          if (wireBytes(key).compare(until) >= 0) return
          this.touch(key, value)
          if (!visit(wireBytes(key), value.length)) return
        }
      })()
    }

  readonly write: Database['write'] =
    (batch, { sync }) =>
    () =>
      new Promise((resolve) => {
        const { disk, process, random } = this.around
        const isGood = disk.goodWrites-- > 0
        if (disk.isFull && !isGood)
          return void process.after(1, () => resolve(E.left(new Error('No space left on device'))))
        const ops = batch.map(opOf)
        const finish = (syncedMs: number): void => {
          if (sync && syncedMs < disk.syncMs)
            return void process.after(POLL_MS, () => finish(syncedMs + POLL_MS))
          if (sync && disk.failsSyncs && !isGood) {
            disk.complete(false)
            return void resolve(E.left(new Error('Input/output error')))
          }
          disk.complete(sync)
          for (const op of ops) this.remember(op)
          resolve(DONE)
        }
        disk.begin(transactionOf(ops))
        process.after(random.next() * disk.writeMsMax, () => finish(0))
      })

  readonly liveTableBytes: Database['liveTableBytes'] = () => () => Promise.resolve(E.right(0))

  readonly regions: Database['regions'] = () => () => Promise.resolve(E.right([]))

  readonly availableBytes: Database['availableBytes'] = () => () => Promise.resolve(E.right(Infinity))

  readonly dropCaches: Database['dropCaches'] = () =>
    this.later(0, () => {
      this.cache.clear()
      this.cacheBytes = 0
    })

  readonly compact: Database['compact'] = () => this.later(this.readMs(), () => undefined)

  readonly checkpoint: Database['checkpoint'] = () => () =>
    Promise.resolve(E.left(new Error('a simulated machine has no files')))

  readonly close: Database['close'] = () => this.later(0, () => this.around.disk.complete(true))

  private later(ms: number, run: () => void): () => Promise<E.Either<Error, void>> {
    return () =>
      new Promise((resolve) =>
        this.around.process.after(ms, () => {
          run()
          resolve(DONE)
        }),
      )
  }

  private readMs(): number {
    return this.around.random.next() * this.around.disk.readMsMax
  }

  private remember(op: Op): void {
    const key = combinedKey(op.prefix, op.key)
    this.evict(key)
    this.memtable.add(key)
    this.memtableBytes += ENTRY_BYTES + (op.type === 'put' ? op.value.length : 0)
    if (this.memtableBytes <= this.around.limits.memtableBytes) return
    this.memtable.clear()
    this.memtableBytes = 0
  }

  private touch(key: string, value: Buffer | undefined): void {
    if (this.memtable.has(key)) return
    const bytes = ENTRY_BYTES + (value?.length ?? 0)
    this.evict(key)
    this.cache.set(key, bytes)
    this.cacheBytes += bytes
    if (this.cacheBytes <= this.around.limits.blockCacheBytes) return
    this.around.coverage.reach('the block cache is full')
    for (const oldest of this.cache.keys())
      if (this.cacheBytes > this.around.limits.blockCacheBytes) this.evict(oldest)
      else break
  }

  private evict(key: string): void {
    this.cacheBytes -= this.cache.get(key) ?? 0
    this.cache.delete(key)
  }
}
