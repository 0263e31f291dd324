/**
 * Builds a bucket of any algorithm from its items and weights, and computes the data that the algorithm derives from them: the sums of
 * a list bucket, the node weights of a tree bucket, and the straw lengths of a straw bucket.
 *
 * Differs (output): when an item is removed from a CRUSH bucket of algorithm `tree`, Monclave leaves no empty slot in the bucket; Ceph
 * does.
 * Source: ceph src/crush/builder.c crush_make_*_bucket, crush_calc_straw.
 */
import { sameNumbers } from '#base/ordered.ts'
import {
  BUCKET_ALG,
  type BucketAlg,
  type CrushBucket,
  type CrushTunables,
  itemWeight,
  treeNode,
} from './crush-map.ts'

/** The items of a bucket and their weights, as parallel arrays. */
export interface BucketContent {
  readonly items: readonly number[]
  readonly weights: readonly number[]
}

export const contentOf = (bucket: CrushBucket): BucketContent => ({
  items: bucket.items,
  weights:
    'itemWeights' in bucket
      ? bucket.itemWeights
      : bucket.items.map((_, position) => itemWeight(bucket, position)),
})

type BucketHeader = Pick<CrushBucket, 'id' | 'type' | 'hash' | 'weight'>

/**
 * Builds a bucket with the algorithm `alg`. The caller passes the total weight, because Ceph adjusts that weight incrementally.
 * Result: a uniform bucket uses the weight of its first item for all items.
 */
export const buildBucket = (
  { id, type, hash, weight }: BucketHeader,
  alg: BucketAlg,
  { items, weights: itemWeights }: BucketContent,
  strawCalcVersion: number,
): CrushBucket => {
  // straw2 is the usual algorithm, and is built without an object spread, which takes several times as long.
  if (alg === 'straw2') return { id, type, hash, weight: weight >>> 0, items, alg, itemWeights }
  const base = { id, type, hash, weight: weight >>> 0, items }
  switch (alg) {
    case 'uniform':
      return { ...base, alg, itemWeight: itemWeights[0] ?? 0 }
    case 'list':
      return { ...base, alg, itemWeights, sumWeights: runningSums(itemWeights) }
    case 'tree':
      return { ...base, alg, nodeWeights: computeNodeWeights(itemWeights) }
    case 'straw':
      return { ...base, alg, itemWeights, straws: computeStraws(itemWeights, strawCalcVersion) }
  }
}

/** Whether both buckets are straw2 and equal. Buckets of the other algorithms are rare, and are not compared. */
export const isSameStraw2 = (a: CrushBucket, b: CrushBucket): boolean =>
  a.alg === 'straw2' &&
  b.alg === 'straw2' &&
  a.id === b.id &&
  a.type === b.type &&
  a.hash === b.hash &&
  a.weight === b.weight &&
  sameNumbers(a.items, b.items) &&
  sameNumbers(a.itemWeights, b.itemWeights)

/**
 * Whether items can be added. All items of a uniform bucket have the same weight, and Ceph crashes when a new item has
 * a different weight. A tree bucket holds at most 64 items and has never been recommended.
 */
export const canGrow = ({ alg }: CrushBucket): boolean => alg !== 'uniform' && alg !== 'tree'

const PREFERRED_ALGS: readonly BucketAlg[] = ['straw2', 'straw', 'list']

/** The algorithm of new buckets. Source: ceph src/crush/CrushWrapper.h get_default_bucket_alg. */
export const defaultAlg = ({ allowedBucketAlgs }: CrushTunables): BucketAlg =>
  PREFERRED_ALGS.find((alg) => (allowedBucketAlgs & (1 << BUCKET_ALG[alg])) !== 0) ?? 'straw2'

const runningSums = (weights: readonly number[]): readonly number[] => {
  let sum = 0
  return weights.map((weight) => (sum = (sum + weight) >>> 0))
}

// Leaves have odd numbers; the parent of a node is found by the lowest bit that is set.
const parentNode = (node: number): number => {
  const bit = node & -node
  return (node & (bit << 1)) === 0 ? node + bit : node - bit
}

const computeNodeWeights = (weights: readonly number[]): readonly number[] => {
  if (weights.length === 0) return []
  const depth = 1 + Math.ceil(Math.log2(weights.length))
  const nodes = Array.from({ length: 1 << depth }, () => 0)
  for (const [position, weight] of weights.entries()) {
    let node = treeNode(position)
    for (let level = 0; level < depth; level++) {
      nodes[node] = ((nodes[node] ?? 0) + weight) >>> 0
      node = parentNode(node)
    }
  }
  return nodes
}

/**
 * Computes the straw lengths: 1.0 for the lightest item; for a heavier item, the length depends on the weight of the lighter
 * items. Version 0 of the calculation handles equal weights separately.
 * Units: 16.16 fixed point.
 */
const computeStraws = (weights: readonly number[], version: number): readonly number[] => {
  const straws = weights.map(() => 0)
  const order = [...weights.keys()].sort((a, b) => (weights[a] ?? 0) - (weights[b] ?? 0))
  const weightAt = (rank: number): number => weights[order[rank] ?? 0] ?? 0
  let remaining = weights.length
  let straw = 1
  let weightBelow = 0
  let previousWeight = 0
  for (const [rank, position] of order.entries()) {
    const weight = weightAt(rank)
    if (weight === 0) {
      if (version > 0) remaining--
      continue
    }
    straws[position] = Math.trunc(straw * STRAW_ONE) >>> 0
    const nextWeight = weightAt(rank + 1)
    if (rank + 1 === order.length || (version === 0 && nextWeight === weight)) continue
    weightBelow += (weight - previousWeight) * remaining
    remaining -= version === 0 ? countEqualWeights(order, weightAt, rank + 1) : 1
    // Ceph multiplies in 32 bits.
    const weightAbove = Math.imul(remaining, nextWeight - weight) >>> 0
    const share = weightBelow / (weightBelow + weightAbove)
    straw *= remaining === 0 ? 1 : Math.pow(1 / share, 1 / remaining)
    previousWeight = weight
  }
  return straws
}

const STRAW_ONE = 0x10000

/** The number of consecutive items in `order`, starting at `rank`, that have the same weight. */
const countEqualWeights = (
  order: readonly number[],
  weightAt: (rank: number) => number,
  rank: number,
): number => {
  let end = rank
  while (end < order.length && weightAt(end) === weightAt(rank)) end++
  return end - rank
}
