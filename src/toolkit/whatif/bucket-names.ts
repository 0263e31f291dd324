/**
 * Follows CRUSH buckets through the steps. Machines and daemons are located by the names that buckets have before the first step.
 * Ids would not do: `crushtool --reclassify` and `osd crush swap-bucket` change them, and a new bucket takes the id of a removed one.
 *
 * For example, when a new CRUSH map moves the OSDs of `node1-ssd` to `node1`, the bucket `node1` stands for both first names. When
 * `node1` is then removed, its rack stands for them, because the machine is still there.
 */
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { ancestorName, devicesUnder, itemIdOfName, parentOf, typeOfItem } from '#ceph/map/crush/location.ts'

/** By the present name of a bucket. One that is not listed stands for its own name. */
export type FirstNames = ReadonlyMap<string, readonly string[]>

export const firstNamesOf = (names: FirstNames, crush: CrushMap, id: number): readonly string[] => {
  const name = crush.itemNames.get(id) ?? ''
  return names.get(name) ?? [name]
}

/** The names of the buckets of `after` that take the place of a bucket of `before`. */
const successorsOf = (before: CrushMap, after: CrushMap, id: number): readonly string[] => {
  const [name = '', type = ''] = [before.itemNames.get(id), before.typeNames.get(typeOfItem(before, id))]
  const holders = new Set(devicesUnder(before, id).flatMap((osd) => ancestorName(after, osd, type) ?? []))
  if (itemIdOfName(after, name) !== undefined) return holders.has(name) ? [name] : [name, ...holders]
  if (holders.size > 0) return [...holders]
  const [renamed, parent] = [after.itemNames.get(id), parentOf(before, id)]
  if (renamed !== undefined && !isShadow(renamed) && itemIdOfName(before, renamed) === undefined)
    return [renamed]
  return parent === undefined ? [] : successorsOf(before, after, parent.id)
}

/** The copy of a bucket for one device class, such as `node1~ssd`. */
const isShadow = (name: string): boolean => name.includes('~')

export const followBuckets = (names: FirstNames, before: CrushMap, after: CrushMap): FirstNames => {
  if (before.itemNames === after.itemNames) return names
  const next = new Map<string, readonly string[]>()
  for (const [id, name] of before.itemNames)
    if (id < 0 && !isShadow(name))
      for (const successor of successorsOf(before, after, id))
        next.set(successor, [
          ...new Set([...(next.get(successor) ?? []), ...firstNamesOf(names, before, id)]),
        ])
  return next
}
