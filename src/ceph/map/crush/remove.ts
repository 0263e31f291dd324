/**
 * Removes items from buckets. Removing the last occurrence can also delete the bucket, or the name of the device.
 *
 * Errors: a value of CrushEditError; the draft is then in an undefined state and must be discarded.
 * Source: ceph src/crush/CrushWrapper.cc remove_item, remove_item_under, _maybe_remove_last_instance.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RULE_OP } from './crush-map.ts'
import { type CrushDraft, type CrushEdit, type CrushEditError, EDIT_OK } from './draft.ts'
import { rebuildShadows } from './shadow.ts'

// Whether a rule has a `take` step for the bucket or for one of its shadow buckets.
const isTakenByRule = (draft: CrushDraft, id: number): boolean => {
  const bucketIds = new Set([id, ...(draft.classBuckets.get(id)?.values() ?? [])])
  return draft.rules.some(
    (rule) => rule?.steps.some(({ op, arg1 }) => op === RULE_OP.take && bucketIds.has(arg1)) === true,
  )
}

/**
 * Removes an item from every bucket; with `unlinkOnly`, a bucket itself and a device's class are kept.
 *
 * Differs (safe): `osd purge` also removes the device class of an OSD that was unlinked from the CRUSH hierarchy before. Ceph keeps the
 * class for that OSD id.
 */
export const removeItem = (draft: CrushDraft, item: number, unlinkOnly: boolean): CrushEdit => {
  if (item < 0 && !unlinkOnly) {
    const bucket = draft.bucket(item)
    if (bucket === undefined) return E.left('ENOENT')
    if (bucket.items.length > 0) return E.left('ENOTEMPTY')
    if (isTakenByRule(draft, item)) return E.left('EBUSY')
  }
  const parentIds = draft.parentsOf(item).map(({ id }) => id)
  for (const id of parentIds) unlinkItem(draft, id, item)
  const wasLastInstance = dropLastInstance(draft, item, unlinkOnly)
  return parentIds.length > 0 || wasLastInstance ? EDIT_OK : E.left('ENOENT')
}

/** Removes an item from one bucket. */
export const unlinkItem = (draft: CrushDraft, bucketId: number, item: number): void => {
  draft.setWeight(bucketId, item, 0, true)
  draft.removeItem(bucketId, item)
}

const dropLastInstance = (draft: CrushDraft, item: number, unlinkOnly: boolean): boolean => {
  if (draft.parentsOf(item).length > 0) return false
  if (item < 0 && isTakenByRule(draft, item)) return false
  if (item < 0 && !unlinkOnly) draft.dropBucket(item)
  if (item >= 0) {
    draft.itemNames.delete(item)
    if (!unlinkOnly) draft.deviceClasses.delete(item)
  }
  rebuildShadows(draft)
  return true
}

/**
 * Like removeItem, but only below `ancestor`.
 *
 * Differs (output): `osd crush rm BUCKET ANCESTOR` works for an ancestor at any level. Unless ANCESTOR is the bucket's direct
 *          parent, Ceph reports success and removes nothing.
 */
export const removeItemUnder = (
  draft: CrushDraft,
  item: number,
  ancestor: number,
  unlinkOnly: boolean,
): CrushEdit => {
  if (item < 0 && !unlinkOnly && isTakenByRule(draft, item)) return E.left('EBUSY')
  const removeResult = removeBelow(draft, item, ancestor)
  if (E.isLeft(removeResult)) return removeResult
  if (!removeResult.right) return E.left('ENOENT')
  if (item < 0 && !unlinkOnly && draft.bucket(item)?.items.length !== 0) return E.left('ENOTEMPTY')
  dropLastInstance(draft, item, unlinkOnly)
  return EDIT_OK
}

const removeBelow = (
  draft: CrushDraft,
  item: number,
  ancestor: number,
): E.Either<CrushEditError, boolean> => {
  const bucket = draft.bucket(ancestor)
  if (bucket === undefined) return E.left('EINVAL')
  let found = false
  for (const child of bucket.items)
    if (child === item) {
      unlinkItem(draft, ancestor, item)
      found = true
    } else if (child < 0) {
      const foundBelow = removeBelow(draft, item, child)
      if (E.isLeft(foundBelow)) return foundBelow
      found = found || foundBelow.right
    }
  return E.right(found)
}
