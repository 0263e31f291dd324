/**
 * The shard counts, shard mapping and flags that pools have once require_osd_release is 21. Older formats cannot store them.
 *
 * Source: ceph src/mon/OSDMonitor.cc encode_pending, prepare_new_pool, enable_pool_ec_optimizations, maybe_enable_pool_split_ops.
 */
import { POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { hasEcOptimizations } from '#ceph/map/osd-map/shard-order.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { erasureCodeOf, shardsOf } from '../erasure/erasure-code.ts'

const isCrimson = ({ flags }: Pool): boolean => (flags & POOL_FLAG.CRIMSON) !== 0n

const withFlagIf = (isSet: boolean, flag: bigint, pool: Pool): Pool =>
  isSet && (pool.flags & flag) === 0n ? { ...pool, flags: pool.flags | flag } : pool

/** Returns `pool` itself if nothing changes. */
const withCountsAndOmap = (map: OsdMap, pool: Pool): Pool => {
  const code = pool.type === POOL_TYPE.erasure ? erasureCodeOf(map, pool) : undefined
  const hasOmap = pool.type === POOL_TYPE.replicated || (hasEcOptimizations(pool) && !isCrimson(pool))
  const counted = code && { ...pool, dataShardCount: code.dataChunks, codingShardCount: code.codingChunks }
  return withFlagIf(
    hasOmap,
    POOL_FLAG.SUPPORTS_OMAP,
    pool.dataShardCount === undefined ? (counted ?? pool) : pool,
  )
}

/** A pool that is new, or is told to `allow_ec_optimizations`, with all that `map` can store. */
export const withShardFields = (map: OsdMap, pool: Pool): Pool => {
  if (map.requireOsdRelease < SINCE.poolShardFields) return pool
  const next = withCountsAndOmap(map, pool)
  if (pool.type !== POOL_TYPE.erasure) return withFlagIf(!isCrimson(pool), POOL_FLAG.SPLIT_READS, next)
  const code = erasureCodeOf(map, pool)
  if (code === undefined || !hasEcOptimizations(pool)) return next
  const hasMapping = (code.profile.get('mapping') ?? '') !== ''
  return withFlagIf(
    !isCrimson(pool),
    POOL_FLAG.SPLIT_READS,
    hasMapping ? { ...next, shardMapping: shardsOf(code) } : next,
  )
}

/** Converts the pools in the first epoch that requires release 21. As in Ceph, they get neither `split_reads` nor a mapping. */
export const withPoolsConverted = (map: OsdMap, next: OsdMap, inc: Incremental): Incremental => {
  if (map.requireOsdRelease >= SINCE.poolShardFields || next.requireOsdRelease < SINCE.poolShardFields)
    return inc
  const newPools = new Map(inc.newPools)
  for (const [id, nextPool] of next.pools) {
    const pool = newPools.get(id) ?? nextPool
    const converted = withCountsAndOmap(next, pool)
    if (converted !== pool) newPools.set(id, converted)
  }
  return { ...inc, newPools }
}
