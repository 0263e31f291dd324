/** Health checks that need only the monmap. Source: ceph src/mon/MonMap.cc MonMap::check_health. */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { HEALTH, type HealthCheckMap, NO_HEALTH_CHECKS } from '#ceph/codec/type/health.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'

export const checkMonMapHealth = ({ stretchModeEnabled, mons }: MonMap): HealthCheckMap => {
  if (!stretchModeEnabled) return NO_HEALTH_CHECKS
  const detail = sortedEntries(mons, byBytes)
    .filter(([, { crushLoc }]) => crushLoc.size === 0)
    .map(([name]) => `mon ${name} has no location set while in stretch mode`)
  if (detail.length === 0) return NO_HEALTH_CHECKS
  const summary =
    `${detail.length} monitor(s) have no location set while in stretch mode` +
    '; this may cause issues with failover, OSD connections, netsplit handling, etc'
  const check = { severity: HEALTH.WARN, summary, detail, count: BigInt(detail.length) }
  return new Map([['MON_LOCATION_NOT_SET', check]])
}
