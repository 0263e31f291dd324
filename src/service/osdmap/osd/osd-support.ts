/** Whether the running OSDs understand a change. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_cluster_features. */
import { hasFeature } from '#ceph/codec/type/feature.ts'
import { type OsdMap, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'

/** The message that names the OSDs without `features` that are up; undefined if there are none. */
export const whyUnsupported = (map: OsdMap, features: bigint): string | undefined => {
  const names = map.osds.flatMap(({ xinfo }, osd) => {
    const reported = xinfo.features
    // The OSDs of a prepared map have reported no features.
    const isRunning = reported !== 0n && osdIsUp(map, osd)
    return isRunning && !hasFeature(reported, features) ? [`osd.${osd}`] : []
  })
  return names.length === 0 ? undefined : `features ${features} unsupported by: ${names.join(', ')}`
}
