/**
 * Whether a PG can serve clients with given copies. Predictions and simulated OSDs both use this model. A copy is a replica or a shard.
 *
 * Source: ceph src/osd/PeeringState.cc recoverable, calc_replicated_acting, calc_replicated_acting_stretch, calc_ec_acting.
 */
import { CRUSH_ITEM_NONE, isOsd } from '#ceph/map/crush/crush-map.ts'
import { domainInRule } from '#ceph/map/crush/verify-upmap.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { isStretchPool, type Pool } from '#ceph/map/osd-map/pool.ts'
import { dataChunksOf, erasureCodeOf } from '#service/osdmap/erasure/erasure-code.ts'

/** A list of OSD ids. In an erasure-coded pool it is indexed by shard, with CRUSH_ITEM_NONE for a shard without an OSD. */
export type OsdSet = readonly number[]

/**
 * The conditions of a PG, best first. `inactive`: fewer copies than min_size, or copies in too few sites. `down`: the data can be neither
 * read nor recovered.
 */
const CONDITIONS = ['whole', 'degraded', 'inactive', 'down'] as const
export type Condition = (typeof CONDITIONS)[number]

export const isWorse = (a: Condition, b: Condition): boolean =>
  a !== b && CONDITIONS.indexOf(a) > CONDITIONS.indexOf(b)
export const isServing = (condition: Condition): boolean => condition === 'whole' || condition === 'degraded'

export const countCopies = (osds: OsdSet): number => {
  let count = 0
  for (const osd of osds) if (osd !== CRUSH_ITEM_NONE) count++
  return count
}

/** The copies on the OSDs that pass `keep`; the same array if all do. */
export const filterCopies = (pool: Pool, osds: OsdSet, keep: (osd: number) => boolean): OsdSet => {
  if (osds.every((osd) => osd === CRUSH_ITEM_NONE || keep(osd))) return osds
  return pool.type === POOL_TYPE.replicated
    ? osds.filter(keep)
    : osds.map((osd) => (keep(osd) ? osd : CRUSH_ITEM_NONE))
}

/** The members of `osds` whose copy is not in `others`; in an erasure-coded pool the shard position must match too. */
export const osdDifference = (pool: Pool, osds: OsdSet, others: OsdSet): readonly number[] =>
  osds.filter((osd, i) =>
    pool.type === POOL_TYPE.replicated ? !others.includes(osd) : isOsd(osd) && others[i] !== osd,
  )

/** The OSDs that have the PG when recovery has finished: those of `up`, and those of `live` where `up` has too few. */
export const finalOsds = (pool: Pool, up: OsdSet, live: OsdSet): OsdSet => {
  if (countCopies(up) === pool.size) return up
  return pool.type === POOL_TYPE.replicated
    ? [...up, ...osdDifference(pool, live, up)].slice(0, pool.size)
    : Array.from({ length: pool.size }, (_, i) => (isOsd(up[i]) ? up[i] : (live[i] ?? CRUSH_ITEM_NONE)))
}

/** Whether all data can be rebuilt from `copies`; undefined if the erasure code guarantees neither outcome. */
export const canDecode = (map: OsdMap, pool: Pool, copies: OsdSet): boolean | undefined => {
  const count = countCopies(copies)
  if (pool.type === POOL_TYPE.replicated || count >= pool.size) return count > 0
  if (count < dataChunksOf(map, pool)) return false
  const code = erasureCodeOf(map, pool)
  if (code === undefined) return undefined
  return (
    code.canRepair === undefined ||
    code.canRepair([...Array(pool.size).keys()].filter((shard) => !isOsd(copies[shard])))
  )
}

/** Whether the copies of a stretch pool are in enough sites. A site contributes at most its share of the replicas to min_size. */
const spansSites = ({ crush }: OsdMap, pool: Pool, copies: OsdSet): boolean => {
  const bySite = new Map<number, number>()
  const share = Math.ceil(pool.size / Math.max(1, pool.peeringCrushBucketTarget))
  for (const osd of copies) {
    if (!isOsd(osd)) continue
    // To OSDs, all devices outside the rule's sites are in one further site, 0.
    const site = domainInRule(crush, pool.crushRule, pool.peeringCrushBucketBarrier, osd) ?? 0
    bySite.set(site, Math.min(share, (bySite.get(site) ?? 0) + 1))
  }
  const mandatory = pool.peeringCrushMandatoryMember
  return (
    bySite.size >= pool.peeringCrushBucketCount &&
    (mandatory === CRUSH_ITEM_NONE || bySite.has(mandatory)) &&
    [...bySite.values()].reduce((sum, count) => sum + count, 0) >= pool.minSize
  )
}

/**
 * The condition of a PG whose running OSDs have `copies`, and to which the osdmap assigns the OSDs `assigned`. Copies elsewhere serve only
 * if an assigned OSD requests a pg_temp for them, so a PG without an assigned OSD is down.
 */
export const conditionOf = (map: OsdMap, pool: Pool, copies: OsdSet, assigned = copies): Condition => {
  if (!assigned.some(isOsd) || canDecode(map, pool, copies) === false) return 'down'
  const count = countCopies(copies)
  if (count < pool.minSize || (isStretchPool(pool) && !spansSites(map, pool, copies))) return 'inactive'
  return count < pool.size ? 'degraded' : 'whole'
}
