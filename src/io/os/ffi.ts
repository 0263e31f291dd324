/**
 * Loads shared libraries through koffi, the foreign function interface. All code loads them here: koffi refuses a change of its
 * configuration once it has loaded any library, so whichever module comes first must configure it.
 * Source: koffi src/koffi/src/ffi.cc GetSetConfig.
 */
import * as E from 'fp-ts/lib/Either.js'
import koffi from 'koffi'

export type SharedLibrary = ReturnType<typeof koffi.load>

/** The stack size of koffi's asynchronous calls. Opening a store may write SST files, which needs more than the default of 128 KiB. */
const ASYNC_STACK_BYTES = 1 << 20

let configured: E.Either<Error, void> | undefined

/**
 * Configures koffi on the first call. A Left means that a program which uses Monclave as a library has already loaded a shared library of
 * its own. Only asynchronous calls are unsafe then; its monitors run in other threads or processes, each with its own koffi.
 */
export const configureFfi = (): E.Either<Error, void> =>
  (configured ??= E.tryCatch(() => {
    // A process may have several bundles, each with a copy of this module.
    if (koffi.config().async_stack_size !== ASYNC_STACK_BYTES)
      koffi.config({ async_stack_size: ASYNC_STACK_BYTES })
  }, E.toError))

/** Loads the library at `path`. With null, returns the symbols of this process, which include those of libc. */
export const loadLibrary = (
  path: string | null,
  options: { readonly lazy?: boolean } = {},
): SharedLibrary => {
  configureFfi()
  return koffi.load(path, options)
}
