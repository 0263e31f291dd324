/**
 * A computation that may be too long for one step. It yields wherever it may be interrupted, with the number of items (entries,
 * lines, PGs) since the last time. These numbers decide whether it becomes a job, so they depend on no cache and on no secret.
 */
export type Work<A, Read extends AnyRead = never> = Generator<number | Read, A, undefined>

/** Yielded to read from the store as it is by then. If it throws, it is called again. */
export type ReadOf<Source> = (source: Source) => void
export type AnyRead = ReadOf<never>

/** The items that one step handles before it leaves the rest to the scheduler. */
export const STEP_ITEMS_MAX = 256

/** A value counts as several items if it is large. */
export const itemsInBytes = (bytes: number): number => 1 + (bytes >>> 12)

/** The result, if it takes no more than `itemsMax`. Otherwise `work` can be continued. */
export const attempt = <A, Source>(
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

/** Does all of the work at once. */
export const finished = <A>(work: Work<A>): A => {
  for (;;) {
    const next = work.next()
    if (next.done === true) return next.value
  }
}

/** Work that is done in one piece, and only if its result is needed. */
export function* atOnce<A>(compute: () => A): Work<A> {
  yield 0
  return compute()
}

export function* mapped<A, B>(items: Iterable<A>, change: (item: A) => B): Work<B[]> {
  const results: B[] = []
  for (const item of items) {
    results.push(change(item))
    yield 1
  }
  return results
}

/** `work`, with its result changed. */
export function* afterwards<A, B, Read extends AnyRead = never>(
  work: Work<A, Read>,
  change: (result: A) => B,
): Work<B, Read> {
  return change(yield* work)
}
