/**
 * Error handling for this directory. Like the libraries that they call, its functions throw or reject with an Error whose message is meant
 * for the user.
 */
import * as E from 'fp-ts/lib/Either.js'

export type PrintLine = (text: string) => void

export const messageOf = (error: unknown): string => E.toError(error).message

export const getOrThrow = <L, A>(result: E.Either<L, A>, describe: (why: L) => string = String): A => {
  if (E.isLeft(result)) throw new Error(describe(result.left))
  return result.right
}

/** Returns a `catch` handler that rethrows the error with `subject` prepended to its message. */
export const rethrowWithPrefix =
  (subject: string) =>
  (error: unknown): never => {
    throw new Error(`${subject}: ${messageOf(error)}`, { cause: error })
  }

/** Prints the text that `work` returns and finishes with exit code 0, or prints its error and finishes with 1. */
export const finishCommand = (
  work: Promise<string>,
  finish: (code: number) => void,
  say: PrintLine,
  sayError: PrintLine,
): Promise<void> =>
  work.then(
    (text) => {
      say(text)
      finish(0)
    },
    (error: unknown) => {
      sayError(messageOf(error))
      finish(1)
    },
  )
