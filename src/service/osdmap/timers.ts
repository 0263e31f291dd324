/** The timers about OSDs that outlast an election: down OSDs, missing beacons, failure reports, and the recovery of a stretch cluster. */
import { osdIds, osdIsUp, osdOf, type OsdMap } from '../../map/osd-map/osd-map.ts'
import type { Context } from '../contract.ts'
import { type ServiceTimers, type Timer, timerIfSet } from '../timers.ts'
import { assumedBeacon, type OsdLeaderState } from './leader-state.ts'
import { withLeaderState } from './pending.ts'

const RECOVERING = 'recovering'

const downName = (map: OsdMap, osd: number): string => `down ${osd} ${osdOf(map, osd).info.downAt}`

const upName = (kind: 'silent' | 'failed', map: OsdMap, osd: number): string =>
  `${kind} ${osd} ${osdOf(map, osd).info.upFrom}`

const upOsds = (map: OsdMap): readonly number[] => osdIds(map).filter((osd) => osdIsUp(map, osd))

const reportTimeoutMs = ({ options }: Context): number => 1000 * options.int('mon_osd_report_timeout')

/** An OSD that has never sent a beacon to this leader is assumed to have sent one after mon_osd_report_timeout; see tick.ts. */
const silentTimers = (context: Context, { beacons, sinceMs }: OsdLeaderState): readonly Timer[] => {
  const { map } = context.committed.osdmap
  const timeoutMs = reportTimeoutMs(context)
  return upOsds(map).flatMap((osd): readonly Timer[] => {
    const beacon = beacons.get(osd)
    if (beacon !== undefined && beacon.isAssumed !== true) return []
    return [[upName('silent', map, osd), beacon === undefined ? sinceMs : beacon.atMs - timeoutMs]]
  })
}

export const osdTimers: ServiceTimers = {
  running: (context, { osdmap: { leaderState } }) => {
    const { map } = context.committed.osdmap
    return [
      ...[...leaderState.downSinceMs].map(([osd, ms]): Timer => [downName(map, osd), ms]),
      ...[...leaderState.failures].map(([osd, reports]): Timer => [
        upName('failed', map, osd),
        Math.max(...reports.values()),
      ]),
      ...silentTimers(context, leaderState),
      ...timerIfSet(RECOVERING, leaderState.recoveringSinceMs),
    ]
  },
  resume: (context, pendings, { sinceMs, isRecent, isComplete }) => {
    if (sinceMs.size === 0) return pendings
    const { map } = context.committed.osdmap
    const { leaderState } = pendings.osdmap
    const { downSinceMs, recoveringSinceMs } = leaderState
    const timeoutMs = reportTimeoutMs(context)
    const inherited = (kind: 'silent' | 'failed'): readonly (readonly [osd: number, ms: number])[] =>
      (isComplete ? upOsds(map) : []).flatMap((osd) => {
        const ms = sinceMs.get(upName(kind, map, osd))
        return ms === undefined ? [] : [[osd, ms] as const]
      })
    const osdmap = withLeaderState(pendings.osdmap, {
      ...leaderState,
      downSinceMs: new Map([...downSinceMs].map(([osd, ms]) => [osd, sinceMs.get(downName(map, osd)) ?? ms])),
      beacons: new Map(inherited('silent').map(([osd, ms]) => [osd, assumedBeacon(ms + timeoutMs)])),
      inheritedFailures: new Map(inherited('failed')),
      recoveringSinceMs:
        isRecent && recoveringSinceMs !== undefined
          ? (sinceMs.get(RECOVERING) ?? recoveringSinceMs)
          : recoveringSinceMs,
    })
    return { ...pendings, osdmap }
  },
}

/**
 * Since when `target` has failed, given a report that says `reportedMs`. A report contains a duration, which is out of date when a monitor
 * sends the report again after an election.
 */
export const failedSinceMs = (
  { steadyMs, options }: Context,
  { inheritedFailures, sinceMs }: OsdLeaderState,
  target: number,
  reportedMs: number,
): number =>
  steadyMs - sinceMs < 1000 * options.int('osd_heartbeat_grace')
    ? Math.min(reportedMs, inheritedFailures?.get(target) ?? reportedMs)
    : reportedMs
