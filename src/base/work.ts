/**
 * A computation that may be too long for one step. It yields wherever it may be interrupted, with the number of items (entries,
 * lines, PGs) processed since the previous yield. These counts decide whether it becomes a background job, so they must not depend on a
 * cache or a secret.
 */
export type Work<A, Read extends AnyRead = never> = Generator<number | Read, A, undefined>

/** A callback that `Work` yields in order to read from the store in its current state. If the callback throws, it is called again. */
export type ReadOf<Source> = (source: Source) => void
export type AnyRead = ReadOf<never>

/** The number of items that one step processes before it leaves the rest to the scheduler. */
export const STEP_ITEMS_MAX = 256

/** Returns the number of items that a value of this size counts as: one, plus one for every 4 KiB. */
export const itemsInBytes = (bytes: number): number => 1 + (bytes >>> 12)

/** Runs `work` and returns its result. Returns undefined once more than `itemsMax` items were processed; `work` can then be resumed. */
export const runWithinBudget = <A, Source>(
  work: Work<A, ReadOf<Source>>,
  source: Source,
  itemsMax = STEP_ITEMS_MAX,
): { readonly value: A } | undefined => {
  for (let items = 0; items <= itemsMax;) {
    const next = work.next()
    if (next.done === true) return next
    if (typeof next.value === 'number') items += next.value
    else next.value(source)
  }
  return undefined
}

/** Runs `work` to completion, without interruption. */
export const finishWork = <A>(work: Work<A>): A => {
  for (;;) {
    const next = work.next()
    if (next.done === true) return next.value
  }
}

/** Wraps `compute` as `Work` that cannot be interrupted and runs only if its result is needed. */
export function* lazyWork<A>(compute: () => A): Work<A> {
  yield 0
  return compute()
}

export function* mapItems<A, B>(items: Iterable<A>, transform: (item: A) => B): Work<B[]> {
  const results: B[] = []
  for (const item of items) {
    results.push(transform(item))
    yield 1
  }
  return results
}

/** Runs `work` and applies `transform` to its result. */
export function* mapWorkResult<A, B, Read extends AnyRead = never>(
  work: Work<A, Read>,
  transform: (result: A) => B,
): Work<B, Read> {
  return transform(yield* work)
}
