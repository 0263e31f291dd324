/**
 * Changes the weights of items, and updates the weights of the buckets above them.
 *
 * Source: ceph src/crush/CrushWrapper.cc adjust_item_weight, adjust_subtree_weight, reweight.
 */
import * as E from 'fp-ts/lib/Either.js'
import { WEIGHT_ONE } from './crush-map.ts'
import { type CrushDraft, type CrushEdit, EDIT_OK } from './draft.ts'
import { rebuildShadows } from './shadow.ts'

/** Converts a weight to its stored form, 16.16 fixed point. The product is computed in single precision and truncated. */
export const storedWeight = (weight: number): number =>
  Math.trunc(Math.fround(Math.fround(weight) * WEIGHT_ONE))

const WEIGHT_MAX = 0x7fff_ffff

/** Whether a 16.16 fixed-point weight is in the valid range. Source: CrushWrapper::validate_weightf. */
export const isValidWeight = (stored: number): boolean => stored >= 0 && stored <= WEIGHT_MAX

/** Sets a device's weight in every bucket that holds it. */
export const reweightItem = (
  draft: CrushDraft,
  item: number,
  weight: number,
  weightSets: boolean,
): CrushEdit => {
  if (!isValidWeight(weight)) return E.left('EOVERFLOW')
  const parentIds = draft.parentsOf(item).map(({ id }) => id)
  if (parentIds.length === 0) return E.left('ENOENT')
  for (const id of parentIds) draft.setWeight(id, item, weight, weightSets)
  return EDIT_OK
}

/** Sets the weight of every device below a bucket. */
export const reweightSubtree = (
  draft: CrushDraft,
  id: number,
  weight: number,
  weightSets: boolean,
): CrushEdit => {
  if (!isValidWeight(weight)) return E.left('EOVERFLOW')
  const reweightBucket = (bucketId: number): boolean => {
    let hasChanged = false
    for (const item of draft.bucket(bucketId)?.items ?? []) {
      if (item < 0 && !reweightBucket(item)) continue
      const newWeight = item < 0 ? (draft.bucket(item)?.weight ?? 0) : weight
      draft.setWeightWithoutPropagation(bucketId, item, newWeight, weightSets && item >= 0)
      hasChanged = true
    }
    // A bucket may also be linked outside of the subtree, so the weights of those parents must be updated too.
    if (hasChanged && (bucketId === id || draft.parentsOf(bucketId).length > 1))
      draft.propagateWeight(bucketId)
    return hasChanged
  }
  draft.withParentIndex(() => reweightBucket(id))
  rebuildShadows(draft)
  return EDIT_OK
}

/** Sets the weight of every bucket to the sum of its items. Source: CrushWrapper::reweight. */
export const reweightAll = (draft: CrushDraft): void => {
  const recomputeWeight = (id: number): number => {
    const bucket = draft.bucket(id)
    for (const item of bucket?.items ?? [])
      if (item < 0) draft.setWeightWithoutPropagation(id, item, recomputeWeight(item), false)
    return draft.bucket(id)?.weight ?? 0
  }
  draft.withParentIndex(() => {
    for (const bucket of draft.buckets)
      if (bucket !== undefined && draft.parentsOf(bucket.id).length === 0) recomputeWeight(bucket.id)
  })
  rebuildShadows(draft)
}
