/**
 * MonitorDBStore::Transaction: what one commit changes, applied atomically. A Paxos value is an encoded transaction.
 *
 * Grammar: Transaction = versioned 2/1 { array of Op, u64 bytes, u64 keys }
 *          Op          = versioned 2/1 { u8 type, string prefix, string key, blob value, string endkey }
 * Source: ceph src/mon/MonitorDBStore.h.
 */
import { wireLength } from '#base/text.ts'
import type { Reader } from '../codec/reader.ts'
import { toBytes, type Writer } from '../codec/writer.ts'
import { encodeStoredU64 } from './key.ts'

const EMPTY_BUFFER = Buffer.alloc(0)
const OP_TYPE = { put: 1, erase: 2, compact: 3, eraseRange: 4 } as const

export type Op =
  | { readonly type: 'put'; readonly prefix: string; readonly key: string; readonly value: Buffer }
  | { readonly type: 'erase'; readonly prefix: string; readonly key: string }
  /** Allows a compaction (compactions.ts); Ceph's monitors compact the range, or the whole prefix. The stored data does not change. */
  | { readonly type: 'compact'; readonly prefix: string; readonly key: string; readonly endKey: string }
  /** Erases key ≤ k < endKey. */
  | { readonly type: 'eraseRange'; readonly prefix: string; readonly key: string; readonly endKey: string }

/**
 * A list of operations. `bytes` and `keys` are counters that the creator of the transaction computes, and are part of the encoding; see
 * `transactionOf`.
 */
export interface Transaction {
  readonly ops: readonly Op[]
  readonly bytes: bigint
  readonly keys: bigint
}

// The fixed overhead in bytes of a transaction and of each op, as in MonitorDBStore::Transaction::get_approx_size.
const BYTES_BASE = 26
const BYTES_PER_OP = 23

export const put = (prefix: string, key: string, value: Buffer): Op => ({ type: 'put', prefix, key, value })
export const putU64 = (prefix: string, key: string, n: bigint): Op => put(prefix, key, encodeStoredU64(n))
export const erase = (prefix: string, key: string): Op => ({ type: 'erase', prefix, key })
export const eraseRange = (prefix: string, key: string, endKey: string): Op => ({
  type: 'eraseRange',
  prefix,
  key,
  endKey,
})

export const compact = (prefix: string, key: string, endKey: string): Op => ({
  type: 'compact',
  prefix,
  key,
  endKey,
})

/** Completes its commit only when the space of all erased keys is free. It is for a monitor's own writes, never for a Paxos value. */
export const COMPACT_AT_ONCE = compact('', '', '')

/** Returns the encoded length of an op; BYTES_PER_OP is the type, four lengths and the 6-byte ENCODE_START header. */
const bytesOfOp = (op: Op): number =>
  BYTES_PER_OP +
  wireLength(op.prefix) +
  wireLength(op.key) +
  (op.type === 'put' ? op.value.length : 0) +
  ('endKey' in op ? wireLength(op.endKey) : 0)

/** Creates a transaction from `ops`, with `bytes` and `keys` computed as in Ceph. */
export const transactionOf = (ops: readonly Op[]): Transaction => ({
  ops,
  bytes: BigInt(bytesOfOps(ops.filter(isCounted))),
  keys: BigInt(ops.filter(isCounted).length),
})

const isCounted = ({ type }: Op): boolean => type !== 'compact'

const bytesOfOps = (ops: readonly Op[]): number => ops.reduce((sum, op) => sum + bytesOfOp(op), BYTES_BASE)

/** Concatenates two transactions. As in Ceph, their counters are summed, so the base size is counted twice. */
export const appendTransaction = (a: Transaction, b: Transaction): Transaction => ({
  ops: [...a.ops, ...b.ops],
  bytes: a.bytes + b.bytes,
  keys: a.keys + b.keys,
})

export const encodeOp = (w: Writer, op: Op): void =>
  w.versioned(2, 1, () => {
    w.u8(OP_TYPE[op.type])
    w.string(op.prefix)
    w.string(op.key)
    w.blob(op.type === 'put' ? op.value : EMPTY_BUFFER)
    w.string('endKey' in op ? op.endKey : '')
  })

export const decodeOp = (r: Reader): Op =>
  r.versioned(2, (structV): Op => {
    const type = r.u8()
    const prefix = r.string()
    const key = r.string()
    const value = r.blob()
    const endKey = structV >= 2 ? r.string() : ''
    switch (type) {
      case OP_TYPE.erase:
        return { type: 'erase', prefix, key }
      case OP_TYPE.compact:
        return { type: 'compact', prefix, key, endKey }
      case OP_TYPE.eraseRange:
        return { type: 'eraseRange', prefix, key, endKey }
      default:
        if (type !== OP_TYPE.put) r.bad(`unknown transaction op type ${type}`)
        return { type: 'put', prefix, key, value }
    }
  })

export const encodeTransaction = (w: Writer, t: Transaction): void =>
  w.versioned(2, 1, () => {
    w.array(t.ops, encodeOp)
    w.u64(t.bytes)
    w.u64(t.keys)
  })

export const decodeTransaction = (r: Reader): Transaction =>
  r.versioned(2, () => ({ ops: r.array(decodeOp), bytes: r.u64(), keys: r.u64() }))

export const transactionBytes = (t: Transaction): Buffer =>
  toBytes((w) => encodeTransaction(w, t), bytesOfOps(t.ops))
