/**
 * MON_OSDMAP_NOT_TRIMMED: the store keeps far more osdmaps than it must. They fill the disk, and only what is named here ends
 * that.
 *
 * Differs (output): The health check `MON_OSDMAP_NOT_TRIMMED` says why old osdmaps are kept; Ceph's `MON_DISK_BIG` gives no cause.
 */
import { byBigint, sortedEntries } from '../../base/ordered.ts'
import { HEALTH, type HealthCheck } from '../../codec/type/health.ts'
import { poolOfPgKey } from '../../codec/type/pg-key.ts'
import { osdIsUp, type OsdMap } from '../../map/osd-map/osd-map.ts'
import type { Context } from '../contract.ts'
import { countUnreported, lowestCleanEpoch } from './clean-epochs.ts'
import { type LeaderNotes, oldestNeededEpoch } from './leader-notes.ts'

/** The check fails when there are so many times as many epochs as mon_min_osdmap_epochs. */
const TOO_MANY = 3
const LISTED_MAX = 10

export const untrimmedCheck = (
  context: Context,
  notes: LeaderNotes,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const { firstCommitted, lastCommitted, map } = context.committed.osdmap
  const kept = Number(lastCommitted - firstCommitted) + 1
  if (kept <= TOO_MANY * context.options.int('mon_min_osdmap_epochs')) return []
  const detail = whyKept(context, notes, map)
  if (detail.length === 0) return []
  const summary = `${kept} osdmaps are kept, from epoch ${firstCommitted} on`
  return [['MON_OSDMAP_NOT_TRIMMED', { severity: HEALTH.WARN, summary, detail, count: BigInt(kept) }]]
}

/** What keeps the oldest epochs; nothing when they are about to be trimmed. The conditions are those of trim.ts. */
const whyKept = (context: Context, notes: LeaderNotes, map: OsdMap): readonly string[] => {
  if (context.options.bool('mon_debug_block_osdmap_trim')) return ['mon_debug_block_osdmap_trim is set']
  const creating = creatingPools(context, map)
  if (creating.length > 0) return creating
  const first = Number(context.committed.osdmap.firstCommitted)
  const needed = oldestNeededEpoch(notes, map)
  if (needed > first + context.options.int('paxos_service_trim_min')) return []
  return [
    ...unreportedGroups(notes, map),
    ...osdsBehind(notes, map, needed),
    ...uncleanPools(notes, map, needed),
  ]
}

const nameOf = (map: OsdMap, pool: bigint): string => map.poolNames.get(pool) ?? pool.toString()

const creatingPools = ({ committed }: Context, map: OsdMap): readonly string[] => {
  const counts = new Map<bigint, number>()
  for (const pg of committed.osdmap.creatingPgs.pgs.keys())
    counts.set(poolOfPgKey(pg), (counts.get(poolOfPgKey(pg)) ?? 0) + 1)
  return sortedEntries(counts, byBigint).map(
    ([pool, count]) => `pool '${nameOf(map, pool)}': ${count} placement groups are still being created`,
  )
}

/** A new leader knows nothing about a group until its OSDs have sent a beacon. */
const unreportedGroups = (notes: LeaderNotes, map: OsdMap): readonly string[] =>
  sortedEntries(map.pools, byBigint).flatMap(([pool, { pgNum }]) => {
    const count = countUnreported(notes.cleanEpochs.get(pool) ?? [], pgNum)
    return count === 0
      ? []
      : [
          `pool '${nameOf(map, pool)}': ${count} of ${pgNum} placement groups have not been reported to this leader yet`,
        ]
  })

const osdsBehind = (notes: LeaderNotes, map: OsdMap, needed: number): readonly string[] => {
  const behind = [...notes.osdEpochs].filter(([, epoch]) => epoch === needed).map(([osd]) => osd)
  const lines = behind
    .sort((a, b) => a - b)
    .map((osd) =>
      osdIsUp(map, osd)
        ? `osd.${osd} is up, but still at osdmap ${needed}`
        : `osd.${osd} is down and in, and may need the osdmaps after ${needed}: start it, or mark it out`,
    )
  return lines.length <= LISTED_MAX
    ? lines
    : [...lines.slice(0, LISTED_MAX), `and ${lines.length - LISTED_MAX} more OSDs`]
}

const uncleanPools = (notes: LeaderNotes, map: OsdMap, needed: number): readonly string[] =>
  needed === 0
    ? []
    : sortedEntries(map.pools, byBigint)
        .filter(([pool, { pgNum }]) => lowestCleanEpoch(notes.cleanEpochs.get(pool) ?? [], pgNum) === needed)
        .map(
          ([pool]) =>
            `pool '${nameOf(map, pool)}': its placement groups were last known to be all clean in epoch ${needed}`,
        )
