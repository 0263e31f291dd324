/**
 * Turns the operations of transactions into a RocksDB write batch. An erased range becomes one deletion for each of its keys, as in Ceph.
 * RocksDB's own range deletion is never used: a compaction that cuts a file inside one can write a MANIFEST that Ceph's RocksDB rejects.
 *
 * Source: ceph src/kv/RocksDBStore.cc rm_range_keys; github.com/facebook/rocksdb/issues/14101.
 */
import * as E from 'fp-ts/lib/Either.js'
import { append } from '#base/append.ts'
import { wireBytes } from '#base/text.ts'
import { combinedKey } from '#ceph/store/key.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { BatchOp, Database } from './rocks-db.ts'
import type { KeyRange } from './rocks-tables.ts'

const combinedBytes = (prefix: string, key: string): Buffer => wireBytes(combinedKey(prefix, key))

/** Returns the keys of `range` that exist once `earlier` has been written. */
const keysIn = async (
  db: Pick<Database, 'walk'>,
  range: KeyRange,
  earlier: readonly BatchOp[],
): Promise<E.Either<Error, readonly Buffer[]>> => {
  const keys = earlier
    .filter(({ type, key }) => type === 'put' && range.from.compare(key) <= 0 && key.compare(range.until) < 0)
    .map(({ key }) => key)
  if (range.from.compare(range.until) >= 0) return E.right(keys)
  return E.map(() => keys)(await db.walk(range, true, (key) => keys.push(key) > 0)())
}

/** Pre: no other write is running, so that a range gets no new key meanwhile. */
export const batchOf = async (
  db: Pick<Database, 'walk'>,
  ops: readonly Op[],
): Promise<E.Either<Error, readonly BatchOp[]>> => {
  const batch: BatchOp[] = []
  for (const op of ops) {
    const key = combinedBytes(op.prefix, op.key)
    if (op.type === 'put') batch.push({ type: 'put', key, value: op.value })
    else if (op.type === 'erase') batch.push({ type: 'delete', key })
    else if (op.type === 'eraseRange') {
      const keys = await keysIn(db, { from: key, until: combinedBytes(op.prefix, op.endKey) }, batch)
      if (E.isLeft(keys)) return keys
      append(
        batch,
        keys.right.map((erased) => ({ type: 'delete', key: erased })),
      )
    }
  }
  return E.right(batch)
}
