/**
 * Each new epoch removes the upmaps (pg_upmap, pg_upmap_items) that the pool's rule no longer allows, or that have no effect.
 * Otherwise a changed rule or weight could leave several replicas in one failure domain.
 * Source: ceph src/osd/OSDMap.cc OSDMap::check_pg_upmaps, clean_pg_upmaps; src/crush/CrushWrapper.cc verify_upmap.
 */
import type { Work } from '#base/work.ts'
import { type PgKey, pgOfKey, poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { allowsOsds, haveWeights } from '../crush/verify-upmap.ts'
import { affectedUpmaps } from './affected-upmaps.ts'
import { OSD_WEIGHT_OUT } from './constant.ts'
import type { Incremental } from './incremental.ts'
import type { OsdMap, UpmapItems } from './osd-map.ts'
import { mappedOsds } from './placement.ts'
import type { Pool } from './pool.ts'

/** Amends `inc`, which leads to `next`, so that the map has no invalid or redundant upmaps. For `old`, see `affectedUpmaps`. */
export function* withCleanUpmaps(old: OsdMap | undefined, next: OsdMap, inc: Incremental): Work<Incremental> {
  const newPgUpmap = new Map(inc.newPgUpmap)
  const oldPgUpmap = new Set(inc.oldPgUpmap)
  const newPgUpmapItems = new Map(inc.newPgUpmapItems)
  const oldPgUpmapItems = new Set(inc.oldPgUpmapItems)
  for (const pg of yield* affectedUpmaps(old, next, inc)) {
    const items = next.pgUpmapItems.get(pg)
    const validItems = validUpmapItems(next, pg)
    if (validItems === 'none') {
      newPgUpmap.delete(pg)
      newPgUpmapItems.delete(pg)
      if (next.pgUpmap.has(pg)) oldPgUpmap.add(pg)
      if (items !== undefined) oldPgUpmapItems.add(pg)
    } else if (items !== undefined && validItems.length < items.length) newPgUpmapItems.set(pg, validItems)
    yield 1
  }
  return { ...inc, newPgUpmap, oldPgUpmap, newPgUpmapItems, oldPgUpmapItems }
}

/**
 * Amends `inc` so that it removes obsolete pg_upmap_primary entries: CRUSH does not choose the OSD or already puts it first, or the
 * PG loses its other upmaps. If a PG with an upmap takes part in a merge, all upmap primaries of its pool are removed.
 */
export function* withCleanPrimaries(
  old: OsdMap | undefined,
  next: OsdMap,
  inc: Incremental,
): Work<Incremental> {
  if (next.pgUpmapPrimaries.size === 0) return inc
  const newPgUpmapPrimaries = new Map(inc.newPgUpmapPrimaries)
  const oldPgUpmapPrimaries = new Set(inc.oldPgUpmapPrimaries)
  const remove = (pg: PgKey): void => {
    newPgUpmapPrimaries.delete(pg)
    oldPgUpmapPrimaries.add(pg)
  }
  const mergingPools = new Set<bigint>()
  for (const pg of yield* affectedUpmaps(old, next, inc)) {
    const primary = next.pgUpmapPrimaries.get(pg)
    if (isGoneOrMerging(next, pg)) mergingPools.add(poolOfPgKey(pg))
    else if (
      primary !== undefined &&
      (validUpmapItems(next, pg) === 'none' || mappedOsds(next, pg).raw.indexOf(primary) < 1)
    )
      remove(pg)
    yield 1
  }
  if (mergingPools.size > 0)
    for (const pg of next.pgUpmapPrimaries.keys()) if (mergingPools.has(poolOfPgKey(pg))) remove(pg)
  return { ...inc, newPgUpmapPrimaries, oldPgUpmapPrimaries }
}

/** Whether the PG no longer exists, or takes part in a merge. */
const isGoneOrMerging = (map: OsdMap, pg: PgKey): boolean => {
  const { pool: id, seed } = pgOfKey(pg)
  const pool = map.pools.get(id)
  return pool === undefined || seed >= pool.pgNumPending || isMergeTarget(pool, seed)
}

/** The PG's pg_upmap_items pairs that still have an effect; `none` when all upmaps of the PG must be removed. */
const validUpmapItems = (map: OsdMap, pg: PgKey): UpmapItems | 'none' => {
  const pool = map.pools.get(poolOfPgKey(pg))
  if (pool === undefined || isGoneOrMerging(map, pg)) return 'none'
  const { raw, mapped } = mappedOsds(map, pg)
  const isOut = (osd: number): boolean => map.osds[osd]?.weight === OSD_WEIGHT_OUT
  if (mapped.some(isOut) || !allowsOsds(map.crush, pool.crushRule, pool.size, mapped)) return 'none'
  if (!haveWeights(map.crush, pool.crushRule, mapped)) return 'none'
  const pgUpmap = map.pgUpmap.get(pg)
  if (pgUpmap !== undefined && (pgUpmap.join() === raw.join() || pgUpmap.length !== pool.size)) return 'none'
  const items = map.pgUpmapItems.get(pg)
  if (items === undefined) return []
  const validItems = items.filter(([from, to]) => raw.includes(from) && !isOut(to))
  if (validItems.length === 0) return 'none'
  // Differs (timing): when some pg_upmap_items pairs of a PG are removed as obsolete, the remaining pairs are validated in the same osdmap
  // epoch; Ceph validates them in the next epoch.
  return validItems.length < items.length
    ? validUpmapItems({ ...map, pgUpmapItems: new Map([[pg, validItems]]) }, pg)
    : validItems
}

/**
 * Whether the PG with this seed is the target of a pending merge.
 * Source: pg_pool_t::is_pending_merge, pg_t::get_parent.
 */
const isMergeTarget = (pool: Pool, seed: number): boolean => {
  for (let source = pool.pgNumPending; source < pool.pgNum; source++)
    if ((source & ~(1 << (31 - Math.clz32(source)))) === seed) return true
  return false
}
