/**
 * Marks down the OSDs whose beacons have stopped; ../message/beacon-timeout.ts has the rule. A new leader waits for twice
 * mon_osd_report_timeout, also after a brief stall of a monitor: only a beacon tells it how rarely an OSD sends them.
 *
 * Differs (output): If a leader marks down an OSD that it has never heard, the log gives the whole silence. Ceph leaves out the first
 * mon_osd_report_timeout.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::handle_osd_timeouts.
 */
import { withEntries } from '#base/ordered.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { countUpOsds, osdIds, osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Context, ServiceEffect } from '../contract.ts'
import {
  assumedBeacon,
  type Grace,
  inheritedWatch,
  isOverdue,
  unheardTimer,
} from '../message/beacon-timeout.ts'
import { extraOsdGraceMs } from '../message/grace.ts'
import type { ServiceTimers } from '../message/timers.ts'
import { clusterLog } from '../proposal/effects.ts'
import type { OsdLeaderState } from './leader-state.ts'
import { canMarkDown } from './osd/may-mark.ts'
import { withInc, withLeaderState } from './pending.ts'
import type { OsdmapPending } from './state.ts'

export const osdGrace = ({ options, load }: Context, { sinceMs }: OsdLeaderState): Grace => {
  const graceMs = 1000 * options.int('mon_osd_report_timeout')
  return {
    graceMs,
    protectedUntilMs: sinceMs + 2 * graceMs,
    longestMs: 2 * graceMs,
    loadMs: extraOsdGraceMs(load),
  }
}

/** An OSD may miss one beacon, however rarely it sends them. */
const forInterval = (grace: Grace, intervalSec: number): Grace =>
  2000 * intervalSec > grace.graceMs ? { ...grace, graceMs: 2000 * intervalSec } : grace

const upOsds = (map: OsdMap): readonly number[] => osdIds(map).filter((osd) => osdIsUp(map, osd))

export const markSilentDown = (
  context: Context,
  pending: OsdmapPending,
  effects: readonly ServiceEffect[],
): { readonly pending: OsdmapPending; readonly effects: readonly ServiceEffect[] } => {
  const { options, steadyMs } = context
  const { map } = context.services.osdmap
  const { leaderState, inc } = pending
  const grace = osdGrace(context, leaderState)
  const newOsds: number[] = []
  const silentOsds: number[] = []
  const logEffects: ServiceEffect[] = []
  for (const osd of upOsds(map)) {
    const beacon = leaderState.beacons.get(osd)
    if (beacon === undefined) newOsds.push(osd)
    else if (
      isOverdue(context, forInterval(grace, beacon.intervalSec), beacon) &&
      canMarkDown(options, map, silentOsds.length, osd)
    ) {
      silentOsds.push(osd)
      const seconds = (steadyMs - (beacon.unheardSinceMs ?? beacon.atMs)) / 1000
      logEffects.push(
        clusterLog('info', `osd.${osd} marked down after no beacon for ${seconds.toFixed(6)} seconds`),
      )
    }
  }
  const assumed = { ...assumedBeacon(context), intervalSec: 0 }
  const beacons = withEntries(
    leaderState.beacons,
    newOsds.map((osd) => [osd, assumed] as const),
  )
  const watching = newOsds.length === 0 ? pending : withLeaderState(pending, { ...leaderState, beacons })
  const newState = withEntries(
    inc.newState,
    silentOsds.map((osd) => [osd, OSD_STATE.UP] as const),
  )
  return {
    pending: silentOsds.length === 0 ? watching : withInc(watching, { newState }),
    effects: [...effects, ...logEffects],
  }
}

const nameOf = (map: OsdMap, osd: number): string => `osd ${osd} ${osdOf(map, osd).info.upFrom}`

/** The first beacon of each OSD after an election costs a commit. A larger cluster has enough OSDs to report a dead one. */
const UNHEARD_OSDS_MAX = 100

const handedOverOsds = (map: OsdMap): readonly number[] =>
  countUpOsds(map) > UNHEARD_OSDS_MAX ? [] : upOsds(map)

export const reportTimers: ServiceTimers = {
  running: (context, { osdmap: { leaderState } }) => {
    const { map } = context.services.osdmap
    const grace = osdGrace(context, leaderState)
    return handedOverOsds(map).flatMap((osd) => {
      const beacon = leaderState.beacons.get(osd)
      return beacon === undefined ? [] : unheardTimer(context, grace, nameOf(map, osd), beacon)
    })
  },
  resume: (context, pendings, inherited) => {
    const { map } = context.services.osdmap
    const beacons = new Map(
      handedOverOsds(map).map((osd) => [
        osd,
        { ...inheritedWatch(context, inherited, nameOf(map, osd)), intervalSec: 0 },
      ]),
    )
    return {
      ...pendings,
      osdmap: withLeaderState(pendings.osdmap, { ...pendings.osdmap.leaderState, beacons }),
    }
  },
}
