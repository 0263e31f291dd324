/**
 * Paxos values for the models, and the part of a store that the spec models. As in the spec, each value is identified by a number.
 */
import { expectDefined } from '#base/assert.ts'
import { version, type Version } from '#base/brand.ts'
import { encodeStoredU64, u64Of } from '#ceph/store/key.ts'
import { erase, put, putU64, transactionBytes, transactionOf, type Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX, type PersistentState } from '#consensus/paxos/state.ts'
import { acceptedTransaction } from '#consensus/paxos/value.ts'

const PREFIX = 'spec'

/** The versions that a value trims: from `firstCommitted` up to, but not including, `end`. */
export interface Trim {
  readonly firstCommitted: Version
  readonly end: Version
}

const trimOps = ({ firstCommitted, end }: Trim): readonly Op[] => {
  const ops: Op[] = []
  for (let v = firstCommitted; v < end; v = version(v + 1n)) ops.push(erase(PAXOS_PREFIX, v.toString()))
  return [...ops, putU64(PAXOS_PREFIX, 'first_committed', end)]
}

const TRIM_UNIT = 10_000

/** The spec's number for value `id`, as in TrimValue. It encodes the first version that the value keeps, or 0 if it trims nothing. */
export const valueNumber = (id: number, firstKept: number): number => firstKept * TRIM_UNIT + id

/** The store operation that embeds a value's number in its transaction. */
export const valueNumberOp = (number: number): Op => put(PREFIX, 'name', encodeStoredU64(BigInt(number)))

/** The bytes of the value that is proposed as number `id`. */
export const proposedValue = (id: number, trim: Trim | undefined): Buffer =>
  transactionBytes(
    transactionOf([
      valueNumberOp(valueNumber(id, Number(trim?.end ?? 0n))),
      ...(trim === undefined ? [] : trimOps(trim)),
    ]),
  )

/** The value numbers that are embedded in these store operations. */
export const extractValueNumbers = (ops: readonly Op[]): readonly number[] =>
  ops.flatMap((op) => (op.type === 'put' && op.prefix === PREFIX ? [Number(u64Of(op.value))] : []))

/** The first version that the value with this number keeps, 0 when it trims nothing. */
export const firstKeptVersionOf = (number: number): number => Math.trunc(number / TRIM_UNIT)

/** Extracts the value number from an encoded Paxos value. */
export const decodeValueNumber = (value: Buffer): number =>
  expectDefined(extractValueNumbers(acceptedTransaction(value).ops)[0], 'the name of a value')

/** The committed values of a store, as value numbers. */
export interface Log {
  readonly first: number
  readonly last: number
  /** One number per version, from the store's first untrimmed version to `last`. */
  readonly values: readonly number[]
}

/** Reads the committed values of a store. While a leader commits a trim, the versions vanish from `view` before `stored` changes. */
export const logOf = (stored: PersistentState, view: StoreView): Log => {
  const values: number[] = []
  const firstKept = version(view.u64(PAXOS_PREFIX, 'first_committed'))
  for (let v = firstKept; v > 0n && v <= stored.lastCommitted; v = version(v + 1n))
    values.push(
      decodeValueNumber(expectDefined(view.get(PAXOS_PREFIX, v.toString()), `version ${v.toString()}`)),
    )
  return { first: Number(stored.firstCommitted), last: Number(stored.lastCommitted), values }
}
