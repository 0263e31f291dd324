/**
 * Health checks for OSDs that are in but down, and for CRUSH buckets whose OSDs are all down.
 *
 * Differs (output): if a CRUSH bucket is inside a bucket of the same or a lower type, or an OSD is in several buckets, Ceph's health
 *          checks for down buckets miss some buckets and OSDs.
 *          OSD_DOWN never counts an OSD that has not booted yet. Before 20.2.3, Ceph counts such an OSD when it is next to another
 *          down OSD, and can then abort.
 * Source: ceph src/osd/OSDMap.cc OSDMap::check_health, subtree_type_is_down.
 */
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { bucketOf, type CrushMap } from '#ceph/map/crush/crush-map.ts'
import { maxTypeOf, parentOf, printLocation, typeOfItem } from '#ceph/map/crush/location.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdIsDown, osdIsIn, osdIsOut, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'

type Check = readonly [code: string, check: HealthCheck]

/** Runs the checks OSD_<TYPE>_DOWN for each bucket type, highest first, then OSD_DOWN and OSD_ORPHAN. */
export const checkDownOsds = (map: OsdMap): readonly Check[] => {
  const candidates: number[] = []
  map.osds.forEach(({ state }, osd) => {
    if ((state & OSD_STATE.NEW) === 0 && osdIsIn(map, osd) && osdIsDown(map, osd)) candidates.push(osd)
  })
  const { downOsds, downBuckets } = findDownItems(map, candidates)
  return [
    ...checkDownSubtrees(map.crush, downBuckets),
    ...checkDownDevices(map, downOsds),
    ...checkOrphans(map),
  ]
}

interface DownItems {
  readonly downOsds: readonly number[]
  readonly downBuckets: ReadonlySet<number>
}

// Finds the down OSDs and buckets: walks up from each down OSD until it reaches a bucket that contains an up OSD.
const findDownItems = (map: OsdMap, candidates: readonly number[]): DownItems => {
  const downOsds = new Set<number>()
  const downBuckets = new Set<number>()
  const upBuckets = new Set<number>()
  const isDownBelow = (id: number): boolean => {
    if (id >= 0) {
      if (osdIsDown(map, id) && !osdIsOut(map, id) && (osdOf(map, id).state & OSD_STATE.NEW) === 0)
        downOsds.add(id)
      return osdIsDown(map, id)
    }
    if (downBuckets.has(id)) return true
    const allDown = (bucketOf(map.crush, id)?.items ?? []).every(isDownBelow)
    if (allDown) downBuckets.add(id)
    else upBuckets.add(id)
    return allDown
  }
  for (const osd of candidates) {
    downOsds.add(osd)
    for (
      let ancestor = parentOf(map.crush, osd);
      ancestor !== undefined;
      ancestor = parentOf(map.crush, ancestor.id)
    )
      if (upBuckets.has(ancestor.id) || !isDownBelow(ancestor.id)) break
  }
  return { downOsds: [...downOsds].sort((a, b) => a - b), downBuckets }
}

const checkDownSubtrees = (crush: CrushMap, downBuckets: ReadonlySet<number>): readonly Check[] => {
  const countBelow = (id: number): number =>
    (bucketOf(crush, id)?.items ?? []).reduce(
      (sum, item) => sum + (item >= 0 ? 1 : downBuckets.has(item) ? countBelow(item) : 0),
      0,
    )
  const types = [...crush.typeNames.keys()].filter((type) => type > 0).sort((a, b) => b - a)
  const topType = maxTypeOf(crush)
  return types.flatMap((type): readonly Check[] => {
    const buckets = [...downBuckets].filter((id) => typeOfItem(crush, id) === type).sort((a, b) => b - a)
    if (buckets.length === 0) return []
    const typeName = crush.typeNames.get(type) ?? ''
    const osds = buckets.reduce((sum, id) => sum + countBelow(id), 0)
    const detail = buckets.map((id) => {
      const locationText = type === topType ? '' : ` (${printLocation(crush, id)})`
      return `${typeName} ${crush.itemNames.get(id) ?? ''}${locationText} (${countBelow(id)} osds) is down`
    })
    const summary = `${buckets.length} ${typeName}${buckets.length > 1 ? 's' : ''} (${osds} osds) down`
    return [
      [
        `OSD_${typeName.toUpperCase()}_DOWN`,
        { severity: HEALTH.WARN, summary, detail, count: BigInt(buckets.length) },
      ],
    ]
  })
}

const checkDownDevices = (map: OsdMap, osds: readonly number[]): readonly Check[] =>
  osds.length === 0
    ? []
    : [
        [
          'OSD_DOWN',
          {
            severity: HEALTH.WARN,
            summary: `${osds.length} osds down`,
            detail: osds.map((osd) => `osd.${osd} (${printLocation(map.crush, osd)}) is down`),
            count: BigInt(osds.length),
          },
        ],
      ]

const checkOrphans = (map: OsdMap): readonly Check[] => {
  const osds: number[] = []
  map.osds.forEach((_, osd) => {
    if (!osdExists(map, osd) && map.crush.itemNames.has(osd)) osds.push(osd)
  })
  return osds.length === 0
    ? []
    : [
        [
          'OSD_ORPHAN',
          {
            severity: HEALTH.WARN,
            summary: `${osds.length} osds exist in the crush map but not in the osdmap`,
            detail: osds.map((osd) => `osd.${osd} exists in crush map but not in osdmap`),
            count: BigInt(osds.length),
          },
        ],
      ]
}
