/** Reads thousands of entries in portions, each from the store as it is in the step that reads it. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant, known } from '../base/assert.ts'
import type { ReadOf, Work } from '../base/work.ts'
import { mustRead, passMiss, UnreadError } from './unread.ts'
import type { StoreView } from './view.ts'

/** Work that reads the store in later steps too. */
export type StoreWork<A> = Work<A, ReadOf<StoreView>>

export const RANGE_PORTION = 256
/** Units of work to read an entry of a few kilobytes. */
const ENTRY_WORK = 1 / 4

type Entry = readonly [key: string, value: Buffer]

interface Portion {
  readonly entries: readonly Entry[]
  /** The key that follows them; undefined at the end of the prefix. */
  readonly next: string | undefined
}

/** Up to `count` entries of `prefix`, from the key `from` on. */
export const portionOf = (store: StoreView, prefix: string, from: string, count: number): Portion => {
  const entries: Entry[] = []
  for (const entry of store.range(prefix, from)) {
    if (entries.length === count) return { entries, next: entry[0] }
    entries.push(entry)
  }
  return { entries, next: undefined }
}

/**
 * Calls `visit`, which takes `units` of work, for each entry of `prefix`, in order of the keys. `first` is the store of the step
 * in which the work begins. An entry that is written meanwhile is seen with its old or its new value, and at most once.
 */
export function* eachInRange(
  first: StoreView,
  prefix: string,
  units: number,
  visit: (key: string, value: Buffer) => void,
): StoreWork<void> {
  for (let from: string | undefined = ''; from !== undefined;) {
    const { entries, next }: Portion = yield* portionFrom(first, prefix, from)
    for (const [key, value] of entries) {
      visit(key, value)
      yield units
    }
    from = next
  }
}

const portionFrom = (first: StoreView, prefix: string, from: string): StoreWork<Portion> =>
  readLater(
    first,
    (store) => portionOf(store, prefix, from, RANGE_PORTION),
    ({ entries }) => entries.length * ENTRY_WORK,
  )

/** The result of `read` on the store of the step that gets here. A miss ends the step; any other failure ends the work. */
export function* readLater<A>(
  first: StoreView,
  read: (store: StoreView) => A,
  workOf: (result: A) => number,
): StoreWork<A> {
  let outcome: E.Either<UnreadError['why'], A> | undefined
  yield (store = first) => {
    try {
      outcome = E.right(read(store))
    } catch (error) {
      passMiss(error)
      invariant(error instanceof UnreadError, `reading the store has failed: ${String(error)}`)
      outcome = E.left(error.why)
    }
    return E.isRight(outcome) ? workOf(outcome.right) : 0
  }
  return mustRead(known(outcome, 'the result of a read'))
}
