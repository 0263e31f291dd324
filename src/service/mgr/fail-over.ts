/**
 * Manager failover. The active manager and its RADOS clients are blocklisted, and the successor waits for that osdmap epoch, so that
 * the OSDs reject late requests from the old manager.
 *
 * Source: ceph src/mon/MgrMonitor.cc drop_active, drop_standby, promote_standby.
 */
import { expectDefined } from '#base/assert.ts'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { addSeconds, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { isMgrDown, type MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { ServiceEffect, ServicePendings, Context } from '../contract.ts'
import { withAddrsBlocklisted } from '../osdmap/osd/fence.ts'
import { clusterLog } from '../proposal/effects.ts'
import { latestNow } from '../proposal/time.ts'
import type { MgrPending } from './state.ts'

/** The pending values that a failover changes: a new osdmap is proposed together with the mgrmap. */
export type FailoverPendings = Pick<ServicePendings, 'mgr' | 'osdmap'>

export const withMap = (mgr: MgrPending, change: Partial<MgrMap>): MgrPending => ({
  ...mgr,
  map: { ...mgr.map, ...change },
})

const forgetBeacons = (mgr: MgrPending, gid: bigint): MgrPending => ({
  ...mgr,
  leaderState: { ...mgr.leaderState, watches: withoutEntry(mgr.leaderState.watches, gid) },
})

/** Removes and blocklists the active manager; throws if there is none. */
export const dropActive = (context: Context, { mgr, osdmap }: FailoverPendings): FailoverPendings => {
  const { map } = mgr
  expectDefined(map.activeGid === 0n ? undefined : map, 'an active manager to drop')
  const until = addSeconds(utimeOfMs(latestNow(context)), context.options.float('mon_mgr_blocklist_interval'))
  const addrs = [...map.activeAddrs, ...map.clients.flatMap((client) => client.addrs)]
  const metadata = withEntry(mgr.metadata, map.activeName, undefined)
  return {
    osdmap: withAddrsBlocklisted(osdmap, addrs, until),
    mgr: withMap(forgetBeacons({ ...mgr, metadata }, map.activeGid), {
      activeName: '',
      activeGid: 0n,
      activeChange: utimeOfMs(context.now),
      activeMgrFeatures: 0n,
      available: false,
      activeAddrs: [],
      services: new Map(),
      clients: [],
      lastFailureOsdEpoch: osdmap.inc.epoch,
    }),
  }
}

/** Removes a standby and its metadata. */
export const dropStandby = (mgr: MgrPending, gid: bigint): MgrPending => {
  const { standbys } = mgr.map
  const { name } = expectDefined(standbys.get(gid), `standby ${gid}`)
  const metadata = withEntry(mgr.metadata, name, undefined)
  return withMap(forgetBeacons({ ...mgr, metadata }, gid), { standbys: withoutEntry(standbys, gid) })
}

/** If no manager is active and the `down` flag is not set, activates the standby with the lowest global id, if there is one. */
export const promoteStandby = (context: Context, mgr: MgrPending): MgrPending => {
  const { standbys, activeGid } = mgr.map
  if (activeGid !== 0n || standbys.size === 0 || isMgrDown(mgr.map)) return mgr
  const next = [...standbys.values()].reduce((a, b) => (b.gid < a.gid ? b : a))
  return withMap(forgetBeacons(mgr, next.gid), {
    activeGid: next.gid,
    activeName: next.name,
    availableModules: next.availableModules,
    activeMgrFeatures: next.mgrFeatures,
    available: false,
    activeAddrs: [],
    activeChange: utimeOfMs(context.now),
    standbys: withoutEntry(standbys, next.gid),
  })
}

/**
 * Returns the cluster log line "Activating manager daemon" if `map` has an active manager that was not active in `before`.
 *
 * Differs (output): the cluster log names the standby manager that `mgr fail` activates, whichever release the cluster runs. Ceph 16
 * writes no line for it.
 */
export const promotionLog = (before: MgrPending, { map }: MgrPending): readonly ServiceEffect[] =>
  map.activeGid === 0n || map.activeGid === before.map.activeGid
    ? []
    : [clusterLog('info', `Activating manager daemon ${map.activeName}`)]
