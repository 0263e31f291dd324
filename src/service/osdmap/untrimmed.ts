/**
 * MON_OSDMAP_NOT_TRIMMED: the store keeps far more osdmaps than it must. They fill the disk until the cause that the check
 * reports is removed.
 *
 * Differs (output): The health check `MON_OSDMAP_NOT_TRIMMED` reports why old osdmaps are kept; Ceph's `MON_DISK_BIG` gives no cause.
 */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { osdIds, osdIsIn, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '../contract.ts'
import { countUnreported, lowestCleanEpoch } from './clean-epochs.ts'
import { type OsdLeaderState, minLastEpochClean } from './leader-state.ts'

/** The check is raised when the store has more than this multiple of mon_min_osdmap_epochs epochs. */
const EPOCHS_FACTOR_MAX = 3
const LISTED_MAX = 10

/** The causes that block osdmap trimming: an option, PGs being created, PGs without a beacon, a lagging OSD, PGs that are not clean. */
export const TRIM_BLOCKER_KINDS = ['option', 'creating', 'unreported', 'osd', 'unclean'] as const
type TrimBlockers = Readonly<Partial<Record<(typeof TRIM_BLOCKER_KINDS)[number], readonly string[]>>>
type OptionsAndServices = Pick<Context, 'options' | 'services'>

export const countKeptOsdmaps = ({
  firstCommitted,
  lastCommitted,
}: OptionsAndServices['services']['osdmap']): number =>
  lastCommitted === 0n ? 0 : Number(lastCommitted - firstCommitted) + 1

export const checkUntrimmedMaps = (
  context: Context,
  leaderState: OsdLeaderState,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const { osdmap } = context.services
  const keptCount = countKeptOsdmaps(osdmap)
  if (keptCount <= EPOCHS_FACTOR_MAX * context.options.int('mon_min_osdmap_epochs')) return []
  const detail = Object.values(explainUntrimmedMaps(context, leaderState)).flat()
  if (detail.length === 0) return []
  const summary = `${keptCount} osdmaps are kept, from epoch ${osdmap.firstCommitted} on: ${detail[0] ?? ''}`
  return [['MON_OSDMAP_NOT_TRIMMED', { severity: HEALTH.WARN, summary, detail, count: BigInt(keptCount) }]]
}

/** Messages that explain why the oldest epochs are kept; empty when they are about to be trimmed. The conditions are those of trim.ts. */
export const explainUntrimmedMaps = (
  facts: OptionsAndServices,
  leaderState: OsdLeaderState,
): TrimBlockers => {
  const { options, services } = facts
  const { map, firstCommitted } = services.osdmap
  const trimMin = options.int('paxos_service_trim_min')
  if (countKeptOsdmaps(services.osdmap) <= options.int('mon_min_osdmap_epochs') + trimMin) return {}
  if (options.bool('mon_debug_block_osdmap_trim')) return { option: ['mon_debug_block_osdmap_trim is set'] }
  const creating = describeCreatingPools(facts, map)
  if (creating.length > 0) return { creating }
  const oldestNeeded = minLastEpochClean(leaderState, map)
  if (oldestNeeded > Number(firstCommitted) + trimMin) return {}
  const trimHorizon = map.epoch - options.int('mon_min_osdmap_epochs') - trimMin
  return {
    osd: describeLaggingOsds(leaderState, map, trimHorizon),
    unreported: describeUnreportedPgs(leaderState, map),
    unclean: describeUncleanPools(leaderState, map, oldestNeeded),
  }
}

const nameOf = (map: OsdMap, pool: bigint): string => map.poolNames.get(pool) ?? pool.toString()

const describeCreatingPools = ({ services }: OptionsAndServices, map: OsdMap): readonly string[] => {
  const counts = new Map<bigint, number>()
  for (const pg of services.osdmap.creatingPgs.pgs.keys())
    counts.set(poolOfPgKey(pg), (counts.get(poolOfPgKey(pg)) ?? 0) + 1)
  return sortedEntries(counts, byBigint).map(
    ([pool, count]) => `pool '${nameOf(map, pool)}': ${count} placement groups are still being created`,
  )
}

/** Describes the pools with unreported PGs. A new leader has no clean epoch for a PG until the PG's OSDs have sent a beacon. */
const describeUnreportedPgs = (leaderState: OsdLeaderState, map: OsdMap): readonly string[] =>
  sortedEntries(map.pools, byBigint).flatMap(([pool, { pgNum }]) => {
    const count = countUnreported(leaderState.cleanEpochs.get(pool) ?? [], pgNum)
    return count === 0
      ? []
      : [
          `pool '${nameOf(map, pool)}': ${count} of ${pgNum} placement groups have not been reported to this leader yet`,
        ]
  })

/** Describes the OSDs that need epochs before `trimEpoch`, the oldest first. A new leader has no beacon from an OSD that is down. */
const describeLaggingOsds = (
  leaderState: OsdLeaderState,
  map: OsdMap,
  trimEpoch: number,
): readonly string[] => {
  const epochOf = (osd: number): number =>
    leaderState.osdEpochs.get(osd) ??
    (osdIsUp(map, osd) || !osdIsIn(map, osd) ? trimEpoch : osdOf(map, osd).info.downAt)
  const lines = osdIds(map)
    .filter((osd) => epochOf(osd) < trimEpoch)
    .sort((a, b) => epochOf(a) - epochOf(b) || a - b)
    .map((osd) =>
      osdIsUp(map, osd)
        ? `osd.${osd} is up, but still at osdmap ${epochOf(osd)}`
        : `osd.${osd} is down and in, and may need the osdmaps after ${epochOf(osd)}: start it, or mark it out`,
    )
  return lines.length <= LISTED_MAX
    ? lines
    : [...lines.slice(0, LISTED_MAX), `and ${lines.length - LISTED_MAX} more OSDs`]
}

const describeUncleanPools = (
  leaderState: OsdLeaderState,
  map: OsdMap,
  oldestNeeded: number,
): readonly string[] =>
  oldestNeeded === 0
    ? []
    : sortedEntries(map.pools, byBigint)
        .filter(
          ([pool, { pgNum }]) =>
            lowestCleanEpoch(leaderState.cleanEpochs.get(pool) ?? [], pgNum) === oldestNeeded,
        )
        .map(
          ([pool]) =>
            `pool '${nameOf(map, pool)}': its placement groups were last known to be all clean in epoch ${oldestNeeded}`,
        )
