/**
 * The beacon timeout of MDS daemons; ../message/beacon-timeout.ts has the rule. While all of them are silent, the fault is probably in the
 * network or in this monitor. Such an outage replaces no daemon, does not count for the next leader, and leaves each daemon unheard.
 *
 * Source: `MayReplace` and `OurTick` in spec/MonBeacon.tla; ceph src/mon/MDSMonitor.cc MDSMonitor::check_health.
 */
import type { Context } from '../contract.ts'
import { inheritedTable, type TableGrace, tableTimers, withWatch } from '../message/beacon-table.ts'
import { afterElection } from '../message/beacon-timeout.ts'
import { extraElectionGraceMs, extraMgrMdsGraceMs, isMonMissing } from '../message/grace.ts'
import type { ServiceTimers } from '../message/timers.ts'
import { type MdsLeaderState, newHearing } from './state.ts'

/** The time without any beacon that is an outage. */
const outageMs = ({ options }: Context): number =>
  1000 * Math.max(options.float('mds_beacon_interval'), options.float('mds_beacon_grace') / 2)

/** Whether some daemon has sent a beacon recently. */
export const mayReplace = (context: Context, { hearing }: MdsLeaderState): boolean =>
  hearing.hasBeacon && context.steadyMs - hearing.lastMs < outageMs(context)

/**
 * The grace period is mds_beacon_mon_down_grace while a monitor is missing, and for that time after an election.
 *
 * Differs (timing): If all monitors are members, and their quorum has had a beacon from an MDS, that MDS is replaced after
 * mds_beacon_grace, unless all MDSs were silent meanwhile. Ceph waits for mds_beacon_mon_down_grace during the first minute of each quorum.
 */
export const mdsGrace = (context: Context, state: MdsLeaderState): TableGrace => {
  const { steadyMs, options, load } = context
  const { lastMs, deafMs, sinceMs } = state.hearing
  const usualMs = 1000 * options.float('mds_beacon_grace')
  const longMs = Math.max(usualMs, options.ms('mds_beacon_mon_down_grace'))
  return {
    ...afterElection(context, longMs, extraElectionGraceMs(context, longMs)),
    graceMs: isMonMissing(context) ? longMs : usualMs,
    loadMs: extraMgrMdsGraceMs(load),
    stallMs: usualMs - 1000 * options.float('mds_beacon_interval'),
    hearing: { clockMs: (mayReplace(context, state) ? steadyMs : lastMs) - deafMs, sinceMs },
  }
}

export const withBeacon = (context: Context, state: MdsLeaderState, gid: bigint): MdsLeaderState => {
  const { steadyMs } = context
  const excessMs = Math.max(0, steadyMs - state.hearing.lastMs - outageMs(context))
  const deafMs = state.hearing.deafMs + excessMs
  const sinceMs = excessMs > 0 ? steadyMs : state.hearing.sinceMs
  return {
    ...withWatch(state, gid, { atMs: steadyMs, unheardSinceMs: steadyMs - deafMs }),
    hearing: { hasBeacon: true, lastMs: steadyMs, deafMs, sinceMs },
  }
}

export const mdsTimers: ServiceTimers = {
  running: (context, { mdsmap: { leaderState } }) =>
    tableTimers(context, 'mdsmap', leaderState, mdsGrace(context, leaderState)),
  resume: (context, pendings, inherited) => {
    const table = inheritedTable(context, 'mdsmap', [...pendings.mdsmap.map.mdsRoles.keys()], inherited)
    const leaderState = { ...table, hearing: newHearing(context.steadyMs) }
    return { ...pendings, mdsmap: { ...pendings.mdsmap, leaderState } }
  },
}
