/** Whether the running OSDs understand a change. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_cluster_features. */
import { hasFeature } from '#ceph/codec/type/feature.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { OSD_SUMMARIES, type OsdMap, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'

const upOsdsByFeatures = OSD_SUMMARIES.sums(({ state, xinfo }) => [
  xinfo.features,
  Number((state & OSD_STATE.UP) !== 0),
])

/** The message that names the OSDs without `features` that are up; undefined if there are none. */
export const whyUnsupported = (map: OsdMap, features: bigint): string | undefined => {
  // The OSDs of a prepared map have reported no features.
  const lacks = (reported: bigint): boolean => reported !== 0n && !hasFeature(reported, features)
  if (!upOsdsByFeatures(map.osds).keys().some(lacks)) return undefined
  const names = map.osds.flatMap(({ xinfo }, osd) =>
    osdIsUp(map, osd) && lacks(xinfo.features) ? [`osd.${osd}`] : [],
  )
  return names.length === 0 ? undefined : `features ${features} unsupported by: ${names.join(', ')}`
}
