/** Indexes and sums of immutable tables. Each is computed once, and then follows the changes of its table at the cost of those changes. */
import { Memo } from './memo.ts'
import { withEntry, withoutEntry } from './ordered.ts'
import type { SharedKey } from './shared-map.ts'

interface Entries<K, V> {
  forEach(visit: (value: V, key: K) => void): void
}

/** Beyond this many changes, a summary is computed again when it is needed. */
const CARRIED_CHANGES_MAX = 256

/** The summaries of one kind of table. `entryOf` reads an entry of such a table. */
export class Summaries<T extends Entries<K, V>, K, V> {
  private readonly entryOf: (table: T, key: K) => V | undefined
  private readonly carriers: ((before: T, after: T, keys: readonly K[]) => void)[] = []

  constructor(entryOf: (table: T, key: K) => V | undefined) {
    this.entryOf = entryOf
  }

  /** Defines a summary. `include` adds an entry to it, or with the sign -1 takes one out. Call this only at module level. */
  define<S>(empty: S, include: (summary: S, value: V, key: K, sign: 1 | -1) => S): (table: T) => S {
    const memo = new Memo<T, S>()
    const withEntryOf = (summary: S, table: T, key: K, sign: 1 | -1): S => {
      const value = this.entryOf(table, key)
      return value === undefined ? summary : include(summary, value, key, sign)
    }
    this.carriers.push((before, after, keys) => {
      const known = memo.get(before)
      if (known === undefined) return
      const without = keys.reduce<S>((summary, key) => withEntryOf(summary, before, key, -1), known)
      memo.set(
        after,
        keys.reduce((summary, key) => withEntryOf(summary, after, key, 1), without),
      )
    })
    return (table) => {
      const known = memo.get(table)
      if (known !== undefined) return known
      let summary = empty
      table.forEach((value, key) => (summary = include(summary, value, key, 1)))
      return memo.set(table, summary)
    }
  }

  /** Defines an index from a name to the key of the entry that has it. No two entries may have the same name. */
  index<N extends SharedKey>(nameOf: (value: V) => N | undefined): (table: T) => ReadonlyMap<N, K> {
    return this.define<ReadonlyMap<N, K>>(new Map(), (index, value, key, sign) => {
      const name = nameOf(value)
      if (name === undefined) return index
      return sign > 0 ? withEntry(index, name, key) : withoutEntry(index, name)
    })
  }

  /** Defines the sums of an amount for each group of entries. A sum of 0 is absent. */
  sums<G extends SharedKey>(
    partOf: (value: V) => readonly [group: G, amount: number],
  ): (table: T) => ReadonlyMap<G, number> {
    return this.define<ReadonlyMap<G, number>>(new Map(), (sums, value, _key, sign) => {
      const [group, amount] = partOf(value)
      const sum = (sums.get(group) ?? 0) + sign * amount
      return sum === 0 ? withoutEntry(sums, group) : withEntry(sums, group, sum)
    })
  }

  /** Returns `after`, which differs from `before` only in the entries `keys`, and updates the summaries that `before` has. */
  carry(before: T, after: T, keys: Iterable<K>): T {
    const changed = [...new Set(keys)]
    if (after !== before && changed.length <= CARRIED_CHANGES_MAX)
      for (const carry of this.carriers) carry(before, after, changed)
    return after
  }
}

export const summariesOfMaps = <K, V>(): Summaries<ReadonlyMap<K, V>, K, V> =>
  new Summaries((map, key) => map.get(key))
