/** Features that all up OSDs support. Source: ceph src/osd/OSDMap.cc OSDMap::_calc_up_osd_features. */
import { osdIsUp, type OsdMap } from './osd-map.ts'

/** The features that all up OSDs have in common; 0 when none is up. OSDs that have not reported their features are ignored. */
export const upOsdFeatures = (map: OsdMap): bigint => {
  const reportedFeatures = [...map.osds.keys()]
    .filter((osd) => osdIsUp(map, osd))
    .map((osd) => map.osds[osd]?.xinfo.features ?? 0n)
    .filter((features) => features !== 0n)
  return reportedFeatures.length === 0 ? 0n : reportedFeatures.reduce((all, features) => all & features)
}
