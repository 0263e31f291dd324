/**
 * Caches of results that were computed from immutable values: the only mutable state outside a monitor's state. A step has the same
 * result whether the caches are filled or empty; the simulator checks that by clearing them.
 */

/** The kind of memo. A hit in an `inputs` memo skips a store read or a call of `recordedResult`, so a recording lacks that input. */
type MemoKind = 'values' | 'inputs'

// eslint-disable-next-line no-restricted-syntax -- memos are the one permitted kind of mutable module state
const allMemos: Memo<object, unknown>[] = []

/** A cache indexed by object identity; an entry lives as long as its key. Create memos only at module level: each is registered forever. */
export class Memo<K extends object, V> {
  private readonly kind: MemoKind
  private map = new WeakMap<K, V>()

  constructor(kind: MemoKind = 'values') {
    this.kind = kind
    allMemos.push(this)
  }

  /** Empties all memos of `kind`, or all memos if no kind is given. */
  static clear(kind?: MemoKind): void {
    for (const memo of allMemos) if (kind === undefined || memo.kind === kind) memo.map = new WeakMap()
  }

  get(key: K): V | undefined {
    return this.map.get(key)
  }

  set(key: K, value: V): V {
    this.map.set(key, value)
    return value
  }

  delete(key: K): void {
    this.map.delete(key)
  }
}

export const memoize = <K extends object, V>(compute: (key: K) => V, kind?: MemoKind): ((key: K) => V) => {
  const memo = new Memo<K, V>(kind)
  return (key) => memo.get(key) ?? memo.set(key, compute(key))
}

/** Memoizes a function over a small, fixed set of keys, such as the Ceph releases. Results are never evicted. */
export const memoizeByValue = <K, V>(compute: (key: K) => V): ((key: K) => V) => {
  const table = new Map<K, V>()
  return (key) => table.getOrInsertComputed(key, compute)
}
