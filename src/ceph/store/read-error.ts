/**
 * Failed reads. A step reads the store wherever it needs to, and cannot continue without the result. So a failed read
 * throws, and only this module does so; the step returns no new state, as if its event had not arrived.
 */
import * as E from 'fp-ts/lib/Either.js'
import { describeStoreError, type StoreError } from './store-error.ts'

/** The read needs the disk, and is not allowed to wait for it. */
export interface StoreMiss {
  readonly _tag: 'StoreMiss'
  /** For a value, its combined key. For a range, the last key that was read, or else its first key. For key names, the prefix. */
  readonly key: string
  readonly of: 'value' | 'range' | 'names'
}

/** Data that is, or may be, in the store could not be read. */
export class ReadError extends Error {
  readonly why: StoreError | StoreMiss

  constructor(why: StoreError | StoreMiss) {
    super(why._tag === 'StoreMiss' ? `${JSON.stringify(why.key)} is not in memory` : describeStoreError(why))
    this.why = why
  }
}

/** Unwraps the result of a read. Throws a ReadError if the read failed. */
export const mustRead = <A>(result: E.Either<StoreError | StoreMiss, A>): A => {
  if (E.isRight(result)) return result.right
  const why = result.left
  throw why._tag === 'StoreMiss' ? withoutStack(() => new ReadError(why)) : new ReadError(why)
}

/** Creates an error without a stack trace. Misses are common, and capturing their unused stack takes longer than reading a value. */
const withoutStack = (make: () => ReadError): ReadError => {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = 0
  const error = make()
  Error.stackTraceLimit = limit
  return error
}

const asStoreMiss = (error: unknown): StoreMiss | undefined =>
  error instanceof ReadError && error.why._tag === 'StoreMiss' ? error.why : undefined

/** Calls `run` and returns the miss that interrupted it; undefined if `run` completed. */
export const catchMiss = (run: () => void): StoreMiss | undefined => {
  try {
    run()
    return undefined
  } catch (error) {
    const miss = asStoreMiss(error)
    if (miss === undefined) throw error
    return miss
  }
}

/** For code that catches errors: rethrows a miss, so that a caller can load the missing data. */
export const rethrowMiss = (error: unknown): void => {
  if (asStoreMiss(error) !== undefined) throw error
}

/** Returns the result of `run`, or the result of `fail` if a read in `run` failed. Meant for reads outside a step. */
export const orReadError = async <A>(
  run: () => Promise<A>,
  fail: (error: ReadError) => A | Promise<A>,
): Promise<A> => {
  try {
    return await run()
  } catch (error) {
    if (error instanceof ReadError) return fail(error)
    throw error
  }
}
