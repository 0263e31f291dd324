/**
 * Queries on the position of an item in the CRUSH hierarchy.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::get_immediate_parent, get_full_location_ordered.
 */
import { memoize } from '#base/memo.ts'
import { byBytes } from '#base/ordered.ts'
import { bucketOf, type CrushBucket, type CrushMap, RULE_OP } from './crush-map.ts'

/** Whether an item is a shadow bucket: a copy of a bucket with only the devices of one class, with a name such as `host~ssd`. */
export const isShadowItem = (map: CrushMap, id: number): boolean =>
  map.itemNames.get(id)?.includes('~') ?? false

interface LocationIndex {
  readonly parents: ReadonlyMap<number, CrushBucket>
  readonly ids: ReadonlyMap<string, number>
  /** Bucket id → its printed location, including the bucket itself; filled on demand. */
  readonly paths: Map<number, string>
  /** The roots in a rule's `take` steps → the devices below them; filled on demand. */
  readonly devicesByRoots: Map<string, ReadonlySet<number>>
}

// Builds the index of a map. The result is cached, because a cluster-wide change looks up the location of every OSD.
const locationIndexOf = memoize((map: CrushMap): LocationIndex => {
  const parents = new Map<number, CrushBucket>()
  for (const bucket of map.buckets)
    if (bucket !== undefined && !isShadowItem(map, bucket.id))
      for (const item of bucket.items) if (!parents.has(item)) parents.set(item, bucket)
  const ids = new Map<string, number>()
  for (const [id, name] of map.itemNames) if (!ids.has(name)) ids.set(name, id)
  return { parents, ids, paths: new Map(), devicesByRoots: new Map() }
})

/** The bucket with the lowest index that holds `id`, shadow buckets excluded. */
export const parentOf = (map: CrushMap, id: number): CrushBucket | undefined =>
  locationIndexOf(map).parents.get(id)

/** Type and name of every bucket above `id`, nearest first. */
const locationOf = (map: CrushMap, id: number): readonly (readonly [type: string, name: string])[] => {
  const path: [string, string][] = []
  for (let ancestor = parentOf(map, id); ancestor !== undefined; ancestor = parentOf(map, ancestor.id))
    path.push([map.typeNames.get(ancestor.type) ?? '', map.itemNames.get(ancestor.id) ?? ''])
  return path
}

/** The location of an item as text, such as `root=default,host=a`. */
export const printLocation = (map: CrushMap, id: number): string => {
  const parent = parentOf(map, id)
  return parent === undefined ? '' : printPath(map, parent)
}

const printPath = (map: CrushMap, bucket: CrushBucket): string => {
  const { paths } = locationIndexOf(map)
  const cached = paths.get(bucket.id)
  if (cached !== undefined) return cached
  const parentPath = printLocation(map, bucket.id)
  const segment = `${map.typeNames.get(bucket.type) ?? ''}=${map.itemNames.get(bucket.id) ?? ''}`
  const path = parentPath === '' ? segment : `${parentPath},${segment}`
  paths.set(bucket.id, path)
  return path
}

/** Type name → bucket name for the ancestors of `id`, sorted by type name. */
export const locationMap = (map: CrushMap, id: number): ReadonlyMap<string, string> =>
  new Map([...locationOf(map, id)].reverse().sort(([a], [b]) => byBytes(a, b)))

/** The name of the bucket of type `typeName` above `id`. If there are several such buckets, the highest is used. */
export const ancestorName = (map: CrushMap, id: number, typeName: string): string | undefined => {
  let name: string | undefined
  for (let ancestor = parentOf(map, id); ancestor !== undefined; ancestor = parentOf(map, ancestor.id))
    if ((map.typeNames.get(ancestor.type) ?? '') === typeName) name = map.itemNames.get(ancestor.id) ?? ''
  return name
}

/** Id of the item called `name`. */
export const itemIdOfName = (map: CrushMap, name: string): number | undefined =>
  locationIndexOf(map).ids.get(name)

/** Devices at or below `id`, lowest first. Source: CrushWrapper::get_leaves. */
export const devicesUnder = (map: CrushMap, id: number): readonly number[] =>
  [...new Set(collectDevices(map, id))].sort((a, b) => a - b)

/** The devices that a rule may choose. Rules with the same `take` steps share one cached set. */
export const devicesOfRule = (map: CrushMap, rule: number): ReadonlySet<number> => {
  const roots = (map.rules[rule]?.steps ?? []).flatMap(({ op, arg1 }) => (op === RULE_OP.take ? [arg1] : []))
  const { devicesByRoots } = locationIndexOf(map)
  const devices =
    devicesByRoots.get(roots.join()) ?? new Set(roots.flatMap((root) => collectDevices(map, root)))
  devicesByRoots.set(roots.join(), devices)
  return devices
}

const collectDevices = (map: CrushMap, id: number): readonly number[] =>
  id >= 0 ? [id] : (bucketOf(map, id)?.items ?? []).flatMap((item) => collectDevices(map, item))

/** Type of an item: a device is 0. */
export const typeOfItem = (map: CrushMap, id: number): number =>
  id >= 0 ? 0 : (bucketOf(map, id)?.type ?? 0)

/** The greatest type id that has a name. */
export const maxTypeOf = (map: CrushMap): number => Math.max(0, ...map.typeNames.keys())
