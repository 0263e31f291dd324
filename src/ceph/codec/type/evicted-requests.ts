/**
 * A set of requests whose replies were evicted. It is searched without decoding, because it may have tens of thousands of members.
 *
 * Grammar: evicted = versioned 2/2 { blob of ids }
 *          id      = the low 64 bits of a RememberedReply's id, big-endian; the ids are in ascending order
 *
 * It is stored under the same prefix as remembered replies, whose decoder refuses version 2.
 */
import { copyOf } from '#base/unshared.ts'
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

const EVICTED_ID_BYTES = 8

export const evictedIdOf = (id: bigint): Buffer => {
  const bytes = Buffer.allocUnsafe(EVICTED_ID_BYTES)
  bytes.writeBigUInt64BE(BigInt.asUintN(64, id))
  return bytes
}

/** The offset of the first id that is not less than `id`. */
const offsetOf = (ids: Buffer, id: Buffer): number => {
  const [high, low] = [id.readUInt32BE(0), id.readUInt32BE(4)]
  let [from, until] = [0, Math.floor(ids.length / EVICTED_ID_BYTES)]
  while (from < until) {
    const middle = (from + until) >>> 1
    const at = middle * EVICTED_ID_BYTES
    if ((ids.readUInt32BE(at) - high || ids.readUInt32BE(at + 4) - low) < 0) from = middle + 1
    else until = middle
  }
  return from * EVICTED_ID_BYTES
}

export const hasEvictedId = (ids: Buffer, id: Buffer): boolean => {
  const at = offsetOf(ids, id)
  return id.equals(ids.subarray(at, at + EVICTED_ID_BYTES))
}

/** Returns the union of the set `ids` and the requests `added`. */
export const withEvictedIds = (ids: Buffer, added: readonly bigint[]): Buffer => {
  const union = Buffer.allocUnsafe(ids.length + added.length * EVICTED_ID_BYTES)
  let [read, written] = [0, 0]
  for (const id of BigUint64Array.from(added).sort()) {
    const until = offsetOf(ids, evictedIdOf(id))
    written = union.writeBigUInt64BE(id, written + ids.copy(union, written, read, until))
    read = until
  }
  ids.copy(union, written, read)
  return union
}

export const decodeEvictedRequests = (r: Reader): Buffer => r.versioned(2, () => copyOf(r.blob()))

export const encodeEvictedRequests = (w: Writer, ids: Buffer): void => w.versioned(2, 2, () => w.blob(ids))
