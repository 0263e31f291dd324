/**
 * Marks down the OSDs whose beacons have stopped.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::handle_osd_timeouts.
 */
import { withEntries } from '#base/ordered.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { countUpOsds, osdIds, osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Context, ServiceEffect } from '../contract.ts'
import { extraOsdGraceMs } from '../message/grace.ts'
import { type ServiceTimers, timerIfSet, UNHEARD } from '../message/timers.ts'
import { clusterLog } from '../proposal/effects.ts'
import type { OsdLeaderState } from './leader-state.ts'
import { canMarkDown } from './osd/may-mark.ts'
import { withInc, withLeaderState } from './pending.ts'
import type { OsdmapPending } from './state.ts'

// Marks down the OSDs whose beacons have stopped. For an OSD without any beacon, the timeout starts after mon_osd_report_timeout.
export const markSilentDown = (
  context: Context,
  pending: OsdmapPending,
  effects: readonly ServiceEffect[],
) => {
  const { options, steadyMs } = context
  const { map } = context.committed.osdmap
  const { leaderState, inc } = pending
  const timeoutSec = options.int('mon_osd_report_timeout')
  const isNewLeader = steadyMs - leaderState.sinceMs < timeoutSec * 1000
  const osdsWithoutBeacon: number[] = []
  const silentOsds: number[] = []
  const logEffects: ServiceEffect[] = []
  for (const osd of osdIds(map)) {
    if (!osdIsUp(map, osd)) continue
    const beacon = leaderState.beacons.get(osd)
    if (beacon === undefined) {
      if (!isNewLeader) osdsWithoutBeacon.push(osd)
      continue
    }
    const silentMs = steadyMs - beacon.atMs
    if (silentMs <= Math.max(timeoutSec, 2 * beacon.intervalSec) * 1000 + extraOsdGraceMs(context.load))
      continue
    if (!canMarkDown(options, map, silentOsds.length, osd)) continue
    silentOsds.push(osd)
    const text = `osd.${osd} marked down after no beacon for ${(silentMs / 1000).toFixed(6)} seconds`
    logEffects.push(clusterLog('info', text))
  }
  const initialBeacon = { atMs: steadyMs, intervalSec: 0, isAssumed: true } as const
  const beacons = withEntries(
    leaderState.beacons,
    osdsWithoutBeacon.map((osd) => [osd, initialBeacon] as const),
  )
  const pendingWithLeaderState =
    osdsWithoutBeacon.length === 0 ? pending : withLeaderState(pending, { ...leaderState, beacons })
  const newState = withEntries(
    inc.newState,
    silentOsds.map((osd) => [osd, OSD_STATE.UP] as const),
  )
  return {
    pending: silentOsds.length === 0 ? pendingWithLeaderState : withInc(pendingWithLeaderState, { newState }),
    effects: [...effects, ...logEffects],
  }
}

const unheardName = (map: OsdMap, osd: number): string =>
  `${UNHEARD} osd ${osd} ${osdOf(map, osd).info.upFrom}`

/** The first beacon of each OSD after an election costs a commit. A larger cluster has enough OSDs to report a dead one. */
const UNHEARD_OSDS_MAX = 100

const watchedOsds = (map: OsdMap): readonly number[] =>
  countUpOsds(map) > UNHEARD_OSDS_MAX ? [] : osdIds(map).filter((osd) => osdIsUp(map, osd))

/** A new leader waits this long for an OSD's first beacon before the timeout starts; see tick.ts. */
const firstBeaconMs = ({ options }: Context): number => 1000 * options.int('mon_osd_report_timeout')

const unheardSinceMs = (
  context: Context,
  { beacons, sinceMs }: OsdLeaderState,
  osd: number,
): number | undefined => {
  const beacon = beacons.get(osd)
  if (beacon === undefined) return sinceMs
  return beacon.isAssumed === true ? beacon.atMs - firstBeaconMs(context) : undefined
}

export const reportTimers: ServiceTimers = {
  running: (context, { osdmap: { leaderState } }) => {
    const { map } = context.committed.osdmap
    return watchedOsds(map).flatMap((osd) =>
      timerIfSet(unheardName(map, osd), unheardSinceMs(context, leaderState, osd)),
    )
  },
  resume: (context, pendings, { sinceMs, isComplete }) => {
    if (sinceMs.size === 0) return pendings
    const { map } = context.committed.osdmap
    const beacons = (isComplete ? watchedOsds(map) : []).flatMap((osd) => {
      const ms = sinceMs.get(unheardName(map, osd))
      return ms === undefined
        ? []
        : [[osd, { atMs: ms + firstBeaconMs(context), intervalSec: 0, isAssumed: true }] as const]
    })
    return {
      ...pendings,
      osdmap: withLeaderState(pendings.osdmap, { ...pendings.osdmap.leaderState, beacons: new Map(beacons) }),
    }
  },
}
