/**
 * Replaces managers whose beacons have timed out, and raises MGR_DOWN when a new cluster's first manager is overdue. Runs on the leader.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::tick, on_active; options mon_mgr_beacon_grace, mgr_tick_period.
 */
import { sortedEntries, byNumber, byBytes } from '../../base/ordered.ts'
import { alwaysOnModulesOf, type MgrMap } from '../../map/mgr-map/mgr-map.ts'
import { SINCE } from '../../map/release-rule.ts'
import { storedHealth } from '../health/gather.ts'
import type { ServiceEffect, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { clusterLog } from '../effects.ts'
import { extraMgrMdsGraceMs } from '../grace.ts'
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
import { tickForBeacons } from '../timeout-tick.ts'
import { beaconTimers } from '../timers.ts'

export const tick = (context: Context, pendings: ServicePendings): UpdateResult => {
  const pendingWithBeaconTimes = withBeaconTimes(context, pendings.mgr)
  const {
    mgr: withoutTimedOut,
    osdmap,
    effects,
  } = dropTimedOut(context, { mgr: pendingWithBeaconTimes, osdmap: pendings.osdmap })
  const mgr = dropRenamedModule(withoutTimedOut)
  const nextTick = tickForBeacons(
    context,
    mgr.leaderState.beacons,
    beaconTimeoutMs(context),
    stallMs(context.options),
  )
  if (mgr.map === pendings.mgr.map && !isFirstMgrOverdue(context, mgr))
    return { _tag: 'Replied', effects: nextTick, pendings: { mgr } }
  return {
    _tag: 'Prepared',
    pendings: { mgr, ...(osdmap === pendings.osdmap ? {} : { osdmap }) },
    effects: [...effects, ...nextTick],
    afterCommit: [],
  }
}

const gidsOf = (map: MgrMap): readonly bigint[] => [
  ...(map.activeGid === 0n ? [] : [map.activeGid]),
  ...map.standbys.keys(),
]

export const mgrTimers = beaconTimers('mgr', ({ committed }) => gidsOf(committed.mgr.map))

/** The timers that a manager waits for, one after the other, until its beacon reaches another monitor (ceph src/mon/MonClient.cc tick). */
const RECONNECT_OPTIONS = [
  'mon_client_ping_timeout',
  'mon_client_ping_interval',
  'mon_client_hunt_interval',
  'mgr_tick_period',
] as const

/**
 * Returns the beacon timeout, normally mon_mgr_beacon_grace. A manager whose monitor hangs can need longer than that to find another, so
 * it gets that time after a monitor has left the quorum. Ceph's slower election has the same effect: 15 s and then 30 s by default.
 */
const beaconTimeoutMs = ({ steadyMs, options, quorum, monmap, load }: Context): number => {
  const reconnectMs = RECONNECT_OPTIONS.reduce((sum, name) => sum + options.ms(name), 0)
  const mayBeReconnecting =
    quorum.ranks.length < monmap.ranks.length && steadyMs - quorum.sinceMs < reconnectMs
  return (
    Math.max(options.ms('mon_mgr_beacon_grace'), mayBeReconnecting ? reconnectMs : 0) +
    extraMgrMdsGraceMs(load)
  )
}

const stallMs = (options: Context['options']): number =>
  options.ms('mon_mgr_beacon_grace') - options.ms('mgr_tick_period')

/** Updates the beacon times. After a stall of this monitor, the beacon timeout of every manager starts again. */
const withBeaconTimes = ({ steadyMs, options }: Context, mgr: MgrPending): MgrPending => {
  const { map, leaderState } = mgr
  const sinceLastTickMs = steadyMs - leaderState.tickMs
  const hasStalled = sinceLastTickMs > stallMs(options)
  const gids = gidsOf(map)
  const lastBeaconMs = (gid: bigint): number =>
    hasStalled ? steadyMs : (leaderState.beacons.get(gid) ?? steadyMs)
  return {
    ...mgr,
    leaderState: { tickMs: steadyMs, beacons: new Map(gids.map((gid) => [gid, lastBeaconMs(gid)])) },
  }
}

type FailoverResult = FailoverPendings & { readonly effects: readonly ServiceEffect[] }

const dropTimedOut = (context: Context, failoverPendings: FailoverPendings): FailoverResult => {
  const { beacons } = failoverPendings.mgr.leaderState
  const cutoff = context.steadyMs - beaconTimeoutMs(context)
  const hasTimedOut = (gid: bigint): boolean => (beacons.get(gid) ?? context.steadyMs) < cutoff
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
  const { map, everHadActive } = context.committed.mgr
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
