/** A pool as `ceph osd dump` shows it, as JSON and as a line of text. Source: ceph src/osd/osd_types.cc pg_pool_t::dump, operator<<. */
import { type Json, type JsonRecord, printGeneral } from '#base/json.ts'
import { byBigint, byBytes, sortedEntries } from '#base/ordered.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { printSnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import { SINCE } from '../release-rule.ts'
import {
  autoscaleModeName,
  cacheModeName,
  POOL_FLAG,
  POOL_TYPE,
  poolFlagNames,
  poolTypeName,
} from './constant.ts'
import { hitSetParamsJson, printHitSetParams } from './hit-set-params.ts'
import { pgMergeMetaJson } from './pg-merge-meta.ts'
import { isStretchPool, type Pool } from './pool.ts'
import { poolOptionsJson, printPoolOptions } from './pool-option.ts'
import { type ReadBalance, readBalanceJson } from './read-balance.ts'

/**
 * Fields of a pool in `ceph osd dump -f json`, without its id and name, as a cluster of `release` shows it. `balance` is the
 * pool's score from read-balance.ts.
 */
export const poolJson = (
  pool: Pool,
  release: number = RELEASE.pacific,
  balance?: ReadBalance,
): JsonRecord => ({
  create_time: printUtime(pool.createTime),
  flags: pool.flags,
  flags_names: poolFlagNames(pool.flags).join(','),
  type: pool.type,
  size: pool.size,
  min_size: pool.minSize,
  crush_rule: pool.crushRule,
  peering_crush_bucket_count: pool.peeringCrushBucketCount,
  peering_crush_bucket_target: pool.peeringCrushBucketTarget,
  peering_crush_bucket_barrier: pool.peeringCrushBucketBarrier,
  peering_crush_bucket_mandatory_member: pool.peeringCrushMandatoryMember,
  ...(release >= SINCE.stretchPoolField ? { is_stretch_pool: isStretchPool(pool) } : {}),
  object_hash: pool.objectHash,
  pg_autoscale_mode: autoscaleModeName(pool.pgAutoscaleMode),
  pg_num: pool.pgNum,
  pg_placement_num: pool.pgpNum,
  pg_placement_num_target: pool.pgpNumTarget,
  pg_num_target: pool.pgNumTarget,
  pg_num_pending: pool.pgNumPending,
  last_pg_merge_meta: pgMergeMetaJson(pool.lastPgMergeMeta),
  // The next four epochs are strings, as in Ceph's output.
  last_change: String(pool.lastChange),
  last_force_op_resend: String(pool.lastForceOpResend),
  last_force_op_resend_prenautilus: String(pool.lastForceOpResendPrenautilus),
  last_force_op_resend_preluminous: String(pool.lastForceOpResendPreluminous),
  auid: pool.auid,
  ...snapsJson(pool),
  ...cachingJson(pool, release),
  stripe_width: pool.stripeWidth,
  expected_num_objects: pool.expectedNumObjects,
  fast_read: pool.fastRead,
  ...(release >= SINCE.nonprimaryShardsField
    ? { nonprimary_shards: printShards(pool.nonprimaryShards) }
    : {}),
  options: poolOptionsJson(pool.options),
  application_metadata: applicationsJson(pool),
  ...(balance === undefined ? {} : { read_balance: readBalanceJson(balance, release) }),
})

const SHARDS_MAX = 128

/** A bit set of shards as text, such as `{1,2}`. */
const printShards = (shards: bigint): string => {
  const ids = Array.from({ length: SHARDS_MAX }, (_, shard) => shard)
  return `{${ids.filter((shard) => ((shards >> BigInt(shard)) & 1n) !== 0n).join(',')}}`
}

/** Whether the pool has named pool snapshots, as opposed to self-managed snapshots. */
const isPoolSnapsMode = (pool: Pool): boolean => (pool.flags & POOL_FLAG.POOL_SNAPS) !== 0n

const snapsJson = (pool: Pool): JsonRecord => ({
  snap_mode: isPoolSnapsMode(pool) ? 'pool' : 'selfmanaged',
  snap_seq: pool.snapSeq,
  snap_epoch: pool.snapEpoch,
  pool_snaps: sortedEntries(pool.snaps, byBigint).map(([, snap]) => ({
    snapid: snap.snapId,
    stamp: printUtime(snap.stamp),
    name: snap.name,
  })),
  removed_snaps: printSnapIntervals(pool.removedSnaps),
  quota_max_bytes: pool.quotaMaxBytes,
  quota_max_objects: pool.quotaMaxObjects,
  tiers: [...pool.tiers].sort(byBigint),
  tier_of: pool.tierOf,
  read_tier: pool.readTier,
  write_tier: pool.writeTier,
})

const cachingJson = (pool: Pool, release: number): JsonRecord => ({
  cache_mode: cacheModeName(pool.cacheMode),
  target_max_bytes: pool.targetMaxBytes,
  target_max_objects: pool.targetMaxObjects,
  cache_target_dirty_ratio_micro: pool.cacheTargetDirtyRatioMicro,
  cache_target_dirty_high_ratio_micro: pool.cacheTargetDirtyHighRatioMicro,
  cache_target_full_ratio_micro: pool.cacheTargetFullRatioMicro,
  cache_min_flush_age: pool.cacheMinFlushAgeSec,
  cache_min_evict_age: pool.cacheMinEvictAgeSec,
  erasure_code_profile: pool.erasureCodeProfile,
  ...(release >= SINCE.poolShardFields && {
    ec_data_shard_count: pool.dataShardCount ?? 0,
    ec_coding_shard_count: pool.codingShardCount ?? 0,
  }),
  hit_set_params: hitSetParamsJson(pool.hitSetParams),
  hit_set_period: pool.hitSetPeriodSec,
  hit_set_count: pool.hitSetCount,
  use_gmt_hitset: pool.useGmtHitset,
  min_read_recency_for_promote: pool.minReadRecencyForPromote,
  min_write_recency_for_promote: pool.minWriteRecencyForPromote,
  hit_set_grade_decay_rate: pool.hitSetGradeDecayRate,
  hit_set_search_last_n: pool.hitSetSearchLastN,
  grade_table: gradeTable(pool),
})

const GRADE_ONE = 1_000_000
// The maximum length of the grade table, so that a mistyped hit_set_count cannot exhaust memory.
const GRADES_MAX = 10_000

/** Weight of each hit set, newest first, in millionths. Source: ceph src/osd/osd_types.h pg_pool_t::calc_grade_table. */
const gradeTable = (pool: Pool): readonly number[] => {
  const grades: number[] = []
  for (let grade = GRADE_ONE; grades.length < Math.min(pool.hitSetCount, GRADES_MAX);) {
    grade = Math.trunc(grade * (1 - pool.hitSetGradeDecayRate / 100))
    grades.push(grade)
  }
  return grades
}

const applicationsJson = (pool: Pool): ReadonlyMap<string, Json> =>
  new Map(
    sortedEntries(pool.applicationMetadata, byBytes).map(
      ([name, keys]) => [name, new Map<string, Json>(sortedEntries(keys, byBytes))] as const,
    ),
  )

const OBJECT_HASH_RJENKINS = 2
const objectHashName = (hash: number): string =>
  hash === OBJECT_HASH_RJENKINS ? 'rjenkins' : hash === 1 ? 'linux' : 'unknown'

// The text with a leading space if the condition holds; otherwise the empty string.
const textIf = (condition: boolean, text: string): string => (condition ? ` ${text}` : '')

/** Prints a pool's settings: the text after `pool 1 'name' ` in `ceph osd dump`. */
export const printPool = (pool: Pool, release: number): string => {
  const type = poolTypeName(pool.type)
  const resends = [
    pool.lastForceOpResend,
    pool.lastForceOpResendPrenautilus,
    pool.lastForceOpResendPreluminous,
  ]
  const parts = [
    type,
    textIf(pool.type === POOL_TYPE.erasure, `profile ${pool.erasureCodeProfile}`),
    textIf(
      pool.type === POOL_TYPE.erasure && release >= SINCE.poolShardFields,
      `ec_data_shard_count ${pool.dataShardCount ?? 0} ec_coding_shard_count ${pool.codingShardCount ?? 0}`,
    ),
    ` size ${pool.size} min_size ${pool.minSize} crush_rule ${pool.crushRule}`,
    ` object_hash ${objectHashName(pool.objectHash)} pg_num ${pool.pgNum} pgp_num ${pool.pgpNum}`,
    textIf(pool.pgNumTarget !== pool.pgNum, `pg_num_target ${pool.pgNumTarget}`),
    textIf(pool.pgpNumTarget !== pool.pgpNum, `pgp_num_target ${pool.pgpNumTarget}`),
    textIf(pool.pgNumPending !== pool.pgNum, `pg_num_pending ${pool.pgNumPending}`),
    textIf(pool.pgAutoscaleMode !== 0xff, `autoscale_mode ${autoscaleModeName(pool.pgAutoscaleMode)}`),
    ` last_change ${pool.lastChange}`,
    textIf(
      resends.some((epoch) => epoch !== 0),
      `lfor ${resends.join('/')}`,
    ),
    textIf(pool.auid !== 0n, `owner ${pool.auid}`),
    textIf(pool.flags !== 0n, `flags ${poolFlagNames(pool.flags).join(',')}`),
    textIf(pool.quotaMaxBytes !== 0n, `max_bytes ${pool.quotaMaxBytes}`),
    textIf(pool.quotaMaxObjects !== 0n, `max_objects ${pool.quotaMaxObjects}`),
    printCaching(pool),
    ` stripe_width ${pool.stripeWidth}`,
    textIf(pool.expectedNumObjects !== 0n, `expected_num_objects ${pool.expectedNumObjects}`),
    textIf(pool.fastRead, 'fast_read 1'),
    printPoolOptions(pool.options, printGeneral),
    textIf(
      pool.applicationMetadata.size > 0,
      `application ${[...pool.applicationMetadata.keys()].sort(byBytes).join(',')}`,
    ),
  ]
  return parts.join('')
}

const printCaching = (pool: Pool): string =>
  [
    textIf(pool.tiers.size > 0, `tiers ${[...pool.tiers].sort(byBigint).join(',')}`),
    textIf(pool.tierOf >= 0n, `tier_of ${pool.tierOf}`),
    textIf(pool.readTier >= 0n, `read_tier ${pool.readTier}`),
    textIf(pool.writeTier >= 0n, `write_tier ${pool.writeTier}`),
    textIf(pool.cacheMode !== 0, `cache_mode ${cacheModeName(pool.cacheMode)}`),
    textIf(pool.targetMaxBytes !== 0n, `target_bytes ${pool.targetMaxBytes}`),
    textIf(pool.targetMaxObjects !== 0n, `target_objects ${pool.targetMaxObjects}`),
    textIf(
      pool.hitSetParams.type !== 'none',
      `hit_set ${printHitSetParams(pool.hitSetParams)} ${pool.hitSetPeriodSec}s x${pool.hitSetCount}` +
        ` decay_rate ${pool.hitSetGradeDecayRate} search_last_n ${pool.hitSetSearchLastN}`,
    ),
    textIf(
      pool.minReadRecencyForPromote !== 0,
      `min_read_recency_for_promote ${pool.minReadRecencyForPromote}`,
    ),
    textIf(
      pool.minWriteRecencyForPromote !== 0,
      `min_write_recency_for_promote ${pool.minWriteRecencyForPromote}`,
    ),
  ].join('')
