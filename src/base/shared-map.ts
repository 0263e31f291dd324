/**
 * A persistent map that iterates in insertion order, like Map. A change gives a new map that shares almost
 * all data with the old one; its cost is about the same for a hundred entries and for a hundred thousand.
 *
 * `OrderedMap` of Immutable.js does the same, but its changes are slower, and single removals from a large map pause for much longer.
 */
import { BTree } from './btree.ts'

/** The allowed key types. All keys of one map must have the same type. */
export type SharedKey = string | number | bigint

type Tree<K extends SharedKey, V> = InstanceType<typeof BTree<K, V>>

const compare = (a: SharedKey, b: SharedKey): number => (a < b ? -1 : a > b ? 1 : 0)

export class SharedMap<K extends SharedKey, V> implements ReadonlyMap<K, V> {
  /** Key → its position in insertion order. */
  private readonly positions: Tree<K, number>
  private readonly items: Tree<number, readonly [K, V]>

  private constructor(positions: Tree<K, number>, items: Tree<number, readonly [K, V]>) {
    this.positions = positions
    this.items = items
  }

  static of<K extends SharedKey, V>(entries: Iterable<readonly [K, V]>): SharedMap<K, V> {
    const positions = new BTree<K, number>(undefined, compare)
    const items = new BTree<number, readonly [K, V]>(undefined, compare)
    let position = 0
    for (const [key, value] of entries) {
      positions.set(key, position)
      items.set(position++, [key, value])
    }
    return new SharedMap(positions, items)
  }

  get size(): number {
    return this.items.size
  }

  get(key: K): V | undefined {
    const position = this.positions.get(key)
    return position === undefined ? undefined : this.items.get(position)?.[1]
  }

  has(key: K): boolean {
    return this.positions.get(key) !== undefined
  }

  with(key: K, value: V): SharedMap<K, V> {
    const items = this.items.clone()
    const position = this.positions.get(key)
    if (position !== undefined) {
      items.set(position, [key, value])
      return new SharedMap(this.positions, items)
    }
    const last = (items.maxKey() ?? -1) + 1
    items.set(last, [key, value])
    const positions = this.positions.clone()
    positions.set(key, last)
    return new SharedMap(positions, items)
  }

  /** Returns the map without `key`; the same map if the key is absent. */
  without(key: K): SharedMap<K, V> {
    const position = this.positions.get(key)
    if (position === undefined) return this
    const [positions, items] = [this.positions.clone(), this.items.clone()]
    positions.delete(key)
    items.delete(position)
    return new SharedMap(positions, items)
  }

  *entries(): MapIterator<[K, V]> {
    for (const item of this.items.values()) yield [item[0], item[1]]
  }

  *keys(): MapIterator<K> {
    for (const item of this.items.values()) yield item[0]
  }

  *values(): MapIterator<V> {
    for (const item of this.items.values()) yield item[1]
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries()
  }

  forEach(visit: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    this.items.forEachPair((_position, item) => void visit(item[1], item[0], this))
  }
}

/** Returns whether a value is a Map or a SharedMap. */
export const isMap = (value: unknown): value is ReadonlyMap<unknown, unknown> =>
  value instanceof Map || value instanceof SharedMap
