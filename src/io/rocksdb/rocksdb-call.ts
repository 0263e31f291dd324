/** Calls of RocksDB's functions, on this thread or in libuv's pool, and the errors that they report. */
import * as E from 'fp-ts/lib/Either.js'
import koffi from 'koffi'
import { configureFfi } from '../os/ffi.ts'
import type { ErrorOut, RocksdbLibrary } from './rocksdb-library.ts'

/** The delay before retrying a call that koffi has refused. */
const RETRY_DELAY_MS = 5

/** Calls a function on this thread; `run` passes it the output parameter for the error. */
export const callSync = (
  library: RocksdbLibrary,
  run: (error: ErrorOut) => void,
): E.Either<Error, undefined> => {
  const error: ErrorOut = [null]
  run(error)
  return resultOrError(library, error, undefined)
}

/**
 * Calls a function in libuv's pool; `start` passes it the output parameter for the error, and the callback. While koffi
 * refuses the call because too many asynchronous calls are running, the call is retried.
 */
export const callAsync = <A>(
  library: RocksdbLibrary,
  start: (error: ErrorOut, done: (failure: unknown, result: A) => void) => void,
): Promise<E.Either<Error, A>> =>
  new Promise((resolve) => {
    const call = (): void => {
      const error: ErrorOut = [null]
      const started = E.tryCatch(() => {
        start(error, (failure, result) => {
          resolve(failure === null ? resultOrError(library, error, result) : E.left(E.toError(failure)))
        })
      }, E.toError)
      if (E.isRight(started)) return
      if (isRefused(started.left)) setTimeout(call, RETRY_DELAY_MS)
      else resolve(started)
    }
    const configured = configureFfi()
    if (E.isLeft(configured)) resolve(configured)
    else call()
  })

/**
 * Returns whether koffi refused a call because of its limit on asynchronous calls. Source: koffi src/koffi/src/call.cc TranslateAsyncCall.
 */
const isRefused = ({ message }: Error): boolean => message === 'Too many asynchronous calls are running'

/** Returns `result`, or the error that the RocksDB function has stored in its output parameter. Frees the error's text. */
export const resultOrError = <A>(
  library: RocksdbLibrary,
  [text]: ErrorOut,
  result: A,
): E.Either<Error, A> => {
  if (text === null) return E.right(result)
  const message = koffi.decode.string(text)
  library.free(text)
  return E.left(new Error(message))
}
