/**
 * Invariants. A failed assertion is an internal error, never an error of a peer or an operator. It throws and terminates the
 * process, in production too, because a monitor with an inconsistent state must not continue to serve requests.
 */

/** Replaces the AssertionError of `node:assert`, which would give the same message but takes 4 ms to load at every start. */
class AssertionError extends Error {
  override readonly name = 'AssertionError'
}

/** Throws unless `condition` holds. `message` should state what was checked, its value and the expected value. */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message)
}

/** Asserts that `value` is not undefined, and returns it. `what` describes the value in the error message. */
export const expectDefined = <A>(value: A | undefined, what: string): A => {
  invariant(value !== undefined, `expected ${what}, found nothing`)
  return value
}

/** Marks a branch that the types rule out. Only the tag of `value` is logged: the rest may contain a key. */
export const unreachable = (value: never): never => {
  // eslint-disable-next-line @typescript-eslint/no-unsafe-never -- this runs only if the types are wrong
  const { _tag: tag } = value as { readonly _tag: string }
  throw new AssertionError(`unreachable: ${tag}`)
}
