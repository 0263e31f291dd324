/**
 * MGR_DOWN: a cluster with OSDs has no active manager. A new cluster has a grace period, mon_mgr_mkfs_grace.
 *
 * Differs (timing): in a cluster that never had a manager, one new mgrmap epoch raises MGR_DOWN after the grace period. Ceph
 * proposes a new epoch at every tick from then on.
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::should_warn_about_mgr_down, encode_pending, tick.
 */
import { HEALTH, type HealthCheckMap, NO_HEALTH_CHECKS } from '#ceph/codec/type/health.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { countOsds } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '../contract.ts'
import type { MgrPending } from './state.ts'

export const mgrHealth = (context: Context, pending: MgrPending): HealthCheckMap => {
  const { services, options, monmap, now, steadyMs } = context
  if (pending.map.activeGid !== 0n || countOsds(services.osdmap.map) === 0) return NO_HEALTH_CHECKS
  if (now <= msOfUtime(monmap.created) + options.ms('mon_mgr_mkfs_grace')) return NO_HEALTH_CHECKS
  const { inactiveSinceMs, everHadActive } = services.mgr
  const isOverdue =
    everHadActive &&
    inactiveSinceMs !== undefined &&
    steadyMs - inactiveSinceMs > options.ms('mon_mgr_inactive_grace')
  const severity = isOverdue ? HEALTH.ERR : HEALTH.WARN
  return new Map([['MGR_DOWN', { severity, summary: 'no active mgr', detail: [], count: 0n }]])
}
