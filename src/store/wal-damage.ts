/**
 * Finds out whether RocksDB has met damage in the write-ahead log while it opened a store. It then keeps the writes before the
 * damage, discards all later ones, and says so only in its own log, which it begins anew at each opening.
 *
 * Source: rocksdb db/db_impl/db_impl_open.cc DBImpl::RecoverLogFiles, with WALRecoveryMode::kPointInTimeRecovery.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** RocksDB's first report about the store at `path`, which has just been opened. Errors: throws when its log cannot be read. */
export const walDamage = (path: string): string | undefined =>
  /\/(\d+\.log: dropping \d+ bytes; .*)/.exec(readFileSync(join(path, 'LOG'), 'utf8'))?.[1]
