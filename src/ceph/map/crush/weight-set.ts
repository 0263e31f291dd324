/**
 * Weight sets: alternative weights that override the CRUSH weights, either for one pool or for all pools without their own set. A
 * bucket's weight in a set is the sum of its items' weights, position by position.
 *
 * Differs (output): after each change of a CRUSH weight or of the hierarchy, every straw2 bucket has weights in each weight set, and their
 *          sums are recomputed. Ceph updates only some of the sums, so that an unlinked bucket still counts in its former ancestors,
 *          and reweighting an item that is in no bucket may succeed. Reweighting an item in a weight set has no effect if its bucket
 *          is not straw2; in Ceph it changes only the bucket's ancestors.
 * Source: ceph src/crush/CrushWrapper.h create_choose_args, CrushWrapper.cc choose_args_adjust_item_weight,
 *         adjust_item_weight_in_bucket.
 */
import { type ChooseArg, type CrushBucket, itemWeight } from './crush-map.ts'

/** The parts of a CRUSH map that are used here; only the weight sets are modified. */
interface Hierarchy {
  readonly buckets: readonly (CrushBucket | undefined)[]
  readonly parentsOf: (item: number) => readonly CrushBucket[]
  readonly chooseArgs: Map<bigint, Map<number, ChooseArg>>
}

/** The weights of one weight set, by bucket index. */
type WeightSet = Map<number, ChooseArg>
type Rows = ChooseArg['weightSet']

const crushWeightRows = (bucket: CrushBucket, positions: number): Rows => {
  const row = bucket.items.map((_, itemIndex) => itemWeight(bucket, itemIndex))
  return Array.from({ length: positions }, () => row)
}

const sumsOf = (rows: Rows): readonly number[] =>
  rows.map((row) => row.reduce((sum, weight) => (sum + weight) >>> 0, 0))

/** Creates a set with the buckets' own weights. */
export const createWeightSet = (hierarchy: Hierarchy, set: bigint, positions: number): void => {
  const args: WeightSet = new Map()
  addMissingBuckets(hierarchy, args, positions)
  hierarchy.chooseArgs.set(set, args)
}

// Adds the buckets that have no weights in the set, with their CRUSH weights, and returns them. Only straw2 buckets can have weights
// in a set.
const addMissingBuckets = (
  { buckets }: Hierarchy,
  args: WeightSet,
  positions: number,
): readonly CrushBucket[] => {
  const missingBuckets = buckets.filter(
    (bucket, index) => bucket?.alg === 'straw2' && (args.get(index)?.weightSet ?? []).length === 0,
  )
  return missingBuckets.flatMap((bucket) => {
    if (bucket === undefined) return []
    const index = -1 - bucket.id
    args.set(index, { weightSet: crushWeightRows(bucket, positions), ids: args.get(index)?.ids ?? [] })
    return [bucket]
  })
}

/** How many weights an item has in the set. Source: CrushWrapper::get_choose_args_positions. */
export const positionsOf = (args: ReadonlyMap<number, ChooseArg>): number => {
  for (const index of [...args.keys()].sort((a, b) => a - b)) {
    const { length } = args.get(index)?.weightSet ?? []
    if (length > 0) return length
  }
  return 1
}

/** Sets the weights of an item in a set, one for each position, and updates the sums in the buckets above it. */
export const setWeightsInSet = (
  hierarchy: Hierarchy,
  args: WeightSet,
  item: number,
  weights: readonly number[],
): void => {
  for (const bucket of addMissingBuckets(hierarchy, args, weights.length))
    propagateSums(hierarchy, args, bucket.id)
  setItemWeights(hierarchy, args, item, weights)
}

const setItemWeights = (
  hierarchy: Hierarchy,
  args: WeightSet,
  item: number,
  weights: readonly number[],
): void => {
  for (const bucket of hierarchy.parentsOf(item)) {
    const index = -1 - bucket.id
    const arg = args.get(index)
    if (arg?.weightSet.length !== weights.length) continue
    const weightSet = arg.weightSet.map((row, i) =>
      row.map((weight, itemIndex) => (bucket.items[itemIndex] === item ? (weights[i] ?? 0) : weight)),
    )
    args.set(index, { ...arg, weightSet })
    propagateSums(hierarchy, args, bucket.id)
  }
}

const propagateSums = (hierarchy: Hierarchy, args: WeightSet, bucketId: number): void => {
  setItemWeights(hierarchy, args, bucketId, sumsOf(args.get(-1 - bucketId)?.weightSet ?? []))
}

/** Recomputes all sums in all sets, after weights of buckets have changed. */
export const recomputeWeightSets = (hierarchy: Hierarchy): void => {
  for (const args of hierarchy.chooseArgs.values()) {
    if (![...args.values()].some(({ weightSet }) => weightSet.length > 0)) continue
    addMissingBuckets(hierarchy, args, positionsOf(args))
    const sums = new Map<number, readonly number[]>()
    for (const bucket of hierarchy.buckets)
      if (bucket !== undefined) recomputeSums(hierarchy, args, sums, bucket)
  }
}

// Recomputes the sums of a bucket, after those of its child buckets. `sums` caches the results by bucket id.
const recomputeSums = (
  hierarchy: Hierarchy,
  args: WeightSet,
  sums: Map<number, readonly number[]>,
  bucket: CrushBucket,
): readonly number[] => {
  const cached = sums.get(bucket.id)
  if (cached !== undefined) return cached
  const childSums = bucket.items.map((item) => {
    const child = hierarchy.buckets[-1 - item]
    return child === undefined ? undefined : recomputeSums(hierarchy, args, sums, child)
  })
  const index = -1 - bucket.id
  const arg = args.get(index)
  const rows = (arg?.weightSet ?? crushWeightRows(bucket, positionsOf(args))).map((row, i) =>
    row.map((weight, itemIndex) => childSums[itemIndex]?.[i] ?? weight),
  )
  if (arg !== undefined) args.set(index, { ...arg, weightSet: rows })
  const bucketSums = sumsOf(rows)
  sums.set(bucket.id, bucketSums)
  return bucketSums
}
