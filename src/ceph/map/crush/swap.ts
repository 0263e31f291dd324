/**
 * Swaps two buckets with everything in them.
 *
 * Differs (timing): `osd crush swap-bucket` updates the sums in weight sets at once; Ceph updates them at the next weight change.
 * Differs (safe): `osd crush swap-bucket` refuses to swap a bucket with itself (Ceph aborts unless the bucket is empty) or with one of its
 * descendants (Ceph hangs).
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::swap_bucket.
 */
import * as E from 'fp-ts/lib/Either.js'
import { canGrow } from './bucket.ts'
import { itemWeight } from './crush-map.ts'
import type { CrushDraft, CrushEditError } from './draft.ts'
import { rebuildShadows } from './shadow.ts'

/**
 * Swaps items and names; the ids, and their positions in the hierarchy, do not change.
 *
 * Errors: EINVAL for devices, and when one bucket is in the other; ENOTSUP for buckets to which no item can be added.
 */
export const swapBuckets = (draft: CrushDraft, a: number, b: number): E.Either<CrushEditError, void> => {
  const [first, second] = [draft.bucket(a), draft.bucket(b)]
  if (first === undefined || second === undefined) return E.left('EINVAL')
  if (draft.contains(a, b) || draft.contains(b, a)) return E.left('EINVAL')
  if (!canGrow(first) || !canGrow(second)) return E.left('ENOTSUP')
  setWeightInParents(draft, a, second.weight)
  setWeightInParents(draft, b, first.weight)
  const firstItems = removeAllItems(draft, a)
  const secondItems = removeAllItems(draft, b)
  for (const [item, weight] of secondItems) draft.addItem(a, item, weight)
  // Ceph adds these items in the order of their ids.
  for (const [item, weight] of [...firstItems].sort(([x], [y]) => x - y)) draft.addItem(b, item, weight)
  const [firstName, secondName] = [draft.itemNames.get(a) ?? '', draft.itemNames.get(b) ?? '']
  draft.itemNames.set(a, secondName)
  draft.itemNames.set(b, firstName)
  rebuildShadows(draft)
  return E.right(undefined)
}

const setWeightInParents = (draft: CrushDraft, item: number, weight: number): void => {
  for (const { id } of draft.parentsOf(item)) draft.setWeight(id, item, weight, true)
}

const removeAllItems = (
  draft: CrushDraft,
  id: number,
): readonly (readonly [item: number, weight: number])[] => {
  const bucket = draft.bucket(id)
  const content = bucket?.items.map((item, position) => [item, itemWeight(bucket, position)] as const) ?? []
  for (const [item] of content) draft.removeItem(id, item)
  return content
}
