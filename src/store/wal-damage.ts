/**
 * Detects whether RocksDB found corruption in the write-ahead log while opening a store. RocksDB then keeps the writes before the
 * corruption, discards all later ones, and reports this only in its own LOG file, which it starts afresh each time it opens the store.
 *
 * Source: rocksdb db/db_impl/db_impl_open.cc DBImpl::RecoverLogFiles, with WALRecoveryMode::kPointInTimeRecovery.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Returns RocksDB's first corruption report for the newly opened store at `path`. Throws if the LOG file cannot be read. */
export const findWalDamage = (path: string): string | undefined =>
  /\/(\d+\.log: dropping \d+ bytes; .*)/.exec(readFileSync(join(path, 'LOG'), 'utf8'))?.[1]
