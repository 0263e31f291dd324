/**
 * Comparators in the order of Ceph's std::map: numbers by value, strings by the bytes of their encoding.
 */
import { type SharedKey, SharedMap } from './shared-map.ts'
import { wireBytes } from './text.ts'

export type Compare<A> = (a: A, b: A) => number

export const byNumber: Compare<number> = (a, b) => a - b
export const byBigint: Compare<bigint> = (a, b) => (a < b ? -1 : a > b ? 1 : 0)

// The first surrogate. At and above this code unit, text sorts differently in UTF-16 and in UTF-8.
const FIRST_SURROGATE = 0xd800

export const byBytes: Compare<string> = (a, b) => {
  const end = Math.min(a.length, b.length)
  let at = 0
  while (at < end && a.charCodeAt(at) === b.charCodeAt(at)) at++
  if (at === end) return a.length - b.length
  const [unitA, unitB] = [a.charCodeAt(at), b.charCodeAt(at)]
  return unitA < FIRST_SURROGATE && unitB < FIRST_SURROGATE
    ? unitA - unitB
    : wireBytes(a).compare(wireBytes(b))
}

const NOT_ASCII = /[\x80-\uffff]/

/** Returns a sort key for `text`: comparing such keys with `<` gives the order of `byBytes`, but is much faster. */
export const byteOrderKey = (text: string): string =>
  NOT_ASCII.test(text) ? wireBytes(text).toString('latin1') : text

/** Compares with `<`; for the keys that `byteOrderKey` returns. */
export const byCodeUnits: Compare<string> = (a, b) => (a < b ? -1 : a === b ? 0 : 1)

/** Returns the entries of a map, sorted by key. */
export const sortedEntries = <K, V>(
  map: ReadonlyMap<K, V>,
  compare: Compare<K>,
): readonly (readonly [K, V])[] => [...map].sort((a, b) => compare(a[0], b[0]))

/**
 * Binary search in a list in which all items that satisfy `isBefore` come first. Returns the index of the first item that does not satisfy
 * it, or the length of the list.
 */
export const firstNotBefore = <A extends object>(
  list: readonly A[],
  isBefore: (item: A) => boolean,
): number => {
  let [low, high] = [0, list.length]
  while (low < high) {
    const middle = (low + high) >> 1
    const item = list[middle]
    if (item !== undefined && isBefore(item)) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns whether two lists have the same numbers in the same order. */
export const sameNumbers = (a: readonly number[], b: readonly number[]): boolean => {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}

/** Returns whether two lists have the same strings in the same order. */
export const sameStrings = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((item, i) => item === b[i])

/** Returns whether two maps have the same keys with the same values, in any order. */
export const sameEntries = <K, V>(a: ReadonlyMap<K, V>, b: ReadonlyMap<K, V>): boolean =>
  a.size === b.size && [...a].every(([key, value]) => b.get(key) === value)

/** The minimum size at which an updated map shares data with the original map instead of copying it. */
const SHARED_SIZE_MIN = 64

/** Returns `map` with `key` set. A new key comes last in iteration order. */
export const withEntry = <K extends SharedKey, V>(
  map: ReadonlyMap<K, V>,
  key: K,
  value: V,
): ReadonlyMap<K, V> => {
  if (map instanceof SharedMap) return map.with(key, value)
  return map.size < SHARED_SIZE_MIN ? new Map(map).set(key, value) : SharedMap.of(map).with(key, value)
}

/** Returns a copy of `map` with all `entries` set, for many changes at once. If `entries` is empty, the result is `map` itself. */
export const withEntries = <K extends SharedKey, V>(
  map: ReadonlyMap<K, V>,
  entries: readonly (readonly [K, V])[],
): ReadonlyMap<K, V> => {
  if (entries.length === 0) return map
  const copy = new Map(map)
  for (const [key, value] of entries) copy.set(key, value)
  return copy
}

/**
 * Returns `map` with all `entries` set, at a cost proportional to their number: a few are set one by one with structural sharing, and for
 * many the map is copied once.
 */
export const withAll = <K extends SharedKey, V>(
  map: ReadonlyMap<K, V>,
  entries: readonly (readonly [K, V])[],
): ReadonlyMap<K, V> =>
  entries.length >= Math.max(map.size, SHARED_SIZE_MIN)
    ? withEntries(map, entries)
    : entries.reduce((all, [key, value]) => withEntry(all, key, value), map)

/** Returns `map` without `key`; the same map if it has no such key. */
export const withoutEntry = <K extends SharedKey, V>(map: ReadonlyMap<K, V>, key: K): ReadonlyMap<K, V> => {
  if (!map.has(key)) return map
  if (map instanceof SharedMap) return map.without(key)
  if (map.size >= SHARED_SIZE_MIN) return SharedMap.of(map).without(key)
  const copy = new Map(map)
  copy.delete(key)
  return copy
}

/** The number of map entries that can be copied in the time of one change with structural sharing. */
const COPIES_PER_CHANGE = 16

/**
 * Applies `changes` to a copy of `map`; the value undefined removes a key. The cost is proportional to the number of changes. Returns `map`
 * itself if there are none.
 */
export const withChangedEntries = <K extends SharedKey, V>(
  map: ReadonlyMap<K, V>,
  changes: readonly (readonly [K, V | undefined])[],
): ReadonlyMap<K, V> => {
  if (changes.length * COPIES_PER_CHANGE <= map.size)
    return changes.reduce(
      (all, [key, value]) => (value === undefined ? withoutEntry(all, key) : withEntry(all, key, value)),
      map,
    )
  const copy = new Map(map)
  for (const [key, value] of changes)
    if (value === undefined) copy.delete(key)
    else copy.set(key, value)
  return copy
}

/** Returns the last `count` items. Unlike `slice(-count)`, it returns none for a count of 0. */
export const lastItems = <A>(items: readonly A[], count: number): readonly A[] =>
  items.slice(Math.max(0, items.length - count))
