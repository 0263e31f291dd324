/**
 * A persistent map, sorted by key. A change gives a new table that shares almost all data with the old one; its
 * cost is about the same for ten entries and for ten thousand.
 */
import { BTree } from './btree.ts'
import type { SharedKey } from './shared-map.ts'

type Tree<K extends SharedKey, V> = InstanceType<typeof BTree<K, V>>

const compare = (a: SharedKey, b: SharedKey): number => (a < b ? -1 : a > b ? 1 : 0)

export class Table<K extends SharedKey, V> implements ReadonlyMap<K, V> {
  private readonly tree: Tree<K, V>

  private constructor(tree: Tree<K, V>) {
    this.tree = tree
  }

  static empty<K extends SharedKey, V>(): Table<K, V> {
    return new Table(new BTree<K, V>(undefined, compare))
  }

  static of<K extends SharedKey, V>(entries: Iterable<readonly [K, V]>): Table<K, V> {
    const tree = new BTree<K, V>(undefined, compare)
    for (const [key, value] of entries) tree.set(key, value)
    return new Table(tree)
  }

  withAll(entries: Iterable<readonly [K, V]>): Table<K, V> {
    const tree = this.tree.clone()
    for (const [key, value] of entries) tree.set(key, value)
    return new Table(tree)
  }

  get size(): number {
    return this.tree.size
  }

  /** The smallest key; undefined if the table is empty. */
  get firstKey(): K | undefined {
    return this.tree.minKey()
  }

  get lastKey(): K | undefined {
    return this.tree.maxKey()
  }

  lastKeyBelow(limit: K): K | undefined {
    return this.tree.nextLowerKey(limit)
  }

  get(key: K): V | undefined {
    return this.tree.get(key)
  }

  has(key: K): boolean {
    return this.tree.has(key)
  }

  with(key: K, value: V): Table<K, V> {
    const tree = this.tree.clone()
    tree.set(key, value)
    return new Table(tree)
  }

  /** Returns the table without `key`; the same table if the key is absent. */
  without(key: K): Table<K, V> {
    if (!this.tree.has(key)) return this
    const tree = this.tree.clone()
    tree.delete(key)
    return new Table(tree)
  }

  /** Returns the table with all of `keys` removed. */
  withoutAll(keys: Iterable<K>): Table<K, V> {
    const tree = this.tree.clone()
    for (const key of keys) tree.delete(key)
    return new Table(tree)
  }

  /** Returns the table of the entries that satisfy `keep`. When many entries are removed, this is faster than `withoutAll`. */
  filter(keep: (value: V, key: K) => boolean): Table<K, V> {
    return new Table(this.tree.filter((key, value) => keep(value, key), true))
  }

  entries(): MapIterator<[K, V]> {
    return this.tree.entries() as MapIterator<[K, V]>
  }

  /** Returns the keys in ascending order, starting at `first` if it is given. */
  keys(first?: K): MapIterator<K> {
    return this.tree.keys(first) as MapIterator<K>
  }

  /** Returns the values in key order, starting at the key `first` if it is given. */
  values(first?: K): MapIterator<V> {
    return this.tree.values(first) as MapIterator<V>
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries()
  }

  forEach(visit: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    this.tree.forEachPair((key, value) => void visit(value, key, this))
  }
}
