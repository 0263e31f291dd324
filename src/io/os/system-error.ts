/** Errors of the operating system, in the wording of Ceph's programs. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '#ceph/errno.ts'

/** Calls `run` and returns its result, or the thrown system error formatted like `(2) No such file or directory`. */
export const trySystemCall = <A>(run: () => A): E.Either<string, A> => E.tryCatch(run, describeSystemError)

/** Whether an errno means the same on Linux and macOS: all up to ERANGE, except Linux's EAGAIN. Source: sys/errno.h of both. */
const isPortableErrno = (errno: number): boolean => errno <= ERRNO.ERANGE && errno !== ERRNO.EAGAIN

/** Formats the error in Ceph's wording if its errno is the same as on Linux; otherwise returns Node's message. */
export const errnoText = (
  { errno, message }: { readonly errno: number; readonly message: string },
  platform: NodeJS.Platform,
): string => (platform === 'linux' || isPortableErrno(Math.abs(errno)) ? printErrno(errno) : message)

/** A thrown value as text; a system error is described by its errno. */
export const describeSystemError = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error)
  return 'errno' in error && typeof error.errno === 'number'
    ? errnoText({ errno: error.errno, message: error.message }, process.platform)
    : error.message
}

/** Resolves with undefined if `operation` fails because its file does not exist. */
export const unlessMissing = <A>(operation: Promise<A>): Promise<A | undefined> =>
  operation.catch((error: unknown) =>
    error instanceof Error && 'code' in error && error.code === 'ENOENT' ? undefined : operation,
  )
