/**
 * Compacts the store when more than half of it is dead. A compaction rewrites all live data, so it then writes no more bytes than were
 * erased since the previous one. It happens only at a `compact` operation, with which a trim ends if `mon_compact_on_trim` is on.
 *
 * The count of dead bytes begins at zero when the store is opened. RocksDB's own compactions remove what is not counted.
 *
 * Differs (timing): A trim compacts the store only if more than half of it is dead. Ceph compacts at each trim, which rewrites most of
 *   the store every 250 commits.
 */
import * as E from 'fp-ts/lib/Either.js'
import { wireBytes } from '#base/text.ts'
import { combinedKey } from '#ceph/store/key.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { Database, KeyRange } from './rocks-db.ts'

/** The dead bytes that are allowed beyond the size of the live data, so that a small store is rarely compacted. */
export const DEAD_BYTES_FREE = 48 << 20
/** The number of erased keys that are measured by one call. */
const BATCH_KEYS = 256

export class Compactions {
  private readonly db: Pick<Database, 'compact' | 'liveTableBytes' | 'tableBytesIn'>
  /** The erased keys whose size has not been measured yet. */
  private erased: KeyRange[] = []
  /** The bytes in SST files that belong to erased keys. Those in the memtable never reach such a file. */
  private deadBytes = 0
  private work = Promise.resolve()

  constructor(db: Compactions['db']) {
    this.db = db
  }

  /** Takes note of operations that have been written. Resolves when the compaction that they may cause has ended. */
  written(ops: readonly Op[]): Promise<void> {
    for (const op of ops) {
      if (op.type !== 'erase' && op.type !== 'eraseRange') continue
      const until = op.type === 'erase' ? `${op.key}\0` : op.endKey
      this.erased.push([wireBytes(combinedKey(op.prefix, op.key)), wireBytes(combinedKey(op.prefix, until))])
    }
    const mayCompact = ops.some(({ type }) => type === 'compact')
    // A range is measured at once, because a sync fills it again.
    if (!mayCompact && this.erased.length < BATCH_KEYS && !ops.some(({ type }) => type === 'eraseRange'))
      return this.work
    const measured = this.db.tableBytesIn(this.erased)()
    this.erased = []
    return (this.work = this.work.then(async () => {
      // A failure here costs disk space, not data, and the next write fails for the same cause.
      this.deadBytes += E.getOrElse(() => 0)(await measured)
      if (mayCompact && (await this.isMostlyDead())) await this.compact()
    }))
  }

  /** Compacts now. */
  compact(): Promise<E.Either<Error, void>> {
    this.erased = []
    this.deadBytes = 0
    return this.db.compact()()
  }

  private async isMostlyDead(): Promise<boolean> {
    const tableBytes = await this.db.liveTableBytes()()
    return E.isRight(tableBytes) && this.deadBytes >= tableBytes.right - this.deadBytes + DEAD_BYTES_FREE
  }
}
