/**
 * A disk that can lose power. Writes complete in order, some time after they are submitted. A durable write makes all earlier
 * writes durable too; of the writes after it, a crash keeps none, or a random prefix. A write that is torn counts as
 * lost, as RocksDB's checksums make it: test/external/store/power-failure.test.ts.
 */
import { expectDefined } from '#base/assert.ts'
import type { Transaction } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Random } from '../random.ts'
import { faultyDisk } from '../store/faulty-disk.ts'
import { memoryKv } from '../store/memory-kv.ts'

export interface DiskWrite {
  readonly write: number
  readonly transaction: Transaction
  readonly durable: boolean
}

type After = (ms: number, run: () => void) => void

/** How soon an fsync in progress notices a change of `syncMs`. */
const POLL_MS = 50

export class SimulatedDisk {
  /** Whether reads wait for the disk, so that none misses. */
  wait = true
  /** How much longer each fsync takes; Infinity while the disk hangs. */
  syncMs = 0
  /** Combined keys that cannot be read. */
  readonly damaged = new Set<string>()
  /** Whether a read of this combined key misses whenever it may. */
  evicted: (key: string) => boolean = () => false
  /** The store as it survives any crash. */
  synced: StoreView
  /** Transactions that are completed but not fsynced. */
  private cached: Transaction[] = []
  private ordered: DiskWrite[] = []
  /** Callbacks of the writes that wait for a slow fsync. */
  private readonly waiting: ((done: DiskWrite) => void)[] = []
  private readonly kv: ReturnType<typeof memoryKv>

  constructor(synced: StoreView) {
    this.synced = synced
    this.kv = memoryKv(synced)
  }

  /** The store that a starting process reads. If reads never miss, it is all in memory. */
  view(random: Random, missChance: number): StoreView {
    return missChance === 0
      ? this.synced
      : StoreView.over(
          faultyDisk(this.kv.disk, (miss) => {
            if (this.damaged.has(miss.key))
              return { _tag: 'StoreFailed', path: 'disk', cause: new Error('Corruption') }
            return !this.wait && (random.chance(missChance) || this.evicted(miss.key)) ? miss : undefined
          }),
        )
  }

  order(write: DiskWrite): void {
    this.ordered.push(write)
  }

  /** Completes the next write, after `syncMs` if it is durable. Writes that wait meanwhile share the next fsync, as in the store. */
  finish(after: After, then: (done: DiskWrite) => void): void {
    if (this.waiting.push(then) === 1) this.writeGroup(after, 1, 0)
  }

  private writeGroup(after: After, count: number, tookMs: number): void {
    if (tookMs < this.syncMs && this.ordered.slice(0, count).some(({ durable }) => durable)) {
      after(POLL_MS, () => this.writeGroup(after, count, tookMs + POLL_MS))
      return
    }
    for (const then of this.waiting.splice(0, count)) if (this.ordered.length > 0) then(this.complete())
    if (this.waiting.length > 0) this.writeGroup(after, this.waiting.length, 0)
  }

  /** Completes the oldest write in progress. */
  complete(): DiskWrite {
    const done = expectDefined(this.ordered.shift(), 'a write under way')
    this.cached.push(done.transaction)
    void this.kv.commit(done.transaction, { sync: done.durable })()
    if (done.durable) this.sync()
    return done
  }

  /** Cuts the power; returns the store that the next start finds. */
  crash(random: Random): StoreView {
    const uncertain = [...this.cached, ...this.ordered.map(({ transaction }) => transaction)]
    this.cached = uncertain.slice(0, Math.max(0, random.below(2 * uncertain.length + 1) - uncertain.length))
    this.ordered = []
    this.sync()
    return this.synced
  }

  /** The process ends in order, and so finishes its writes. */
  close(): void {
    while (this.ordered.length > 0) this.complete()
    this.sync()
  }

  private sync(): void {
    this.synced = this.cached.reduce((view, transaction) => view.apply(transaction), this.synced)
    this.cached = []
  }
}
