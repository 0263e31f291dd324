/** Reads thousands of entries in chunks, each chunk from the store's state at the time of that read. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { runWithinBudget, itemsInBytes, type ReadOf, STEP_ITEMS_MAX, type Work } from '#base/work.ts'
import { rethrowMiss } from './read-error.ts'
import type { StoreView } from './view.ts'

/** Work that spans several monitor steps, and may read the store in each of them. */
export type StoreWork<A> = Work<A, ReadOf<StoreView>>

/** Runs `work` to completion against `store`, without interruption. */
export const finishWorkOn = <A>(store: StoreView, work: StoreWork<A>): A =>
  expectDefined(runWithinBudget(work, store, Infinity), 'the result of unlimited work').value

/**
 * Runs `read` on the current store and returns its result. After a cache miss `read` is called again; any other failure aborts the work.
 */
export function* readLater<A>(read: (store: StoreView) => A): StoreWork<A> {
  let outcome: E.Either<unknown, A> | undefined
  yield (store) => {
    outcome = E.tryCatch(
      () => read(store),
      (error) => (rethrowMiss(error), error),
    )
  }
  const result = expectDefined(outcome, 'the result of a read')
  if (E.isLeft(result)) throw result.left
  return result.right
}

type Entry = readonly [key: string, value: Buffer]

/**
 * Calls `visit` for each entry of `range`, in order, until `visit` returns false. `range` must start at `from`, or at its first key if
 * `from` is undefined. An entry that is written meanwhile is seen at most once, with its old or its new value.
 */
export function* forEachInRange(
  range: (store: StoreView, from?: string) => Iterable<Entry>,
  visit: (key: string, value: Buffer) => unknown,
): StoreWork<void> {
  let from: string | undefined
  do {
    const entries = yield* readLater((store) => {
      const chunk: Entry[] = []
      for (const entry of range(store, from)) if (chunk.push(entry) > STEP_ITEMS_MAX) break
      return chunk
    })
    from = entries.length > STEP_ITEMS_MAX ? entries.pop()?.[0] : undefined
    for (const [key, value] of entries) {
      if (visit(key, value) === false) return
      yield itemsInBytes(value.length)
    }
  } while (from !== undefined)
}
