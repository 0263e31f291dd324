/** The sizes of the store's caches and writes. */

export interface StoreLimits {
  /** RocksDB's cache for blocks of tables. It has one shard, so that a value of many megabytes fits too. */
  readonly blockCacheBytes: number
  /** A memtable. There may be two: one being filled, and one being written to a table. */
  readonly memtableBytes: number
  /** Total size of the loaded ranges that are remembered: less than the block cache, and more than one event reads. */
  readonly loadedBytesMax: number
  /** What one write may gather from several transactions. RocksDB copies a write as a whole. */
  readonly groupBytesMax: number
}

export const STORE_LIMITS: StoreLimits = {
  blockCacheBytes: 64 << 20,
  memtableBytes: 32 << 20,
  loadedBytesMax: 40 << 20,
  groupBytesMax: 4 << 20,
}
