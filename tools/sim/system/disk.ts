/**
 * The disk of a simulated machine. A synced write makes all earlier writes durable too; of the writes after it, a power failure keeps
 * none, or a random prefix. A torn write counts as lost, as RocksDB's checksums make it: test/external/store/power-failure.test.ts.
 */
import type { Transaction } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { Random } from '#tools/harness/random.ts'

export class Disk {
  /** The longest time that a write takes, and a read that misses the cache. */
  writeMsMax: number
  readonly readMsMax: number
  /** How much longer each sync takes; Infinity while the disk hangs. */
  syncMs = 0
  /** Every write fails. */
  isFull = false
  /** Every fsync fails, after its write has reached the system's cache. */
  failsSyncs = false
  /** So many writes still succeed. */
  goodWrites = 0
  /** Every read fails after so many. */
  goodReads = Infinity
  /** The store as it survives any crash. */
  synced: StoreView
  /** The store after all completed writes. */
  current: StoreView
  /** The store after each completed write that is not synced. */
  private unsynced: StoreView[] = []
  private writing: Transaction | undefined

  constructor(store: StoreView, writeMsMax: number, readMsMax: number) {
    this.synced = this.current = store
    this.writeMsMax = writeMsMax
    this.readMsMax = readMsMax
  }

  /** One write at a time. */
  begin(transaction: Transaction): void {
    this.writing = transaction
  }

  complete(isSynced: boolean): void {
    if (this.writing !== undefined) this.unsynced.push((this.current = this.current.apply(this.writing)))
    this.writing = undefined
    if (isSynced) this.replace(this.current)
  }

  losePower(random: Random): void {
    this.complete(false)
    const { length } = this.unsynced
    this.replace(this.unsynced[random.below(2 * length + 1) - length - 1] ?? this.synced)
  }

  replace(store: StoreView): void {
    this.synced = this.current = store
    this.unsynced = []
    this.writing = undefined
  }
}
