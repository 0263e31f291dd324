/**
 * Adds items to the CRUSH map and moves them.
 *
 * Errors: a value of CrushEditError; the draft is then in an undefined state and must be discarded.
 * Source: ceph src/crush/CrushWrapper.cc insert_item, update_item, create_or_move_item, move_bucket, link_bucket.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { canGrow } from './bucket.ts'
import { itemWeight } from './crush-map.ts'
import { type CrushDraft, type CrushEdit, type CrushEditError, EDIT_OK } from './draft.ts'
import { removeItem, unlinkItem } from './remove.ts'
import { isValidWeight } from './reweight.ts'
import { rebuildShadows } from './shadow.ts'

/** Type name → bucket name. */
export type CrushLocation = ReadonlyMap<string, string>

const VALID_NAME = /^[-_.0-9a-zA-Z]+$/

export const isValidCrushName = (name: string): boolean => VALID_NAME.test(name)

/**
 * Parses `['host=a', 'root=default']` up to the first entry without `=` or without a value. Source:
 * CrushWrapper::parse_loc_map.
 */
export const parseLocation = (args: readonly string[]): CrushLocation => {
  const location = new Map<string, string>()
  for (const arg of args) {
    const at = arg.indexOf('=')
    if (at < 0 || at === arg.length - 1) return location
    location.set(arg.slice(0, at), arg.slice(at + 1))
  }
  return location
}

/** Formats a location as `{host=a,root=default}`. */
export const printCrushLocation = (location: CrushLocation): string =>
  `{${sortedEntries(location, byBytes)
    .map(([type, name]) => `${type}=${name}`)
    .join(',')}}`

const bucketTypes = (draft: CrushDraft): readonly (readonly [number, string])[] =>
  sortedEntries(draft.typeNames, byNumber).filter(([type]) => type !== 0)

/** The item's weight in the lowest bucket of `location`; undefined when that bucket does not hold it. Source: check_item_loc. */
export const weightAt = (draft: CrushDraft, item: number, location: CrushLocation): number | undefined => {
  for (const [, typeName] of bucketTypes(draft)) {
    const name = location.get(typeName)
    if (name === undefined) continue
    const bucket = draft.bucket(draft.idOfName(name) ?? 0)
    const position = bucket?.items.indexOf(item) ?? -1
    return bucket === undefined || position < 0 ? undefined : itemWeight(bucket, position)
  }
  return undefined
}

/** Adds an item at `location` and creates missing buckets. `weight` is 16.16 fixed point; see `storedWeight`. */
export const insertItem = (
  draft: CrushDraft,
  item: number,
  weight: number,
  name: string,
  location: CrushLocation,
  weightSets = true,
): CrushEdit => {
  if (!isValidCrushName(name)) return E.left('EINVAL')
  if (![...location].every(([type, bucket]) => isValidCrushName(type) && isValidCrushName(bucket)))
    return E.left('EINVAL')
  if (!isValidWeight(weight)) return E.left('EOVERFLOW')
  const existingId = draft.idOfName(name)
  if (existingId !== undefined && existingId !== item) return E.left('EEXIST')
  draft.itemNames.set(item, name)
  const linkResult = linkUpwards(draft, item, location)
  if (E.isLeft(linkResult)) return linkResult
  const changedBuckets = [...location.values()].filter((bucketName) =>
    draft.setWeight(draft.idOfName(bucketName) ?? 0, item, weight, item >= 0 && weightSets),
  )
  if (changedBuckets.length === 0) return E.left('EINVAL')
  draft.maxDevices = Math.max(draft.maxDevices, item + 1)
  rebuildShadows(draft)
  return EDIT_OK
}

const linkUpwards = (draft: CrushDraft, item: number, location: CrushLocation): CrushEdit => {
  let current = item
  for (const [type, typeName] of bucketTypes(draft)) {
    const bucketName = location.get(typeName)
    if (bucketName === undefined) continue
    const id = draft.idOfName(bucketName)
    if (id === undefined) {
      current = draft.addBucket(type, [current])
      draft.itemNames.set(current, bucketName)
      continue
    }
    const bucket = draft.bucket(id)
    if (bucket === undefined || draft.contains(id, current) || bucket.type !== type) return E.left('EINVAL')
    if (draft.contains(current, id)) return E.left('ELOOP')
    if (!canGrow(bucket)) return E.left('ENOTSUP')
    draft.addItem(id, current, 0)
    return EDIT_OK
  }
  return EDIT_OK
}

/** Adds an item at `location` with `weight`, or moves an existing item there and keeps its weight. Returns whether anything changed. */
export const createOrMoveItem = (
  draft: CrushDraft,
  item: number,
  weight: number,
  name: string,
  location: CrushLocation,
  weightSets: boolean,
): E.Either<CrushEditError, boolean> => {
  if (!isValidCrushName(name)) return E.left('EINVAL')
  if (weightAt(draft, item, location) !== undefined) return E.right(false)
  const [parent] = draft.parentsOf(item)
  const currentWeight = parent === undefined ? weight : itemWeight(parent, parent.items.indexOf(item))
  if (parent !== undefined) {
    const removeResult = removeItem(draft, item, true)
    if (E.isLeft(removeResult)) return removeResult
  }
  return E.map(() => true)(insertItem(draft, item, currentWeight, name, location, weightSets))
}

/** Puts an item at `location` with `weight`. Returns whether anything changed. */
export const updateItem = (
  draft: CrushDraft,
  item: number,
  weight: number,
  name: string,
  location: CrushLocation,
): E.Either<CrushEditError, boolean> => {
  if (!isValidCrushName(name)) return E.left('EINVAL')
  if (!isValidWeight(weight)) return E.left('EOVERFLOW')
  const currentWeight = weightAt(draft, item, location)
  if (currentWeight === undefined) {
    if (draft.itemNames.has(item)) {
      const removeResult = removeItem(draft, item, true)
      if (E.isLeft(removeResult) && removeResult.left !== 'ENOENT') return removeResult
    }
    return E.map(() => true)(insertItem(draft, item, weight, name, location))
  }
  const isRenamed = draft.itemNames.get(item) !== name
  if (isRenamed) draft.itemNames.set(item, name)
  if (currentWeight === weight) return E.right(isRenamed)
  for (const bucketName of location.values())
    draft.setWeight(draft.idOfName(bucketName) ?? 0, item, weight, true)
  rebuildShadows(draft)
  return E.right(true)
}

/** Moves a bucket with everything in it. */
export const moveBucket = (draft: CrushDraft, id: number, location: CrushLocation): CrushEdit => {
  const bucket = draft.bucket(id)
  if (id >= 0) return E.left('EINVAL')
  if (bucket === undefined) return E.left('ENOENT')
  const parent = draft.parentOf(id)
  if (parent !== undefined) unlinkItem(draft, parent.id, id)
  return insertItem(draft, id, bucket.weight, draft.itemNames.get(id) ?? '', location, false)
}

/** Links a bucket at an additional location. */
export const linkBucket = (draft: CrushDraft, id: number, location: CrushLocation): CrushEdit => {
  const bucket = draft.bucket(id)
  if (id >= 0) return E.left('EINVAL')
  if (bucket === undefined) return E.left('ENOENT')
  return insertItem(draft, id, bucket.weight, draft.itemNames.get(id) ?? '', location)
}
