/** Errors of the operating system, in the wording of Ceph's programs. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '../../service/errno.ts'

/** The result of `run`, or the system's error as `(2) No such file or directory`. */
export const systemError = <A>(run: () => A): E.Either<string, A> => E.tryCatch(run, describeSystemError)

/** Linux and macOS number their errors alike up to ERANGE, except for Linux's EAGAIN. Source: sys/errno.h of both. */
const isCommon = (errno: number): boolean => errno <= ERRNO.ERANGE && errno !== ERRNO.EAGAIN

/** The error in Ceph's wording if its errno is the same as on Linux; else the message of Node.js. */
export const errnoText = (
  { errno, message }: { readonly errno: number; readonly message: string },
  platform: NodeJS.Platform,
): string => (platform === 'linux' || isCommon(Math.abs(errno)) ? printErrno(errno) : message)

/** A thrown value as text; a system error is described by its errno. */
export const describeSystemError = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error)
  return 'errno' in error && typeof error.errno === 'number'
    ? errnoText({ errno: error.errno, message: error.message }, process.platform)
    : error.message
}
