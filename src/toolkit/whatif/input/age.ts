/**
 * Finds statistics that are older than the osdmap. They may call a PG clean that is recovering by now, so they count as unknown.
 *
 * Source: ceph src/osd/OSD.cc OSD::collect_pg_stats, which puts the epoch of an OSD's start into the upper half of `seq`;
 * src/mon/MgrStatMonitor.cc, which keeps the manager's last digest for `ceph report`, however old it is.
 */
import { compareUtime } from '#ceph/codec/type/utime.ts'
import { osdIds, osdIsIn, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { placementsOf } from '#ceph/map/osd-map/placement.ts'
import { pgStateOfName } from '#ceph/map/pg-map-digest/pg-state.ts'
import { sumOf } from '../health.ts'
import { PG_STATES, type PgStat, type Statistics } from '../statistics.ts'
import { isSettled, mayBeInSums, type ReportSums, spaceOf } from './estimate.ts'
import { utimeOfText } from './osdmap-json.ts'

/** The part of the capacity by which the usage may grow between two files of one collection. */
const GROWTH_MAX = 0.02

/** Why the sums of a report do not describe `map`, if they do not. */
export const whyReportIsOutdated = (map: OsdMap, sums: ReportSums): string | undefined => {
  if (sums.health?.checks?.['MGR_DOWN'] !== undefined) return 'no manager was active'
  const starts = new Map(sums.osd_stats?.map(({ osd, seq }) => [osd, Math.floor(seq / 2 ** 32)]))
  const restarted = osdIds(map).find((osd) => {
    const start = starts.get(osd) ?? 0
    // The manager clears the statistics of an OSD that is marked out.
    return osdIsUp(map, osd) && start !== osdOf(map, osd).info.upFrom && (start > 0 || osdIsIn(map, osd))
  })
  if (restarted !== undefined && sums.osd_stats !== undefined)
    return `they are from before the last start of osd.${restarted}`
  if (sums.num_pg_by_osd === undefined || countInactive(sums) > 0) return undefined
  const reported = new Set(sums.num_pg_by_osd.flatMap(({ osd, num_acting_pg: pgs }) => (pgs > 0 ? osd : [])))
  const acting = new Set<number>()
  for (const pool of map.pools.keys())
    for (const placement of placementsOf(map, pool)) for (const osd of placement.acting) acting.add(osd)
  const changed = osdIds(map).find((osd) => reported.has(osd) !== acting.has(osd))
  return changed === undefined ? undefined : `they are from before the last change of osd.${changed}`
}

const countStates = (
  { num_pg_by_state: counts = [] }: ReportSums,
  test: (state: number) => boolean,
): number => sumOf(counts, ({ state, num }) => (test(pgStateOfName(state)) ? num : 0))

const isActive = (state: number): boolean =>
  (state & (PG_STATES.active | PG_STATES.stale)) === PG_STATES.active

/** The number of PGs that a report calls inactive or stale. */
export const countInactive = (sums: ReportSums): number =>
  countStates(sums, (state) => state !== 0 && !isActive(state))

/** Whether the OSDs have filled up since `usages` were taken. */
export const hasGrown = (usages: Statistics['osds'], sums: ReportSums = {}): boolean => {
  const [isCovered, now] = [mayBeInSums(sums), spaceOf(sums.osd_sum)]
  const all = [...usages].flatMap(([osd, usage]) => (isCovered(osd) ? usage : []))
  return now.used / now.total > sumOf(all, ({ used }) => used) / sumOf(all, ({ total }) => total) + GROWTH_MAX
}

const whyAllAreOutdated = (
  map: OsdMap,
  { stamp, pgs, osds }: Statistics,
  sums: ReportSums,
): string | undefined => {
  if (stamp.sec > 0 && [map.lastUpChange, map.lastInChange].some((change) => compareUtime(stamp, change) < 0))
    return 'they are from before an OSD was last marked up, down, in or out'
  if (hasGrown(osds, sums)) return 'the report shows more data'
  const taken = utimeOfText(sums.timestamp ?? '')
  const isTroubled = (state: number): boolean => !isActive(state) || !isSettled(state)
  const troubled = sumOf([...pgs.values()], (stats) =>
    sumOf([...stats.values()], ({ state }) => Number(isTroubled(state))),
  )
  return compareUtime(stamp, taken) <= 0 && countStates(sums, isTroubled) > troubled
    ? 'a later report shows more PGs that are inactive or recovering'
    : undefined
}

/** `statistics` in which the outdated PGs are unknown, and a sentence about those. Their sizes stay, for the tables. */
export const withoutOutdatedPgs = (
  map: OsdMap,
  statistics: Statistics,
  sums: ReportSums = {},
): { readonly statistics: Statistics; readonly notes: readonly string[] } => {
  const whyAll = whyAllAreOutdated(map, statistics, sums)
  let [count, why] = [0, whyAll]
  const dated = (stat: PgStat): PgStat => {
    const restarted = stat.acting.find((osd) => {
      const start = osdIsUp(map, osd) ? osdOf(map, osd).info.upFrom : undefined
      return start !== undefined && (stat.epoch < start || (statistics.upFrom.get(osd) ?? start) !== start)
    })
    if (stat.state === 0 || (whyAll === undefined && restarted === undefined)) return stat
    count++
    why ??= `they are not from the time since the last start of osd.${restarted ?? ''}`
    // That a PG was down is kept, because it promises nothing.
    return { ...stat, isKnown: false, state: (stat.state & PG_STATES.down) | PG_STATES.stale }
  }
  const pgs = new Map(
    [...statistics.pgs].map(([pool, stats]) => {
      const copy = new Map<number, PgStat>()
      for (const [seed, stat] of stats) copy.set(seed, dated(stat))
      return [pool, copy]
    }),
  )
  return {
    statistics: { ...statistics, pgs },
    notes:
      count === 0 ? [] : [`The statistics of ${count} PGs are outdated, and count as unknown: ${why ?? ''}.`],
  }
}
