/**
 * The order of OSDs in a pg_temp. Clients use its first OSD as the primary, but in a pool with allow_ec_optimizations some
 * shards cannot be primary. In such a pool, a pg_temp lists those shards last, and must have an entry for every shard, or OSDs abort.
 *
 * Source: ceph src/osd/OSDMap.cc OSDMap::pgtemp_primaryfirst, pgtemp_undo_primaryfirst.
 */
import { CRUSH_ITEM_NONE } from '../crush/crush-map.ts'
import { POOL_FLAG } from './constant.ts'
import type { Pool } from './pool.ts'

export const hasEcOptimizations = ({ flags }: Pool): boolean => (flags & POOL_FLAG.EC_OPTIMIZATIONS) !== 0n

export const mayBePrimary = ({ nonprimaryShards }: Pool, shard: number): boolean =>
  ((nonprimaryShards >> BigInt(shard)) & 1n) === 0n

const shardsOf = ({ size }: Pool): number[] => Array.from({ length: size }, (_, shard) => shard)

const primaryFirstOrder = (pool: Pool): readonly number[] =>
  shardsOf(pool).sort((a, b) => Number(mayBePrimary(pool, b)) - Number(mayBePrimary(pool, a)))

/** `osds`, truncated or padded with CRUSH_ITEM_NONE to the pool's size. */
export const fitToPoolSize = (pool: Pool, osds: readonly number[]): readonly number[] =>
  shardsOf(pool).map((shard) => osds[shard] ?? CRUSH_ITEM_NONE)

export const pgTempOfActing = (pool: Pool, acting: readonly number[]): readonly number[] =>
  acting.length > 0 && hasEcOptimizations(pool)
    ? primaryFirstOrder(pool).map((shard) => acting[shard] ?? CRUSH_ITEM_NONE)
    : acting

export const actingOfPgTemp = (pool: Pool, temp: readonly number[]): readonly number[] => {
  if (temp.length === 0 || !hasEcOptimizations(pool)) return temp
  const order = primaryFirstOrder(pool)
  return shardsOf(pool).map((shard) => temp[order.indexOf(shard)] ?? CRUSH_ITEM_NONE)
}
