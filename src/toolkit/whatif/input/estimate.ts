/** Estimates the statistics of PGs and OSDs from `ceph report`, which has only sums for pools and for the cluster. */
import * as t from 'io-ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { classOfItem } from '#ceph/map/crush/tree.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdIds, osdIsIn, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { placementsOf } from '#ceph/map/osd-map/placement.ts'
import { pgStateOfName } from '#ceph/map/pg-map-digest/pg-state.ts'
import { dataChunksOf } from '#service/osdmap/erasure/erasure-code.ts'
import { crushWeightOf } from '../fullness.ts'
import { sumOf } from '../health.ts'
import {
  hashFractionOf,
  NO_PG_STAT,
  type OsdUsage,
  PG_STATES,
  type PgStat,
  type Statistics,
} from '../statistics.ts'
import { I32, list, record, U32 } from './shape.ts'
import { sizeOfSum, SPACE, StatSum } from './statistics-json.ts'

const SpaceSum = t.partial({
  ...SPACE,
  num_osds: t.number,
  statfs: t.type({ total: t.number, available: t.number }),
})
export const ReportSums = t.partial({
  pool_stats: list(record({ poolid: I32, stat_sum: StatSum }, { log_size: t.number })),
  num_pg_by_state: list(t.type({ state: t.string, num: U32 })),
  num_pg_by_osd: list(t.type({ osd: I32, num_acting_pg: U32 })),
  osd_stats: list(t.type({ osd: I32, seq: t.number })),
  health: t.partial({ checks: t.UnknownRecord }),
  timestamp: t.string,
  osd_sum: SpaceSum,
  osd_sum_by_class: t.record(t.string, SpaceSum),
})
export type ReportSums = t.TypeOf<typeof ReportSums>

/** Whether a state shows that the whole acting set has all objects. */
export const isSettled = (state: number): boolean =>
  (state & (PG_STATES.recovering | PG_STATES.damaged)) === 0 &&
  ((state & PG_STATES.degraded) === 0 || (state & PG_STATES.undersized) !== 0)

/**
 * The part of each pool that its sum covers. A manager has no statistics of a PG whose OSDs have all been down since its own start, and
 * counts it as unknown.
 */
const reportedFractions = (map: OsdMap, unknownPgs: number): ReadonlyMap<bigint, number> => {
  const pools = (unknownPgs === 0 ? [] : [...map.pools]).map(([id, { pgNum }]) => ({
    id,
    silent: [...placementsOf(map, id).entries()].flatMap(([seed, { acting }]) =>
      acting.some(isOsd) ? [] : hashFractionOf(seed, pgNum),
    ),
  }))
  // Otherwise some of them have reported, and are stale.
  const areAllUnknown = sumOf(pools, ({ silent }) => silent.length) <= unknownPgs
  return new Map(areAllUnknown ? pools.map(({ id, silent }) => [id, 1 - sumOf(silent, (one) => one)]) : [])
}

/** A report counts states without naming the PGs, so a PG gets only the state bits that hold for all PGs that it could be. */
export const estimatePgs = (
  map: OsdMap,
  { pool_stats: sums = [], num_pg_by_state: counts = [] }: ReportSums,
  age: 'current' | 'earlier epoch' | 'outdated',
): Statistics['pgs'] => {
  const states = counts.filter(({ num }) => num > 0).map(({ state }) => pgStateOfName(state))
  const areAllActive =
    age === 'current' &&
    sumOf(counts, ({ num }) => num) === sumOf([...map.pools.values()], ({ pgNum }) => pgNum) &&
    states.every((state) => (state & (PG_STATES.active | PG_STATES.stale)) === PG_STATES.active)
  const common = areAllActive
    ? states.reduce((all, state) => all & state, PG_STATES.active | PG_STATES.clean)
    : 0
  const isKnown = age !== 'outdated' && states.length > 0 && !states.includes(0)
  const reported = reportedFractions(
    map,
    sumOf(counts, ({ state, num }) => (pgStateOfName(state) === 0 ? num : 0)),
  )
  return new Map(
    sums.map(({ poolid, stat_sum: sum, log_size: logSize = Infinity }) => {
      const [pgNum = 0, { objects, bytes }] = [map.pools.get(BigInt(poolid))?.pgNum, sizeOfSum(sum)]
      const isIntact =
        states.every(isSettled) ||
        [sum.num_objects_degraded, sum.num_objects_missing, sum.num_scrub_errors].every(
          (count) => count === 0,
        )
      // Each object has needed at least one log entry.
      const stat = { ...NO_PG_STAT, isKnown, state: isIntact ? common : 0, hasWholeLog: logSize >= objects }
      const covered = (reported.get(BigInt(poolid)) ?? 1) || 1
      const statOf = (fraction: number): PgStat => ({
        ...stat,
        objects: (objects * fraction) / covered,
        bytes: (bytes * fraction) / covered,
      })
      return [
        BigInt(poolid),
        new Map(Array.from({ length: pgNum }, (_, seed) => [seed, statOf(hashFractionOf(seed, pgNum))])),
      ]
    }),
  )
}

export const spaceOf = ({ statfs, kb = 0, kb_avail: free = 0 }: t.TypeOf<typeof SpaceSum> = {}): OsdUsage => {
  const { total, available } = statfs ?? { total: 1024 * kb, available: 1024 * free }
  return { total, used: total - available }
}

/** The usage that an OSD's flags prove. */
const provenRatio = (map: OsdMap, osd: number): number => {
  const has = (flag: number): boolean => (osdOf(map, osd).state & flag) !== 0
  return has(OSD_STATE.FULL)
    ? map.fullRatio
    : has(OSD_STATE.BACKFILLFULL)
      ? map.backfillfullRatio
      : has(OSD_STATE.NEARFULL)
        ? map.nearfullRatio
        : 0
}

/** The part of an OSD's usage that may be put down to allocation units, as a multiple of its data. The rest is taken as fixed overhead. */
const AMPLIFICATION_MAX = 2

/**
 * Whether the sums of a report may include an OSD. They lack one that has been down since the manager's start, or was marked out.
 * Source: ceph src/mon/PGMap.cc PGMap::stat_osd_add, PGMapUpdater::check_osd_map.
 */
export const mayBeInSums = ({ osd_stats: stats = [] }: ReportSums): ((osd: number) => boolean) => {
  const reported = new Set(stats.flatMap(({ osd, seq }) => (seq > 0 ? osd : [])))
  return (osd) => reported.size === 0 || reported.has(osd)
}

/** Divides the space of each device class among its OSDs: the capacity by `deviceSizes` or CRUSH weights, the usage by their PGs. */
export const estimateOsds = (
  map: OsdMap,
  pgs: Statistics['pgs'],
  sums: ReportSums,
  deviceSizes: ReadonlyMap<number, number>,
): Pick<Statistics, 'osds' | 'allocated'> => {
  const stored = new Map<bigint, Map<number, number>>()
  for (const [id, pool] of map.pools) {
    const [byOsd, chunks] = [new Map<number, number>(), dataChunksOf(map, pool)]
    for (const [seed, { acting }] of placementsOf(map, id).entries())
      for (const osd of acting.filter(isOsd))
        byOsd.set(osd, (byOsd.get(osd) ?? 0) + (pgs.get(id)?.get(seed)?.bytes ?? 0) / chunks)
    stored.set(id, byOsd)
  }
  const storedOn = (osd: number): number => sumOf([...stored.values()], (byOsd) => byOsd.get(osd) ?? 0)
  const members = osdIds(map)
    .filter((osd) => osdIsIn(map, osd))
    .filter(mayBeInSums(sums))
  const classes = Object.entries(sums.osd_sum_by_class ?? {}).map(
    ([name, sum]) => [members.filter((osd) => classOfItem(map.crush, osd) === name), sum] as const,
  )
  const groups =
    sumOf(classes, ([ids]) => ids.length) === members.length ? classes : [[members, sums.osd_sum] as const]
  const osds = new Map<number, OsdUsage>()
  for (const [candidates, sum] of groups) {
    const ids = candidates.filter((osd) => osdIsUp(map, osd))
    const covered = (sum?.num_osds ?? Infinity) <= ids.length ? ids : candidates
    const hasSizes = covered.every((osd) => deviceSizes.has(osd))
    const shareOf = (osd: number): number =>
      hasSizes ? (deviceSizes.get(osd) ?? 0) : crushWeightOf(map, osd)
    const [space, shares, data] = [spaceOf(sum), sumOf(covered, shareOf), sumOf(ids, storedOn)]
    // An OSD that has stopped since its last report still has its part of the usage, although it serves no PGs.
    const usedByRunning = (space.used * sumOf(ids, shareOf)) / shares
    const amplification = data === 0 || shares === 0 ? 1 : Math.min(AMPLIFICATION_MAX, usedByRunning / data)
    for (const osd of ids) {
      const total = Math.round((space.total * shareOf(osd)) / shares)
      const used = storedOn(osd) * amplification + (usedByRunning - data * amplification) / ids.length
      if (total > 0)
        osds.set(osd, {
          total,
          used: Math.round(Math.max(used, total * provenRatio(map, osd))),
          isEstimated: true,
        })
      for (const byOsd of stored.values()) byOsd.set(osd, (byOsd.get(osd) ?? 0) * amplification)
    }
  }
  return { osds, allocated: stored }
}
