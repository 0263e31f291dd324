/**
 * Opens a monitor's store for writing, and makes the monitor abstain if the write-ahead log is damaged. RocksDB deletes the damaged log
 * while it opens the store, so a file keeps the finding until the marker is in the store.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as TE from 'fp-ts/lib/TaskEither.js'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { combinedKey } from '#ceph/store/key.ts'
import type { StoreError } from '#ceph/store/store-error.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { syncDirectory } from '#io/os/sync-directory.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { findWalDamage } from '#io/rocksdb/wal-damage.ts'
import { abstentionOp } from '#monitor/quorum/admission/marker.ts'
import { checkLayout, openKv } from './open-kv.ts'

export const DAMAGE_FILE = 'WAL-DAMAGE'

/** Keys that are only written with an fsync: of an accepted value, of a promise and of a vote. */
const SYNCED_KEYS = [
  combinedKey(PAXOS_PREFIX, 'pending_v'),
  combinedKey(PAXOS_PREFIX, 'accepted_pn'),
  combinedKey('monitor', 'election_epoch'),
]

const recordDamage = (path: string): string | undefined => {
  const file = join(path, DAMAGE_FILE)
  if (existsSync(file)) return readFileSync(file, 'utf8')
  const damage = existsSync(join(path, 'CURRENT')) ? findWalDamage(path, SYNCED_KEYS) : undefined
  if (damage === undefined) return undefined
  replaceFileSync(file, damage, { mode: 0o600, flush: true })
  syncDirectory(path)
  return damage
}

/** Passes any damage, and long work, to `report`. Errors: as for `openKv`; a log that cannot be checked is not opened. */
export const openCheckedKv =
  (path: string, report: (text: string) => void): TE.TaskEither<StoreError, Kv> =>
  async () => {
    const layout = checkLayout(path)
    if (E.isLeft(layout)) return layout
    const damage = E.tryCatch(
      () => recordDamage(path),
      (error): StoreError => ({ _tag: 'StoreFailed', path, cause: E.toError(error) }),
    )
    if (E.isLeft(damage)) return damage
    const kv = await openKv(path, { create: false, report })()
    if (E.isLeft(kv) || damage.right === undefined) return kv
    const marked = await kv.right.commit(transactionOf([abstentionOp('damaged')]), { sync: true })()
    if (E.isLeft(marked)) {
      await kv.right.close()
      return marked
    }
    rmSync(join(path, DAMAGE_FILE))
    report(
      `the write-ahead log of '${path}' is damaged (${damage.right}): all later writes are lost on this monitor, ` +
        'which abstains until it has caught up with the others; check its disk',
    )
    return kv
  }
