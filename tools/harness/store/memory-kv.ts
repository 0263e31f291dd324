/** A store that lives as long as its process: for tests and simulations. */
import * as E from 'fp-ts/lib/Either.js'
import { combinedKey, splitKey } from '#ceph/store/key.ts'
import { mustRead } from '#ceph/store/read-error.ts'
import type { StoreError } from '#ceph/store/store-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { StorePerfCounters } from '#io/rocksdb/store-measures.ts'

/** Combined keys with their values, from the first key that is not below `from`. */
export function* entriesFrom(
  view: StoreView,
  from: string,
): Generator<readonly [key: string, value: Buffer]> {
  const position = from.includes('\0') ? splitKey(from) : ([from, ''] as const)
  const first = view.get(...position)
  if (first !== undefined) yield [combinedKey(...position), first]
  for (const [prefix, key, value] of view.after(position)) yield [combinedKey(prefix, key), value]
}

/** A store with the contents of `view`, empty by default. */
export const memoryKv = (view = StoreView.empty): Kv => {
  let current = view
  let isOpen = true
  const readCounts = { memory: 0, disk: 0 }
  const read = <A>(run: () => A): A => {
    readCounts.memory += 1
    return mustRead(whenOpen(run))
  }
  const whenOpen = <A>(run: () => A): E.Either<StoreError, A> =>
    isOpen ? E.right(run()) : E.left({ _tag: 'StoreClosed', path: 'memory' })
  const later =
    <A>(run: () => A) =>
    (): Promise<E.Either<StoreError, A>> =>
      Promise.resolve(whenOpen(run))
  return {
    disk: {
      get: (key) => read(() => current.get(...splitKey(key))),
      has: (key) => read(() => current.has(...splitKey(key))),
      *entries(from) {
        const view = mustRead(whenOpen(() => current))
        for (const [key, value] of entriesFrom(view, from)) yield { key, value: () => value }
      },
    },
    setBlockingReads: () => undefined,
    readCounts,
    measures: new StorePerfCounters(),
    load: () => later(() => undefined),
    commit: (transaction) =>
      later(() => {
        current = current.apply(transaction)
      }),
    liveTableBytes: later(() => 0),
    dropCaches: later(() => undefined),
    compact: later(() => undefined),
    checkpoint: () => later(() => undefined),
    close: later(() => {
      isOpen = false
    }),
  }
}
