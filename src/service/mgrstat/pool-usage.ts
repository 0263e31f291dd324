/**
 * Computes how much users have stored in a pool, how much space it occupies on the OSDs, and how much is still available. The formulas are
 * Ceph's, including the rounding of its 32-bit floats.
 *
 * Source: ceph src/mon/PGMap.cc dump_object_stat_sum, get_statfs; src/osd/osd_types.h pool_stat_t; src/osd/OSDMap.cc
 * pool_raw_used_rate.
 */
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { ruleOfPool } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import type { PoolStat } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { SINCE } from '#ceph/map/release-rule.ts'

/** The usage of one pool. Sizes are in bytes. */
export interface PoolUsage {
  readonly storedData: bigint
  readonly storedOmap: bigint
  readonly usedData: bigint
  readonly usedOmap: bigint
  /** Raw size, which includes replicas and erasure-coding overhead. */
  readonly storedRaw: bigint
  readonly availRaw: bigint
  /** The MAX AVAIL column of `ceph df`: how much more data users can store. */
  readonly maxAvail: bigint
  /** The used fraction, from 0 to 1. */
  readonly usedRatio: number
}

const f32 = Math.fround
const toFloat32 = (n: bigint): number => f32(Number(n))
const truncateToBigint = (n: number): bigint => (Number.isFinite(n) ? BigInt(Math.trunc(n)) : 0n)

/** Whether every OSD reports its space usage per pool. */
export const isPerPool = ({ osdSum }: PgMapDigest): boolean => osdSum.numOsds === osdSum.numPerPoolOsds

/** Returns the raw bytes used per stored byte; 0 if unknown. */
const rawUsedRate = (map: OsdMap, pool: Pool): number => {
  if (pool.type !== POOL_TYPE.erasure) return pool.size
  const profile = map.erasureCodeProfiles.get(pool.erasureCodeProfile)
  const [k, m] = ['k', 'm'].map((name) => Number(profile?.get(name)))
  return k !== undefined && m !== undefined && k > 0 && m >= 0 ? f32((k + m) / k) : 0
}

const availRawOf = (map: OsdMap, digest: PgMapDigest, pool: Pool): bigint => {
  const rule = ruleOfPool(map, pool)
  const avail = rule === undefined ? 0n : (digest.availSpaceByRule.get(rule) ?? 0n)
  return avail < 0n ? 0n : avail
}

/** Returns how much users may still store in a pool that is not degraded. Source: PGMapDigest::get_pool_free_space. */
export const freeSpace = (map: OsdMap, digest: PgMapDigest, pool: Pool): bigint =>
  truncateToBigint(f32(toFloat32(availRawOf(map, digest, pool)) / rawUsedRate(map, pool)))

export const poolUsage = (
  map: OsdMap,
  digest: PgMapDigest,
  pool: Pool,
  stat: PoolStat,
  release: number,
): PoolUsage => {
  const { stats, storeStats } = stat
  const perPool = isPerPool(digest)
  const perPoolOmap = digest.osdSum.numOsds === digest.osdSum.numPerPoolOmapOsds
  const copies = stats.numObjectCopies
  const presentCopyRatio =
    copies > 0n && release < SINCE.unscaledPoolUsage
      ? f32(toFloat32(copies - stats.numObjectsDegraded) / toFloat32(copies))
      : 1
  const rate = f32(rawUsedRate(map, pool) * presentCopyRatio)
  const divideByRate = (bytes: bigint): bigint =>
    rate === 0 ? 0n : truncateToBigint(f32(toFloat32(bytes) / rate))
  const logicalBytes = stats.numBytes + stats.numBytesHitSetArchive
  const usedData = perPool ? storeStats.allocated : logicalBytes
  const usedOmap = perPoolOmap ? storeStats.omapAllocated : stats.numOmapBytes
  const storedData = perPool ? divideByRate(storeStats.dataStored) : logicalBytes
  const storedOmap = perPoolOmap ? divideByRate(storeStats.omapAllocated) : stats.numOmapBytes
  const used = usedData + usedOmap
  const availRaw = availRawOf(map, digest, pool)
  return {
    storedData,
    storedOmap,
    usedData,
    usedOmap,
    storedRaw: truncateToBigint(f32(toFloat32(storedData + storedOmap) * rate)),
    availRaw,
    maxAvail: divideByRate(availRaw),
    usedRatio: availRaw > 0n ? f32(toFloat32(used) / toFloat32(used + availRaw)) : used > 0n ? 1 : 0,
  }
}
