/** The store as the runtime uses it. The monitor reads it through a StoreView of its disk. */
import type * as TE from 'fp-ts/lib/TaskEither.js'
import type { Disk } from '#ceph/store/disk.ts'
import type { StoreMiss } from '#ceph/store/read-error.ts'
import type { StoreError } from '#ceph/store/store-error.ts'
import type { Transaction } from '#ceph/store/transaction.ts'
import type { StorePerfCounters } from './store-measures.ts'

/** Counts of non-blocking reads: those served from memory, and those whose value had to be loaded from the disk first. */
export interface ReadCounts {
  readonly memory: number
  readonly disk: number
}

/** Timers; `after` returns a function that stops its timer. */
export interface Clock {
  readonly after: (ms: number, run: () => void) => () => void
}

export type WriteWatcher = (transactions: readonly Transaction[], isSynced: boolean) => void

export interface Kv {
  /** The store after all finished commits. A read blocks on the disk, unless that is turned off with `setBlockingReads`. */
  readonly disk: Disk
  /** Sets whether a read that needs the disk waits for it, or fails with a StoreMiss. */
  readonly setBlockingReads: (wait: boolean) => void
  /** Live counters: later reads change this object. */
  readonly readCounts: ReadCounts
  readonly measures: StorePerfCounters
  /** Loads data into memory after a cache miss. For a range, it loads `bytes` or slightly more. Urgent loads run before others. */
  readonly load: (miss: StoreMiss, bytes: number, isUrgent?: boolean) => TE.TaskEither<StoreError, void>
  /**
   * Applies a transaction atomically. Transactions take effect in the order in which their tasks are run, and the store
   * never contains a transaction without its predecessors. With `sync` the task completes only when this transaction, and so every
   * earlier one, is on disk. Without it a crash of the machine can lose the transaction, and for the first few milliseconds
   * so can a crash of the process.
   */
  readonly commit: (
    transaction: Transaction,
    options: { readonly sync: boolean },
  ) => TE.TaskEither<StoreError, void>
  /** Calls `watcher` whenever the database has returned from a write, before the commits in that write complete. */
  readonly watchWrites?: (watcher: WriteWatcher) => void
  /** Empties the block cache, and starts to flush the memtable to an SST file. */
  readonly dropCaches: TE.TaskEither<StoreError, void>
  /** Merges all SST files into the lowest level, to free the space of erased keys. */
  readonly compact: TE.TaskEither<StoreError, void>
  /** The size of the SST files that hold the store's content: without the output of a running compaction, and obsolete files. */
  readonly liveTableBytes: TE.TaskEither<StoreError, number>
  /**
   * Copies the store as it is now to the directory `path`, which must not exist; commits continue. The copy is on disk when the
   * task completes. In the same file system it consists of hard links to the store's SST files.
   */
  readonly checkpoint: (path: string) => TE.TaskEither<StoreError, void>
  /** Writes the queued commits, then closes the store. */
  readonly close: TE.TaskEither<StoreError, void>
}
