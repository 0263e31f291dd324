/**
 * Traverses the CRUSH hierarchy as Ceph prints it: depth first, children sorted by device class and name.
 * Source: ceph src/crush/CrushTreeDumper.h.
 */
import { type Json, jsonFloat } from '#base/json.ts'
import { byBytes, byBigint, sortedEntries } from '#base/ordered.ts'
import { bucketOf, type CrushMap, DEFAULT_CHOOSE_ARGS, itemWeight, WEIGHT_ONE } from './crush-map.ts'
import { isShadowItem } from './location.ts'

export interface TreeItem {
  readonly id: number
  /** The parent bucket's id; 0 for a root. */
  readonly parent: number
  readonly depth: number
  /** The CRUSH weight as a plain number, not in 16.16 fixed point. */
  readonly weight: number
  readonly children: readonly number[]
}

interface TreeOptions {
  /** The item at which the traversal starts; by default, it starts at every root. */
  readonly root?: number
  readonly showShadow?: boolean
  /** Which devices to show; buckets without any shown device are left out. */
  readonly showDevice?: (id: number) => boolean
}

/** Items in the order in which they are printed. */
export const crushTree = (map: CrushMap, options: TreeOptions = {}): readonly TreeItem[] => {
  const roots = options.root === undefined ? rootsOf(map, options.showShadow ?? false) : [options.root]
  const items: TreeItem[] = []
  const walk = (id: number, parent: number, depth: number, weight: number): void => {
    const children = shownChildren(map, options, id)
    // Ceph lists the children in reverse order.
    items.push({ id, parent, depth, weight, children: children.map((item) => item.id).reverse() })
    for (const item of children) walk(item.id, id, depth + 1, item.weight)
  }
  for (const root of roots) if (isShown(map, options, root)) walk(root, 0, 0, bucketWeight(map, root))
  return items
}

/**
 * Buckets that are in no other bucket, lowest id first.
 * Source: ceph src/crush/CrushWrapper.cc find_roots, find_nonshadow_roots.
 */
const rootsOf = (map: CrushMap, withShadow = false): readonly number[] => {
  const childBucketIds = new Set(map.buckets.flatMap((bucket) => bucket?.items.filter((id) => id < 0) ?? []))
  return map.buckets
    .flatMap((bucket) => (bucket === undefined ? [] : [bucket.id]))
    .filter((id) => !childBucketIds.has(id) && (withShadow || !isShadowItem(map, id)))
    .sort((a, b) => a - b)
}

const bucketWeight = (map: CrushMap, id: number): number => (bucketOf(map, id)?.weight ?? 0) / WEIGHT_ONE

const isShown = (map: CrushMap, options: TreeOptions, id: number): boolean => {
  const { showDevice } = options
  if (showDevice === undefined) return true
  return id >= 0
    ? showDevice(id)
    : (bucketOf(map, id)?.items ?? []).some((item) => isShown(map, options, item))
}

const OSD_ID_DIGITS = 8

const sortKey = (map: CrushMap, id: number): string =>
  id >= 0
    ? `${classOfItem(map, id) ?? ''}_osd.${String(id).padStart(OSD_ID_DIGITS, '0')}`
    : `_${map.itemNames.get(id) ?? ''}`

/** Name of the device class of an item. */
export const classOfItem = (map: CrushMap, id: number): string | undefined =>
  map.classNames.get(map.deviceClasses.get(id) ?? -1)

const shownChildren = (
  map: CrushMap,
  options: TreeOptions,
  bucketId: number,
): readonly Pick<TreeItem, 'id' | 'weight'>[] => {
  const bucket = bucketId >= 0 ? undefined : bucketOf(map, bucketId)
  if (bucket === undefined) return []
  return bucket.items
    .map((id, position) => ({ id, weight: itemWeight(bucket, position) / WEIGHT_ONE, key: sortKey(map, id) }))
    .filter(({ id }) => isShown(map, options, id))
    .sort((a, b) => byBytes(a.key, b.key))
}

/** Pool names by pool id, used to label per-pool weight sets. */
type WeightSetNames = ReadonlyMap<bigint, string>

/** The display name of a weight set: `(compat)` for the default set, otherwise the pool's name or id. */
export const weightSetName = (id: bigint, names: WeightSetNames): string =>
  id === DEFAULT_CHOOSE_ARGS ? '(compat)' : (names.get(id) ?? id.toString())

/** Returns an item's weights in each weight set that covers the item's parent bucket. */
export const weightSetsOf = (
  map: CrushMap,
  item: TreeItem,
): readonly (readonly [set: bigint, weights: readonly number[]])[] => {
  const bucket = bucketOf(map, item.parent)
  if (item.parent >= 0 || bucket === undefined || map.chooseArgs.size === 0) return []
  const position = bucket.items.indexOf(item.id)
  return sortedEntries(map.chooseArgs, byBigint).flatMap(([set, args]) => {
    const rows = args.get(-1 - item.parent)?.weightSet ?? []
    return rows.length === 0 ? [] : [[set, rows.map((row) => (row[position] ?? 0) / WEIGHT_ONE)] as const]
  })
}

/** The JSON fields of an item that precede `children`. Source: CrushTreeDumper::dump_item_fields. */
export const treeItemFields = (
  map: CrushMap,
  item: TreeItem,
  names: WeightSetNames,
): readonly (readonly [string, Json])[] => {
  const type = item.id >= 0 ? 0 : (bucketOf(map, item.id)?.type ?? 0)
  const deviceClass = classOfItem(map, item.id)
  return [
    ['id', item.id],
    ...(deviceClass === undefined ? [] : [['device_class', deviceClass] as const]),
    ['name', item.id >= 0 ? `osd.${item.id}` : (map.itemNames.get(item.id) ?? '')],
    ['type', map.typeNames.get(type) ?? ''],
    ['type_id', type],
    ...(item.id >= 0
      ? ([
          ['crush_weight', jsonFloat(Math.fround(item.weight))],
          ['depth', item.depth],
        ] as const)
      : []),
    ...(item.parent < 0 ? [['pool_weights', weightSetsJson(map, item, names)] as const] : []),
  ]
}

const weightSetsJson = (map: CrushMap, item: TreeItem, names: WeightSetNames): Json =>
  new Map(
    weightSetsOf(map, item).map(([set, weights]) => [
      weightSetName(set, names),
      weights.map((weight) => jsonFloat(Math.fround(weight))),
    ]),
  )

/** The children of a bucket in JSON; nothing for a device. */
export const treeItemChildren = (item: TreeItem): readonly (readonly [string, Json])[] =>
  item.id < 0 ? [['children', item.children]] : []

/**
 * Formats a weight for a table: with five decimals, but `0` for zero and `-` for a negative weight. Source: ceph src/include/types.h
 * weightf_t.
 */
export const printWeight = (weight: number): string =>
  weight < -0.01 ? '-' : weight < 0.000001 ? '0' : Math.fround(weight).toFixed(5)
