/**
 * The only mutable state outside a monitor's state: results that were computed from immutable values. A step gives the same with
 * them as without; the simulator checks that by clearing them.
 */

/** A hit in a memo of `inputs` saves a read of the store or a tapped computation, which a recording then lacks. */
type Kind = 'values' | 'inputs'

// eslint-disable-next-line no-restricted-syntax -- see above
const all: Memo<object, unknown>[] = []

/** By the identity of the key, and for as long as that lives. Only for constants of a module. */
export class Memo<K extends object, V> {
  private readonly kind: Kind
  private map = new WeakMap<K, V>()

  constructor(kind: Kind = 'values') {
    this.kind = kind
    all.push(this)
  }

  /** Empties those of one kind, or all. */
  static clear(kind?: Kind): void {
    for (const memo of all) if (kind === undefined || memo.kind === kind) memo.map = new WeakMap()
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

export const memoize = <K extends object, V>(compute: (key: K) => V, kind?: Kind): ((key: K) => V) => {
  const memo = new Memo<K, V>(kind)
  return (key) => memo.get(key) ?? memo.set(key, compute(key))
}

/** For the few keys that the code itself has, such as releases. Results are never dropped. */
export const tabulate = <K, V>(compute: (key: K) => V): ((key: K) => V) => {
  const table = new Map<K, V>()
  return (key) => {
    let value = table.get(key)
    if (value === undefined) table.set(key, (value = compute(key)))
    return value
  }
}
