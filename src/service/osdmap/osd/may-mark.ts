/**
 * Checks whether an OSD may be marked up, down, in or out, given noup, nodown, noin, noout and the minimum up and in ratios.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::can_mark_*; src/osd/OSDMap.cc OSDMap::is_noup and the similar functions.
 */
import type { OptionsView } from '#ceph/config/view.ts'
import { locationMap, itemIdOfName } from '#ceph/map/crush/location.ts'
import { OSD_STATE, OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { countInOsds, countOsds, countUpOsds, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'

type BlockingFlag = 'NOUP' | 'NODOWN' | 'NOIN' | 'NOOUT'

/** Whether the flag is set on the whole map, on the OSD's device class, on a bucket above the OSD, or on the OSD itself. */
const hasBlockingFlag = (map: OsdMap, osd: number, flag: BlockingFlag): boolean => {
  if ((map.flags & OSDMAP_FLAG[flag]) !== 0) return true
  const bit = OSD_STATE[flag]
  if (((map.osds[osd]?.state ?? 0) & bit) !== 0) return true
  const deviceClass = map.crush.deviceClasses.get(osd)
  if (deviceClass !== undefined && ((map.deviceClassFlags.get(deviceClass) ?? 0) & bit) !== 0) return true
  if (((map.crushNodeFlags.get(osd) ?? 0) & bit) !== 0) return true
  if (map.crushNodeFlags.size === 0) return false
  // If buckets of the same type are nested, only the nearest counts, as in Ceph 16.2.15 and 18.2.7.
  return [...locationMap(map.crush, osd).values()].some(
    (name) => ((map.crushNodeFlags.get(itemIdOfName(map.crush, name) ?? 0) ?? 0) & bit) !== 0,
  )
}

export const canMarkUp = (map: OsdMap, osd: number): boolean => !hasBlockingFlag(map, osd, 'NOUP')
export const canMarkIn = (map: OsdMap, osd: number): boolean => !hasBlockingFlag(map, osd, 'NOIN')

/** Ceph divides with single precision, so 7 of 10 OSDs are less than 0.7. */
const meetsRatio = (map: OsdMap, count: number, ratio: number): boolean =>
  countOsds(map) > 0 && Math.fround(count / countOsds(map)) >= ratio

/** Whether the OSD may be marked down: `nodown` does not apply, and mon_osd_min_up_ratio is still met when `goingDown` others go down. */
export const canMarkDown = (options: OptionsView, map: OsdMap, goingDown: number, osd: number): boolean =>
  !hasBlockingFlag(map, osd, 'NODOWN') &&
  meetsRatio(map, countUpOsds(map) - goingDown, options.float('mon_osd_min_up_ratio'))

/** Whether the cluster-wide `noout` is not set, and mon_osd_min_in_ratio is still met when `goingOut` OSDs go out. */
export const canMarkAnyOut = (options: OptionsView, map: OsdMap, goingOut: number): boolean =>
  (map.flags & OSDMAP_FLAG.NOOUT) === 0 &&
  meetsRatio(map, countInOsds(map) - goingOut, options.float('mon_osd_min_in_ratio'))

/** Whether, in addition, no `noout` of its own, of a bucket or of a device class protects the OSD. */
export const canMarkOut = (options: OptionsView, map: OsdMap, goingOut: number, osd: number): boolean =>
  !hasBlockingFlag(map, osd, 'NOOUT') && canMarkAnyOut(options, map, goingOut)
