/**
 * Whether the OSDs have room for the PGs and the bytes that they would get.
 *
 * Source: ceph src/osd/OSD.cc OSD::maybe_wait_for_max_pg, OSDService::recalc_full_state.
 */
import { devicesOfRule } from '#ceph/map/crush/location.ts'
import { OSD_STATE, OSDMAP_FLAG, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { osdIsIn, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '../dumps.ts'
import { createSpaceLookup, type Space } from '../fullness.ts'
import type { OsdLimits } from '../osd-limits.ts'
import { doubt, type Finding, harm, REMEDY } from './finding.ts'
import { NO_LOAD, type OsdLoad, type PgTracker } from './pg-tracker.ts'

/** The factors by which an OSD may turn out fuller than predicted: with an estimated usage, and for the bytes that it receives. */
const [ESTIMATE_MARGIN, MOVE_MARGIN] = [1.1, 1.06]
/** The part of the default hard limit that counts as safe if the options are unknown. */
const UNKNOWN_LIMIT_SHARE = 2 / 3
const HOLDING_FLAGS = OSDMAP_FLAG.NOBACKFILL | OSDMAP_FLAG.NORECOVER | OSDMAP_FLAG.NOREBALANCE

const PROBLEMS = {
  overLimit: [
    'would exceed the hard limit of PGs per OSD, so further PGs would not become active',
    undefined,
  ],
  nearLimit: [
    'would exceed the hard limit of PGs per OSD unless old PGs leave before new ones arrive',
    'make the change in smaller steps, or raise osd_max_pg_per_osd_hard_ratio',
  ],
  unknownLimit: [
    'would come near the default hard limit of PGs, and the real limit is unknown',
    'add `ceph config dump -f json` with --from',
  ],
  full: ['would become full', undefined],
  overfilled: [
    'may become full, unless backfill stops in time',
    'free or add space first, or keep the data in place with noout or --hold',
  ],
  unknownUsage: ['may become full, and their usage is not known exactly', REMEDY.statistics],
} as const
type Problem = keyof typeof PROBLEMS

export interface CapacityReport {
  readonly findings: readonly Finding[]
  /** Whether all OSDs that get data stay below the backfillfull ratio; undefined if the size of one is unknown. */
  readonly fits: boolean | undefined
  /** The OSDs that would be above that ratio, whatever the cause. */
  readonly crowded: ReadonlySet<number>
  readonly fullest: { readonly osd: number; readonly ratio: number } | undefined
}

const pgProblem = (load: OsdLoad, limits: OsdLimits): Problem | undefined => {
  if (load.pgs > limits.pgsMax) return limits.isKnown ? 'overLimit' : 'unknownLimit'
  if (load.pgs + load.pgsOut > limits.pgsMax) return 'nearLimit'
  return !limits.isKnown && load.pgs > UNKNOWN_LIMIT_SHARE * limits.pgsMax ? 'unknownLimit' : undefined
}

// Backfill stops at the backfillfull ratio, but recovery from a PG's log does not.
const spaceProblem = (
  { bytesIn, bytesOut, logBytesIn }: OsdLoad,
  { total, used, isEstimated }: Space,
  map: OsdMap,
  fullRatio: number,
): Problem | undefined => {
  if (total === 0) return 'unknownUsage'
  const limit = total * fullRatio
  if (!isEstimated && used + Math.max(0, logBytesIn - bytesOut) > limit) return 'full'
  const unchecked = Math.max(map.backfillfullRatio, map.nearfullRatio) < fullRatio ? logBytesIn : bytesIn
  const highest = used + Math.max(MOVE_MARGIN * unchecked, MOVE_MARGIN * bytesIn - bytesOut)
  if (highest > limit) return 'overfilled'
  return isEstimated && highest * ESTIMATE_MARGIN > limit ? 'unknownUsage' : undefined
}

const findingsOf = (map: OsdMap, problem: Problem, osds: readonly number[]): readonly Finding[] => {
  const [text, remedy] = PROBLEMS[problem]
  const reason = `osd.${osds[0] ?? ''}${osds.length > 1 ? ` and ${osds.length - 1} more` : ''} ${text}`
  if (remedy !== undefined) return [doubt(reason, remedy, problem, osds.length)]
  const fullPools = [...map.pools].filter(
    ([, { crushRule, flags }]) =>
      problem === 'full' &&
      (flags & POOL_FLAG.FULL) === 0n &&
      osds.some((osd) => devicesOfRule(map.crush, crushRule).has(osd)),
  )
  return fullPools.length > 0
    ? fullPools.map(([id]) => harm(`pool ${map.poolNames.get(id) ?? ''} is full`))
    : [harm(reason, problem, osds.length)]
}

/** Creates the check of the tracker's loads. It blames the steps only for what exceeds the loads that the tracker has now. */
export const createCapacityCheck = (
  { map: first, statistics }: Snapshot,
  limits: OsdLimits,
  tracker: PgTracker,
): ((map: OsdMap) => CapacityReport) => {
  const initialLoads = tracker.loads.map((load) => load && { ...load })
  const firstSpaceOf = createSpaceLookup(first, statistics, tracker.held)
  const spaceOf = (map: OsdMap, osd: number): Space => {
    const [space, transfer] = [firstSpaceOf(map, osd), tracker.transferred[osd]]
    return transfer === undefined
      ? space
      : { ...space, used: space.used + transfer.bytesIn - transfer.bytesOut }
  }
  // An OSD raises a full ratio that is below one of the other ratios.
  const highestRatio = (map: OsdMap): number =>
    Math.max(map.fullRatio, map.backfillfullRatio, map.nearfullRatio)
  return (map) => {
    const problems = new Map<Problem, number[]>()
    const note = (osd: number, problem: Problem | undefined): void => {
      if (problem !== undefined && problems.get(problem)?.push(osd) === undefined)
        problems.set(problem, [osd])
    }
    const isStricter =
      limits.isFailsafeLowered || map.fullRatio < first.fullRatio || highestRatio(map) < highestRatio(first)
    const isReleased =
      (first.flags & ~map.flags & HOLDING_FLAGS) !== 0 || map.backfillfullRatio > first.backfillfullRatio
    let fits: boolean | undefined = statistics === undefined ? undefined : true
    const crowded = new Set<number>()
    let fullest: CapacityReport['fullest']
    for (let osd = 0; osd < map.osds.length; osd++) {
      if (!osdIsUp(map, osd)) continue
      const [load, initial] = [tracker.loads[osd] ?? NO_LOAD, initialLoads[osd] ?? NO_LOAD]
      const space = spaceOf(map, osd)
      const ratio = (space.used + load.bytesIn - load.bytesOut) / space.total
      if (space.total > 0 && ratio > (fullest?.ratio ?? -1)) fullest = { osd, ratio }
      if (map.backfillfullRatio > 0 && ratio > map.backfillfullRatio) crowded.add(osd)
      if (load.pgsIn > initial.pgsIn) note(osd, pgProblem(load, limits))
      // Sums of fractions keep rounding errors, which are far below one byte.
      const gains =
        load.bytesIn > 1 &&
        (isReleased || load.bytesIn > initial.bytesIn + 1 || load.bytesOut < initial.bytesOut - 1)
      if (gains && fits !== false && ratio > map.backfillfullRatio) fits = space.total > 0 ? false : undefined
      const isFullAlready = (osdOf(map, osd).state & OSD_STATE.FULL) !== 0
      if (
        gains ||
        (isReleased && load.pgsIn > 0) ||
        (isStricter && !isFullAlready && (load.pgs > 0 || osdIsIn(map, osd)))
      )
        note(osd, spaceProblem(load, space, map, Math.min(map.fullRatio, limits.failsafeRatio)))
    }
    return {
      findings: [...problems].flatMap(([problem, osds]) => findingsOf(map, problem, osds)),
      fits,
      crowded,
      fullest,
    }
  }
}
