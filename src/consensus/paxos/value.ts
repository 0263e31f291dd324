/** A Paxos value is an encoded transaction; only the functions in this file decode it for the Paxos code. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { version, type Version } from '#base/brand.ts'
import { memoize } from '#base/memo.ts'
import { describeDecodeError, type DecodeError } from '#ceph/codec/error.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { u64Of } from '#ceph/store/key.ts'
import {
  appendTransaction,
  decodeTransaction,
  put,
  putU64,
  transactionBytes,
  transactionOf,
  type Op,
  type Transaction,
} from '#ceph/store/transaction.ts'
import { PAXOS_PREFIX } from './state.ts'

/** Decodes the transaction in a value. Returns a Left for a malformed value, which a peer may send. */
export const decodePaxosValue = memoize((value: Buffer): E.Either<DecodeError, Transaction> =>
  decodeWhole(decodeTransaction, value),
)

/** Decodes a value that was already validated when it was accepted; a malformed value fails an assertion. */
export const acceptedTransaction = (value: Buffer): Transaction => {
  const transaction = decodePaxosValue(value)
  invariant(
    E.isRight(transaction),
    `accepted value is not a transaction: ${E.isLeft(transaction) ? describeDecodeError(transaction.left) : ''}`,
  )
  return transaction.right
}

/**
 * Returns the very first value, with `paxos/first_committed = 1` prepended to its operations.
 *
 * Source: ceph src/mon/Paxos.cc Paxos::begin, "initial base case".
 */
export const withFirstCommitted = (value: Buffer): Buffer =>
  transactionBytes(
    appendTransaction(
      transactionOf([putU64(PAXOS_PREFIX, 'first_committed', 1n)]),
      acceptedTransaction(value),
    ),
  )

export const putValue = (v: Version, value: Buffer): Op => put(PAXOS_PREFIX, v.toString(), value)

export const putLastCommitted = (v: Version): Op => putU64(PAXOS_PREFIX, 'last_committed', v)

/** Returns the first committed version after `ops`, which may trim old versions. */
export const firstCommittedAfter = (ops: readonly Op[], before: Version): Version =>
  ops.reduce(
    (first, op) =>
      op.type === 'put' && op.prefix === PAXOS_PREFIX && op.key === 'first_committed'
        ? version(u64Of(op.value))
        : first,
    before,
  )
