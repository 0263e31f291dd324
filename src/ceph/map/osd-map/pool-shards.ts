/**
 * What release 21 has added to a pool, for clients that read from the shards of an erasure-coded pool. A field is absent unless it is set.
 *
 * Grammar: array of i8 shard_mapping, optional u8 ec_data_shard_count, optional u8 ec_coding_shard_count
 * Source: ceph src/osd/osd_types.cc pg_pool_t::encode.
 */
import type { Reader } from '#ceph/codec/reader.ts'
import type { Writer } from '#ceph/codec/writer.ts'

export interface PoolShards {
  /** The shard of each chunk, if the pool's profile has a `mapping`. Each is kept as its unsigned byte. */
  readonly shardMapping?: readonly number[]
  readonly dataShardCount?: number
  readonly codingShardCount?: number
}

export const decodePoolShards = (r: Reader): PoolShards => {
  const shardMapping = r.array(r.u8)
  return {
    ...(shardMapping.length > 0 && { shardMapping }),
    ...(r.bool() && { dataShardCount: r.u8() }),
    ...(r.bool() && { codingShardCount: r.u8() }),
  }
}

export const encodePoolShards = (
  w: Writer,
  { shardMapping = [], dataShardCount, codingShardCount }: PoolShards,
): void => {
  w.array(shardMapping, (out, shard) => void out.u8(shard))
  for (const count of [dataShardCount, codingShardCount]) {
    w.bool(count !== undefined)
    if (count !== undefined) w.u8(count)
  }
}
