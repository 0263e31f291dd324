/**
 * A mutable copy of a CRUSH map, for editing. A draft never outlives the function that creates it: that function takes an immutable
 * map and returns an immutable map.
 *
 * Source: ceph src/crush/builder.c, CrushWrapper.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { buildBucket, type BucketContent, contentOf, defaultAlg, isSameStraw2 } from './bucket.ts'
import {
  type BucketAlg,
  type ChooseArg,
  CRUSH_HASH_RJENKINS1,
  type CrushBucket,
  type CrushMap,
  type CrushRule,
  type CrushTunables,
  itemWeight,
} from './crush-map.ts'
import { positionsOf, recomputeWeightSets } from './weight-set.ts'

export type CrushEditError =
  'EINVAL' | 'ENOENT' | 'EEXIST' | 'ENOTEMPTY' | 'EBUSY' | 'ELOOP' | 'EOVERFLOW' | 'ENOTSUP'

/** The result of editing a draft. */
export type CrushEdit = E.Either<CrushEditError, void>
export const EDIT_OK: CrushEdit = E.right(undefined)

// The bucket array starts with eight slots and then doubles.
const SLOTS_INITIAL = 8

const sum = (a: number, b: number): number => a + b

export class CrushDraft {
  maxDevices: number
  readonly buckets: (CrushBucket | undefined)[]
  readonly rules: (CrushRule | undefined)[]
  readonly typeNames: ReadonlyMap<number, string>
  readonly itemNames: Map<number, string>
  readonly ruleNames: Map<number, string>
  tunables: CrushTunables
  readonly deviceClasses: Map<number, number>
  readonly classNames: Map<number, string>
  classBuckets: Map<number, ReadonlyMap<number, number>>
  readonly chooseArgs: Map<bigint, Map<number, ChooseArg>>
  private hasStaleWeightSets = false
  /** Item → ids of the buckets that hold it; see `withParentIndex`. */
  private parentIds: ReadonlyMap<number, readonly number[]> | undefined

  constructor(map: CrushMap) {
    this.maxDevices = map.maxDevices
    this.buckets = [...map.buckets]
    this.rules = [...map.rules]
    this.typeNames = map.typeNames
    this.itemNames = new Map(map.itemNames)
    this.ruleNames = new Map(map.ruleNames)
    this.tunables = map.tunables
    this.deviceClasses = new Map(map.deviceClasses)
    this.classNames = new Map(map.classNames)
    this.classBuckets = new Map(map.classBuckets)
    this.chooseArgs = new Map([...map.chooseArgs].map(([id, args]) => [id, new Map(args)]))
  }

  /** Recomputes the sums in weight sets, if a weight has changed since the last call. */
  recomputeWeightSets(): void {
    if (this.hasStaleWeightSets) recomputeWeightSets(this)
    this.hasStaleWeightSets = false
  }

  /** Finishes the edit and returns the resulting map. */
  done(): CrushMap {
    this.recomputeWeightSets()
    const { maxDevices, buckets, rules, typeNames, itemNames, ruleNames, tunables } = this
    const { deviceClasses, classNames, classBuckets, chooseArgs } = this
    return {
      maxDevices,
      buckets,
      rules,
      typeNames,
      itemNames,
      ruleNames,
      tunables,
      deviceClasses,
      classNames,
      classBuckets,
      chooseArgs,
    }
  }

  removeRule(id: number): void {
    this.rules[id] = undefined
    this.ruleNames.delete(id)
  }

  /**
   * Whether an item, rule or class has an empty name. Such a name cannot be encoded: a decoder would read it as the upper half of a 64-bit
   * key.
   */
  hasEmptyName(): boolean {
    return [this.itemNames, this.ruleNames, this.classNames].some((names) => [...names.values()].includes(''))
  }

  bucket(id: number): CrushBucket | undefined {
    return id < 0 ? this.buckets[-1 - id] : undefined
  }

  idOfName(name: string): number | undefined {
    for (const [id, itemName] of this.itemNames) if (itemName === name) return id
    return undefined
  }

  /** Buckets that hold `item`, lowest index first. */
  parentsOf(item: number): readonly CrushBucket[] {
    if (this.parentIds !== undefined)
      return (this.parentIds.get(item) ?? []).flatMap((id) => this.bucket(id) ?? [])
    return this.buckets.filter((bucket): bucket is CrushBucket => bucket?.items.includes(item) === true)
  }

  /**
   * Runs `edit` with an index of each item's parents, so that `parentsOf` need not search all buckets. `edit` may change weights, but must
   * not add or remove items.
   */
  withParentIndex(edit: () => void): void {
    const parentIds = new Map<number, number[]>()
    for (const bucket of this.buckets)
      for (const item of bucket?.items ?? []) {
        const ids = parentIds.get(item)
        if (bucket === undefined || ids?.at(-1) === bucket.id) continue
        if (ids === undefined) parentIds.set(item, [bucket.id])
        else ids.push(bucket.id)
      }
    this.parentIds = parentIds
    edit()
    this.parentIds = undefined
  }

  /** The bucket with the lowest index that holds `item`, shadow buckets excluded. */
  parentOf(item: number): CrushBucket | undefined {
    return this.parentsOf(item).find(({ id }) => !this.itemNames.get(id)?.includes('~'))
  }

  /** Adds a bucket in the first free slot and returns its id. `alg` defaults to the best allowed algorithm. The items get weight 0. */
  addBucket(type: number, items: readonly number[], alg = defaultAlg(this.tunables)): number {
    const freeSlot = this.buckets.findIndex((bucket) => bucket === undefined)
    const slot = freeSlot < 0 ? this.buckets.length : freeSlot
    this.putBucket(-1 - slot, type, alg, { items, weights: items.map(() => 0) })
    if (items.length > 0)
      for (const args of this.chooseArgs.values()) {
        const row = items.map(() => 0)
        args.set(slot, { weightSet: Array.from({ length: positionsOf(args) }, () => row), ids: [] })
      }
    return -1 - slot
  }

  /** Creates a bucket with this id, without weight sets. If `previous` equals the new bucket, `previous` is reused. */
  putBucket(id: number, type: number, alg: BucketAlg, content: BucketContent, previous?: CrushBucket): void {
    while (-1 - id >= this.buckets.length) this.grow()
    const header = { id, type, hash: CRUSH_HASH_RJENKINS1, weight: content.weights.reduce(sum, 0) }
    const bucket = buildBucket(header, alg, content, this.tunables.strawCalcVersion)
    this.buckets[-1 - id] = previous !== undefined && isSameStraw2(previous, bucket) ? previous : bucket
  }

  private grow(): void {
    const target = this.buckets.length === 0 ? SLOTS_INITIAL : this.buckets.length * 2
    while (this.buckets.length < target) this.buckets.push(undefined)
  }

  /** Deletes a bucket with its name, classes and weight sets; its items are not changed. */
  dropBucket(id: number): void {
    this.emptySlot(id)
    this.itemNames.delete(id)
    this.classBuckets.delete(id)
    this.deviceClasses.delete(id)
  }

  /** Deletes a bucket and its weight sets, but keeps its name and classes. */
  emptySlot(id: number): void {
    this.buckets[-1 - id] = undefined
    for (const args of this.chooseArgs.values()) args.delete(-1 - id)
  }

  // Replaces the content of a bucket and adds `weightDelta` to its weight.
  private replaceContent(
    id: number,
    change: (content: BucketContent) => BucketContent,
    weightDelta: number,
  ): void {
    const bucket = expectDefined(this.bucket(id), `CRUSH bucket ${id}`)
    const header = { id, type: bucket.type, hash: bucket.hash, weight: bucket.weight + weightDelta }
    const content = change(contentOf(bucket))
    this.buckets[-1 - id] = buildBucket(header, bucket.alg, content, this.tunables.strawCalcVersion)
  }

  /** Appends an item to a bucket and to its weight sets. The bucket must be able to grow; see `canGrow`. */
  addItem(bucketId: number, item: number, weight: number): void {
    this.replaceContent(
      bucketId,
      ({ items, weights }) => ({ items: [...items, item], weights: [...weights, weight] }),
      weight,
    )
    this.updateChooseArgs(bucketId, ({ weightSet, ids }) => ({
      weightSet: weightSet.map((row) => [...row, weight]),
      ids: ids.length === 0 ? ids : [...ids, item],
    }))
  }

  /** Removes the first occurrence of an item. */
  removeItem(bucketId: number, item: number): void {
    const bucket = expectDefined(this.bucket(bucketId), `CRUSH bucket ${bucketId}`)
    const position = bucket.items.indexOf(item)
    const withoutPosition = <A>(list: readonly A[]): readonly A[] => list.filter((_, i) => i !== position)
    this.replaceContent(
      bucketId,
      ({ items, weights }) => ({ items: withoutPosition(items), weights: withoutPosition(weights) }),
      -Math.min(bucket.weight, itemWeight(bucket, position)),
    )
    this.updateChooseArgs(bucketId, ({ weightSet, ids }) => ({
      weightSet: weightSet.map(withoutPosition),
      ids: withoutPosition(ids),
    }))
  }

  private updateChooseArgs(bucketId: number, change: (arg: ChooseArg) => ChooseArg): void {
    for (const args of this.chooseArgs.values()) {
      const arg = args.get(-1 - bucketId)
      if (arg !== undefined) args.set(-1 - bucketId, change(arg))
    }
  }

  /**
   * Sets the weight of an item in one bucket, and updates the sums in the buckets above. With `weightSets`, the weight is
   * also set in the bucket's weight sets. Returns false if the bucket does not contain the item.
   */
  setWeight(bucketId: number, item: number, weight: number, weightSets: boolean): boolean {
    if (!this.setWeightWithoutPropagation(bucketId, item, weight, weightSets)) return false
    this.propagateWeight(bucketId)
    return true
  }

  /** Like `setWeight`, but leaves the sums in the ancestors to the caller, who can update them with `propagateWeight`. */
  setWeightWithoutPropagation(bucketId: number, item: number, weight: number, weightSets: boolean): boolean {
    const bucket = this.bucket(bucketId)
    const position = bucket?.items.indexOf(item) ?? -1
    if (bucket === undefined || position < 0) return false
    const isUniform = bucket.alg === 'uniform'
    const weightDelta = (weight - itemWeight(bucket, position)) * (isUniform ? bucket.items.length : 1)
    this.replaceContent(
      bucketId,
      ({ items, weights }) => ({
        items,
        weights: weights.map((oldWeight, i) => (isUniform || i === position ? weight : oldWeight)),
      }),
      weightDelta,
    )
    if (weightSets)
      this.updateChooseArgs(bucketId, (arg) => ({
        ...arg,
        weightSet: arg.weightSet.map((row) => row.with(position, weight)),
      }))
    this.hasStaleWeightSets = true
    return true
  }

  /** Propagates a bucket's weight to its ancestors. */
  propagateWeight(bucketId: number): void {
    const bucketWeight = this.bucket(bucketId)?.weight ?? 0
    for (const parent of this.parentsOf(bucketId)) this.setWeight(parent.id, bucketId, bucketWeight, false)
  }

  /** Whether `item` is `root` or below it. */
  contains(root: number, item: number): boolean {
    return root === item || (this.bucket(root)?.items.some((child) => this.contains(child, item)) ?? false)
  }
}
