/**
 * A persistent map that keeps the order in which its keys were added, like Map. A change gives a new map that shares almost
 * all data with the old one; its cost is about the same for a hundred entries and for a hundred thousand.
 */
import { BTree } from './btree.ts'

/** The allowed key types. All keys of one map must have the same type. */
export type SharedKey = string | number | bigint

type Tree<K extends SharedKey, V> = InstanceType<typeof BTree<K, V>>

const compare = (a: SharedKey, b: SharedKey): number => (a < b ? -1 : a > b ? 1 : 0)

export class SharedMap<K extends SharedKey, V> implements ReadonlyMap<K, V> {
  /** Key → its position in insertion order. */
  private readonly places: Tree<K, number>
  private readonly items: Tree<number, readonly [K, V]>

  private constructor(places: Tree<K, number>, items: Tree<number, readonly [K, V]>) {
    this.places = places
    this.items = items
  }

  static of<K extends SharedKey, V>(entries: Iterable<readonly [K, V]>): SharedMap<K, V> {
    const places = new BTree<K, number>(undefined, compare)
    const items = new BTree<number, readonly [K, V]>(undefined, compare)
    let place = 0
    for (const [key, value] of entries) {
      places.set(key, place)
      items.set(place++, [key, value])
    }
    return new SharedMap(places, items)
  }

  get size(): number {
    return this.items.size
  }

  get(key: K): V | undefined {
    const place = this.places.get(key)
    return place === undefined ? undefined : this.items.get(place)?.[1]
  }

  has(key: K): boolean {
    return this.places.get(key) !== undefined
  }

  with(key: K, value: V): SharedMap<K, V> {
    const items = this.items.clone()
    const place = this.places.get(key)
    if (place !== undefined) {
      items.set(place, [key, value])
      return new SharedMap(this.places, items)
    }
    const last = (items.maxKey() ?? -1) + 1
    items.set(last, [key, value])
    const places = this.places.clone()
    places.set(key, last)
    return new SharedMap(places, items)
  }

  /** Returns the map without `key`; the same map if the key is absent. */
  without(key: K): SharedMap<K, V> {
    const place = this.places.get(key)
    if (place === undefined) return this
    const [places, items] = [this.places.clone(), this.items.clone()]
    places.delete(key)
    items.delete(place)
    return new SharedMap(places, items)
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
    this.items.forEachPair((_place, item) => void visit(item[1], item[0], this))
  }
}

/** Returns whether a value is a Map or a SharedMap. */
export const isMap = (value: unknown): value is ReadonlyMap<unknown, unknown> =>
  value instanceof Map || value instanceof SharedMap
