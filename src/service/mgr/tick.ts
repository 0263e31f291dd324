/**
 * Replaces managers whose beacons have timed out, and raises MGR_DOWN when a new cluster's first manager is overdue. Runs on the leader.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::tick, on_active; options mon_mgr_beacon_grace, mgr_tick_period.
 */
import { sortedEntries, byNumber, byBytes } from '#base/ordered.ts'
import { alwaysOnModulesOf, type MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { ServiceEffect, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { storedHealth } from '../health/gather.ts'
import { tableAtTick, tickForBeacons } from '../message/beacon-table.ts'
import { isOverdue } from '../message/beacon-timeout.ts'
import { clusterLog } from '../proposal/effects.ts'
import {
  dropActive,
  dropStandby,
  type FailoverPendings,
  promoteStandby,
  promotionLog,
  withMap,
} from './fail-over.ts'
import { mgrHealth } from './health.ts'
import type { MgrPending } from './state.ts'
import { gidsOf, mgrGrace } from './timeout.ts'

export const tick = (context: Context, pendings: ServicePendings): UpdateResult => {
  const grace = mgrGrace(context)
  const leaderState = tableAtTick(context, pendings.mgr.leaderState, gidsOf(pendings.mgr.map), grace)
  const {
    mgr: withoutTimedOut,
    osdmap,
    effects,
  } = dropTimedOut(context, { mgr: { ...pendings.mgr, leaderState }, osdmap: pendings.osdmap })
  const mgr = dropRenamedModule(withoutTimedOut)
  const nextTick = tickForBeacons(context, mgr.leaderState, grace)
  if (mgr.map === pendings.mgr.map && !isFirstMgrOverdue(context, mgr))
    return { _tag: 'Replied', effects: nextTick, pendings: { mgr } }
  return {
    _tag: 'Prepared',
    pendings: { mgr, ...(osdmap === pendings.osdmap ? {} : { osdmap }) },
    effects: [...effects, ...nextTick],
    afterCommit: [],
  }
}

type FailoverResult = FailoverPendings & { readonly effects: readonly ServiceEffect[] }

const dropTimedOut = (context: Context, failoverPendings: FailoverPendings): FailoverResult => {
  const grace = mgrGrace(context)
  const hasTimedOut = (gid: bigint): boolean => {
    const watch = failoverPendings.mgr.leaderState.watches.get(gid)
    return watch !== undefined && isOverdue(context, grace, watch)
  }
  // Standbys that have timed out are dropped first, so that none of them is promoted.
  const timedOutStandbys = [...failoverPendings.mgr.map.standbys.keys()].filter(hasTimedOut)
  const mgr = timedOutStandbys.reduce(dropStandby, failoverPendings.mgr)
  const { activeGid, activeName } = mgr.map
  if (activeGid === 0n) return { ...failoverPendings, ...withStandbyPromoted(context, mgr) }
  if (!hasTimedOut(activeGid)) return { ...failoverPendings, mgr, effects: [] }
  const withoutActive = dropActive(context, { ...failoverPendings, mgr })
  const next = promoteStandby(context, withoutActive.mgr)
  const outcome =
    next.map.activeGid === 0n
      ? '.  No standby daemons available.'
      : `, replacing it with standby daemon ${next.map.activeName}`
  const text = `Manager daemon ${activeName} is unresponsive${outcome}`
  const activation = context.release >= SINCE.loggedPromotion ? promotionLog(mgr, next) : []
  return { ...withoutActive, mgr: next, effects: [...activation, clusterLog('info', text)] }
}

const withStandbyPromoted = (context: Context, mgr: MgrPending): Pick<FailoverResult, 'mgr' | 'effects'> => {
  const next = promoteStandby(context, mgr)
  return { mgr: next, effects: promotionLog(mgr, next) }
}

// The old name of the `orchestrator` module, which is now always on.
const RENAMED_MODULE = 'orchestrator_cli'

const dropRenamedModule = (mgr: MgrPending): MgrPending =>
  mgr.map.modules.has(RENAMED_MODULE)
    ? withMap(mgr, { modules: new Set([...mgr.map.modules].filter((name) => name !== RENAMED_MODULE)) })
    : mgr

/** Whether the first manager of a new cluster is overdue, and the stored health checks do not report that yet. */
const isFirstMgrOverdue = (context: Context, mgr: MgrPending): boolean => {
  const { map, everHadActive } = context.services.mgr
  if (map.available || everHadActive || storedHealth(context.store, 'mgr').size > 0) return false
  return mgrHealth(context, mgr).size > 0
}

/** After an upgrade of the cluster, sets the always-on modules of the new release. */
export const onActive = ({ release }: Context, { mgr }: ServicePendings): UpdateResult | undefined => {
  const alwaysOnModules = alwaysOnModulesOf(release)
  return printAlwaysOn(mgr.map.alwaysOnModules) === printAlwaysOn(alwaysOnModules)
    ? undefined
    : {
        _tag: 'Prepared',
        pendings: { mgr: withMap(mgr, { alwaysOnModules }) },
        effects: [],
        afterCommit: [],
      }
}

const printAlwaysOn = (modules: MgrMap['alwaysOnModules']): string =>
  sortedEntries(modules, byNumber)
    .map(([release, names]) => `${release}: ${[...names].sort(byBytes).join(' ')}`)
    .join(', ')
