/**
 * Setters of the pool variables that apply only to cache tiers. As in Ceph, fields keep the low bits of a value that does not fit.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_set.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import type { HitSetParams } from '#ceph/map/osd-map/hit-set-params.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import {
  refuseInvalid,
  type PoolChange,
  type PoolSetter,
  type PoolVariableInput,
  refuse,
  withInteger,
} from '../pool/pool-variable.ts'

const MICRO = 1_000_000

const setHitSetType: PoolSetter = (pool, { text, context }) => {
  const params = hitSetParams(text, context.options.float('osd_pool_default_hit_set_bloom_fpp'))
  return params === undefined
    ? refuseInvalid(`unrecognized hit_set type '${text}'`)
    : E.right({ ...pool, hitSetParams: params })
}

/** Parameters of a new hit set; undefined for an unknown type. */
export const hitSetParams = (type: string, fpp: number): HitSetParams | undefined => {
  switch (type) {
    case 'none':
    case 'explicit_hash':
    case 'explicit_object':
      return { type }
    case 'bloom':
      return { type, fppMicro: Math.trunc(fpp * MICRO), targetSize: 0n, seed: 0n }
    default:
      return undefined
  }
}

const nonNegativeSetter =
  (set: (pool: Pool, n: number) => Pool): PoolSetter =>
  (pool, input) =>
    withInteger(input, (n) =>
      n < 0 ? refuseInvalid(`${input.name} should be non-negative`) : E.right(set(pool, n >>> 0)),
    )

const withFloat = (
  { text, float }: PoolVariableInput,
  kind: string,
  run: (f: number) => PoolChange,
): PoolChange =>
  E.isLeft(float) ? refuseInvalid(`error parsing ${kind} '${text}': ${float.left}`) : run(float.right)

const setHitSetFpp: PoolSetter = (pool, input) =>
  withFloat(input, 'floating point value', (f) => {
    if (f < 0 || f > 1) return refuseInvalid('hit_set_fpp should be in the range 0..1')
    if (pool.hitSetParams.type !== 'bloom')
      return refuseInvalid('hit set is not of type Bloom; invalid to set a false positive rate!')
    return E.right({ ...pool, hitSetParams: { ...pool.hitSetParams, fppMicro: Math.trunc(f * MICRO) } })
  })

const setUseGmtHitset: PoolSetter = (pool, { text, integer }) =>
  text === 'true' || (E.isRight(integer) && integer.right === 1n)
    ? E.right({ ...pool, useGmtHitset: true })
    : refuseInvalid("expecting value 'true' or '1'")

const integerSetter =
  (set: (pool: Pool, n: number) => Pool): PoolSetter =>
  (pool, input) =>
    withInteger(input, (n) => E.right(set(pool, n >>> 0)))

// Creates a setter for the variables whose parse error in Ceph uses the word "int", not "integer".
const bigintSetter =
  (set: (pool: Pool, n: bigint) => Pool): PoolSetter =>
  (pool, { text, integer: n }) =>
    E.isLeft(n) ? refuseInvalid(`error parsing int '${text}': ${n.left}`) : E.right(set(pool, n.right))

const ratioSetter =
  (set: (pool: Pool, micro: number) => Pool): PoolSetter =>
  (pool, input) =>
    withFloat(input, 'float', (f) =>
      f < 0 || f > 1
        ? refuse(ERRNO.ERANGE, 'value must be in the range 0..1')
        : E.right(set(pool, Math.round(f * MICRO))),
    )

const boundedSetter =
  (max: (pool: Pool) => number, text: string, set: (pool: Pool, n: number) => Pool): PoolSetter =>
  (pool, input) =>
    withInteger(input, (n) =>
      n > max(pool) || n < 0
        ? refuseInvalid(`value out of range,valid range is 0 - ${text}`)
        : E.right(set(pool, n)),
    )

const onTierOnly =
  (set: PoolSetter): PoolSetter =>
  (pool, input) =>
    pool.tierOf >= 0n ? set(pool, input) : refuse(ERRNO.EACCES, printErrno(ERRNO.EACCES))

const DECAY_PERCENT_MAX = 100

const SETTERS: readonly (readonly [string, PoolSetter])[] = [
  ['hit_set_type', setHitSetType],
  ['hit_set_period', nonNegativeSetter((pool, n) => ({ ...pool, hitSetPeriodSec: n }))],
  ['hit_set_count', nonNegativeSetter((pool, n) => ({ ...pool, hitSetCount: n }))],
  ['hit_set_fpp', setHitSetFpp],
  ['use_gmt_hitset', setUseGmtHitset],
  ['target_max_objects', bigintSetter((pool, n) => ({ ...pool, targetMaxObjects: BigInt.asUintN(64, n) }))],
  ['target_max_bytes', bigintSetter((pool, n) => ({ ...pool, targetMaxBytes: BigInt.asUintN(64, n) }))],
  ['cache_target_dirty_ratio', ratioSetter((pool, n) => ({ ...pool, cacheTargetDirtyRatioMicro: n }))],
  [
    'cache_target_dirty_high_ratio',
    ratioSetter((pool, n) => ({ ...pool, cacheTargetDirtyHighRatioMicro: n })),
  ],
  ['cache_target_full_ratio', ratioSetter((pool, n) => ({ ...pool, cacheTargetFullRatioMicro: n }))],
  ['cache_min_flush_age', bigintSetter((pool, n) => ({ ...pool, cacheMinFlushAgeSec: Number(n) >>> 0 }))],
  ['cache_min_evict_age', bigintSetter((pool, n) => ({ ...pool, cacheMinEvictAgeSec: Number(n) >>> 0 }))],
  ['min_read_recency_for_promote', integerSetter((pool, n) => ({ ...pool, minReadRecencyForPromote: n }))],
  ['min_write_recency_for_promote', integerSetter((pool, n) => ({ ...pool, minWriteRecencyForPromote: n }))],
  [
    'hit_set_grade_decay_rate',
    boundedSetter(
      () => DECAY_PERCENT_MAX,
      '100',
      (pool, n) => ({ ...pool, hitSetGradeDecayRate: n }),
    ),
  ],
  [
    'hit_set_search_last_n',
    boundedSetter(
      (pool) => pool.hitSetCount,
      'hit_set_count',
      (pool, n) => ({ ...pool, hitSetSearchLastN: n }),
    ),
  ],
]

/** Setters by variable name; each fails with EACCES for a pool that is not a tier. */
export const TIER_SETTERS: readonly (readonly [string, PoolSetter])[] = SETTERS.map(
  ([name, set]) => [name, onTierOnly(set)] as const,
)
