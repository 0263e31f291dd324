/** The sizes of the store's caches, writes and compactions. */

export interface StoreLimits {
  /** The size of RocksDB's block cache. It has one shard, so that a value of many megabytes fits too. */
  readonly blockCacheBytes: number
  /** The size of a memtable. There may be two: one being filled, and one being flushed. */
  readonly memtableBytes: number
  /** Total size of the loaded ranges that are tracked: less than the block cache, and more than one event reads. */
  readonly loadedBytesMax: number
  /** The maximum size of a write batch that groups several transactions. RocksDB copies a batch as a whole. */
  readonly groupBytesMax: number
  /** The dead bytes that are allowed beyond the size of the content, so that a small store is rarely compacted. */
  readonly deadBytesFree: number
}

export const STORE_LIMITS: StoreLimits = {
  blockCacheBytes: 64 << 20,
  memtableBytes: 32 << 20,
  loadedBytesMax: 40 << 20,
  groupBytesMax: 4 << 20,
  deadBytesFree: 48 << 20,
}
