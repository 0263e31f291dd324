/** The beacon timeout of managers; ../message/beacon-timeout.ts has the rule. */
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { Context } from '../contract.ts'
import { inheritedTable, type TableGrace, tableTimers } from '../message/beacon-table.ts'
import { afterElection } from '../message/beacon-timeout.ts'
import { extraElectionGraceMs, extraMgrMdsGraceMs } from '../message/grace.ts'
import type { ServiceTimers } from '../message/timers.ts'

export const gidsOf = (map: MgrMap): readonly bigint[] => [
  ...(map.activeGid === 0n ? [] : [map.activeGid]),
  ...map.standbys.keys(),
]

/** The timers that a manager waits for, one after the other, until its beacon reaches another monitor (ceph src/mon/MonClient.cc tick). */
const RECONNECT_OPTIONS = [
  'mon_client_ping_timeout',
  'mon_client_ping_interval',
  'mon_client_hunt_interval',
  'mgr_tick_period',
] as const

/** A manager whose monitor hangs can need longer than mon_mgr_beacon_grace to find another, so it gets at least that time. */
export const mgrGrace = (context: Context): TableGrace => {
  const { options, load } = context
  const graceMs = options.ms('mon_mgr_beacon_grace')
  const reconnectMs = RECONNECT_OPTIONS.reduce((sum, name) => sum + options.ms(name), 0)
  return {
    ...afterElection(
      context,
      graceMs,
      Math.max(extraElectionGraceMs(context, graceMs), reconnectMs - graceMs),
    ),
    graceMs,
    loadMs: extraMgrMdsGraceMs(load),
    stallMs: graceMs - options.ms('mgr_tick_period'),
  }
}

export const mgrTimers: ServiceTimers = {
  running: (context, { mgr }) => tableTimers(context, 'mgr', mgr.leaderState, mgrGrace(context)),
  resume: (context, pendings, inherited) => {
    const leaderState = inheritedTable(context, 'mgr', gidsOf(pendings.mgr.map), inherited)
    return { ...pendings, mgr: { ...pendings.mgr, leaderState } }
  },
}
