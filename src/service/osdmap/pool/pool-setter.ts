/**
 * Setters of the pool variables that are fields of the pool.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_set.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { AUTOSCALE_MODES, cacheModeName, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { poolOptionKey } from '#ceph/map/osd-map/pool-option.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import {
  type ErasureCode,
  loadErasureCode,
  dataShardsOf,
  supportsOptimizations,
} from '../erasure/erasure-code.ts'
import { TIER_SETTERS } from '../tier/pool-setter-tier.ts'
import { findNonBluestoreOsd } from './objectstore.ts'
import { checkPgNum, checkRuleFits, defaultMinSize } from './pool-check.ts'
import { withShardFields } from './pool-shard-fields.ts'
import {
  refuseInvalid,
  type PoolChange,
  type PoolSetter,
  type PoolVariableInput,
  refuse,
  withBool,
  withInteger,
} from './pool-variable.ts'

const SIZE_MAX = 10

const hasFlag = (pool: Pool, flag: bigint): boolean => (pool.flags & flag) !== 0n

type SizeInput = Pick<PoolVariableInput, 'context' | 'poolId' | 'sure' | 'text' | 'integer'>

export const setSize = (pool: Pool, input: SizeInput): PoolChange => {
  if (hasFlag(pool, POOL_FLAG.NOSIZECHANGE))
    return refuse(
      ERRNO.EPERM,
      'pool size change is disabled; you must unset nosizechange flag for the pool first',
    )
  if (pool.type === POOL_TYPE.erasure)
    return refuse(ERRNO.ENOTSUP, 'can not change the size of an erasure-coded pool')
  return withInteger(input, (n) => {
    const { options } = input.context
    if (n <= 0 || n > SIZE_MAX) return refuseInvalid(`pool size must be between 1 and ${SIZE_MAX}`)
    if (n === 1 && !options.bool('mon_allow_pool_size_one'))
      return refuse(ERRNO.EPERM, 'configuring pool size as 1 is disabled by default.')
    if (n === 1 && !input.sure)
      return refuse(
        ERRNO.EPERM,
        'WARNING: setting pool size 1 could lead to data loss without recovery. ' +
          'If you are *ABSOLUTELY CERTAIN* that is what you want, pass the flag --yes-i-really-mean-it.',
      )
    const refusal =
      checkRuleFits(input.context, pool.crushRule, pool.type, n) ??
      (n > pool.size || input.context.release < SINCE.pgLimitByRule
        ? checkPgNum(input.context, { ...pool, id: input.poolId, size: n })
        : undefined)
    return refusal === undefined
      ? E.right({ ...pool, size: n, minSize: defaultMinSize(options, n) })
      : E.left(refusal)
  })
}

export const setMinSize = (pool: Pool, input: SizeInput): PoolChange => {
  if (hasFlag(pool, POOL_FLAG.NOSIZECHANGE))
    return refuse(
      ERRNO.EPERM,
      'pool min size change is disabled; you must unset nosizechange flag for the pool first',
    )
  const lowerBound = lowestMinSize(pool, input)
  return withInteger(input, (n) =>
    n < lowerBound || n > pool.size
      ? refuseInvalid(`pool min_size must be between ${lowerBound} and size, which is set to ${pool.size}`)
      : E.right({ ...pool, minSize: n }),
  )
}

const loadPoolErasureCode = (pool: Pool, context: Context): E.Either<CommandReply, ErasureCode> =>
  loadErasureCode(
    context.services.osdmap.map.erasureCodeProfiles.get(pool.erasureCodeProfile) ?? new Map<string, string>(),
    context,
  )

// The lowest valid min_size: 1, or for an erasure-coded pool the number of data chunks.
const lowestMinSize = (pool: Pool, { context }: Pick<PoolVariableInput, 'context'>): number => {
  if (pool.type !== POOL_TYPE.erasure) return 1
  const code = loadPoolErasureCode(pool, context)
  return E.isRight(code) ? code.right.dataChunks : 1
}

const pgNumRangeError = (max: number): ReturnType<PoolSetter> =>
  refuse(
    ERRNO.ERANGE,
    `'pg_num' must be greater than 0 and less than or equal to ${max}` +
      " (you may adjust 'mon max pool pg num' for higher values)",
  )

const maxPoolPgNum = (input: PoolVariableInput): number => input.context.options.int('mon_max_pool_pg_num')

const optionOf = (pool: Pool, name: string): number => {
  const option = pool.options.get(poolOptionKey(name) ?? -1)
  return option?.type === 'int' ? Number(option.value) : 0
}

const PG_NUM_IS_FIXED = refuse(
  ERRNO.EPERM,
  'pool pg_num change is disabled; you must unset nopgchange flag for the pool first',
)

// Sets pg_num_target, towards which the manager moves pg_num. pgp_num_target changes too if both targets were equal.
const setPgNum: PoolSetter = (pool, input) => {
  if (hasFlag(pool, POOL_FLAG.NOPGCHANGE)) return PG_NUM_IS_FIXED
  return withInteger(input, (n) => {
    if (n === pool.pgNumTarget) return E.right(pool)
    const max = maxPoolPgNum(input)
    if (n <= 0 || n > max) return pgNumRangeError(max)
    if (n > pool.pgNumTarget) {
      const refusal = checkPgNum(input.context, { ...pool, id: input.poolId, pgNum: n })
      if (refusal !== undefined) return E.left(refusal)
      if (cacheModeName(pool.cacheMode) !== 'none' && !input.sure)
        return refuse(
          ERRNO.EPERM,
          'splits in cache pools must be followed by scrubs and leave sufficient free space to avoid overfilling.' +
            '  use --yes-i-really-mean-it to force.',
        )
    }
    const lowerBound = optionOf(pool, 'pg_num_min')
    const upperBound = optionOf(pool, 'pg_num_max')
    if (lowerBound !== 0 && n < lowerBound)
      return refuseInvalid(`specified pg_num ${n} < pg_num_min ${lowerBound}`)
    // The `<` in this message is wrong, but matches Ceph.
    if (upperBound !== 0 && n > upperBound)
      return refuseInvalid(`specified pg_num ${n} < pg_num_max ${upperBound}`)
    const pgpNumTarget = pool.pgNumTarget === pool.pgpNumTarget ? n : pool.pgpNumTarget
    return E.right({ ...pool, pgNumTarget: n, pgpNumTarget })
  })
}

// The setter with which the manager moves pg_num towards its target. pg_num grows at once, but shrinks by one PG at a time, because
// that PG must first become ready to merge.
const setPgNumActual: PoolSetter = (pool, input) =>
  withInteger(input, (n) => {
    if (hasFlag(pool, POOL_FLAG.CRIMSON) && hasFlag(pool, POOL_FLAG.NOPGCHANGE)) return PG_NUM_IS_FIXED
    if (n === pool.pgNum) return E.right(pool)
    const max = maxPoolPgNum(input)
    if (n < 0 || n > max) return pgNumRangeError(max)
    if (hasFlag(pool, POOL_FLAG.CREATING))
      return refuse(ERRNO.EBUSY, 'cannot adjust pg_num while initial PGs are being created')
    if (n > pool.pgNum) {
      const wasMerging = pool.pgNum !== pool.pgNumPending
      return E.right({
        ...pool,
        pgNum: n,
        pgNumPending: n,
        lastForceOpResendPrenautilus: wasMerging ? input.epoch : pool.lastForceOpResendPrenautilus,
        lastForceOpResendPreluminous: input.epoch,
      })
    }
    if (n < pool.pgpNum) return refuseInvalid(`specified pg_num ${n} < pgp_num ${pool.pgpNum}`)
    if (n < pool.pgNum - 1)
      return refuseInvalid(
        `specified pg_num ${n} < pg_num (${pool.pgNum}) - 1; only single pg decrease is currently supported`,
      )
    return E.right({
      ...pool,
      pgNumPending: n,
      lastForceOpResendPrenautilus: input.epoch,
      lastForceOpResendPreluminous: input.epoch,
    })
  })

const whenPgpNumMayChange =
  (set: PoolSetter): PoolSetter =>
  (pool, input) =>
    hasFlag(pool, POOL_FLAG.NOPGCHANGE)
      ? refuse(
          ERRNO.EPERM,
          'pool pgp_num change is disabled; you must unset nopgchange flag for the pool first',
        )
      : set(pool, input)

const setPgpNum: PoolSetter = (pool, input) =>
  withInteger(input, (n) => {
    if (n <= 0) return refuseInvalid(`specified pgp_num must > 0, but you set to ${n}`)
    if (n > pool.pgNumTarget) return refuseInvalid(`specified pgp_num ${n} > pg_num ${pool.pgNumTarget}`)
    return E.right({ ...pool, pgpNumTarget: n })
  })

const setPgpNumActual: PoolSetter = (pool, input) =>
  withInteger(input, (n) => {
    if (n <= 0) return refuseInvalid(`specified pgp_num must > 0, but you set to ${n}`)
    if (n > pool.pgNum) return refuseInvalid(`specified pgp_num ${n} > pg_num ${pool.pgNum}`)
    if (n > pool.pgNumPending)
      return refuseInvalid(`specified pgp_num ${n} > pg_num_pending ${pool.pgNumPending}`)
    return E.right({ ...pool, pgpNum: n })
  })

const setAutoscaleMode: PoolSetter = (pool, { text }) => {
  const mode = (AUTOSCALE_MODES as readonly string[]).indexOf(text)
  return mode < 0
    ? refuseInvalid(`specified invalid mode ${text}`)
    : E.right({ ...pool, pgAutoscaleMode: mode })
}

const setCrushRule: PoolSetter = (pool, { text, context }) => {
  const { map } = context.services.osdmap
  const rule = [...map.crush.ruleNames].find(([, name]) => name === text)?.[0]
  if (rule === undefined) return refuse(ERRNO.ENOENT, `crush rule ${text} does not exist`)
  const refusal = checkRuleFits(context, rule, pool.type, pool.size)
  return refusal === undefined ? E.right({ ...pool, crushRule: rule }) : E.left(refusal)
}

const flagSetter =
  (bit: bigint): PoolSetter =>
  (pool, input) =>
    withBool(input, (isSet) => E.right({ ...pool, flags: isSet ? pool.flags | bit : pool.flags & ~bit }))

const setNoPgChange: PoolSetter = (pool, input) =>
  withBool(input, (isSet) =>
    !isSet && hasFlag(pool, POOL_FLAG.CRIMSON) && input.context.release < SINCE.crimsonSplits
      ? refuse(ERRNO.EINVAL, 'cannot clear FLAG_NOPGCHANGE on a crimson pool')
      : flagSetter(POOL_FLAG.NOPGCHANGE)(pool, input),
  )

const setHashpspool: PoolSetter = (pool, input) =>
  input.sure
    ? flagSetter(POOL_FLAG.HASHPSPOOL)(pool, input)
    : refuse(
        ERRNO.EPERM,
        'are you SURE?  this will remap all placement groups in this pool, this triggers large data movement,' +
          ' pass --yes-i-really-mean-it if you really do.',
      )

const setAllowEcOverwrites: PoolSetter = (pool, input) => {
  const { context, poolId } = input
  if (pool.type !== POOL_TYPE.erasure)
    return refuseInvalid('ec overwrites can only be enabled for an erasure coded pool')
  const nonBluestoreOsd = context.options.bool('mon_debug_no_require_bluestore_for_ec_overwrites')
    ? undefined
    : findNonBluestoreOsd(context, poolId, pool)
  if (nonBluestoreOsd !== undefined)
    return refuseInvalid(`pool must only be stored on bluestore for scrubbing to work: ${nonBluestoreOsd}`)
  return withBool(input, (isSet) =>
    isSet
      ? E.right({ ...pool, flags: pool.flags | POOL_FLAG.EC_OVERWRITES })
      : context.release >= SINCE.overwritesStayOff && !hasFlag(pool, POOL_FLAG.EC_OVERWRITES)
        ? E.right({ ...pool })
        : refuseInvalid('ec overwrites cannot be disabled once enabled'),
  )
}

const OPTIMIZED_CHUNK_BYTES = 4096

const setAllowEcOptimizations: PoolSetter = (pool, input) =>
  withBool(input, (isSet) => {
    if (pool.type !== POOL_TYPE.erasure)
      return refuseInvalid('allow_ec_optimizations can only be enabled for an erasure coded pool')
    const { map } = input.context.services.osdmap
    if (isSet)
      return E.map((next: Pool) => withShardFields(map, next))(withEcOptimizations(pool, input.context))
    return hasFlag(pool, POOL_FLAG.EC_OPTIMIZATIONS)
      ? refuseInvalid('allow_ec_optimizations cannot be disabled once enabled')
      : E.right({ ...pool })
  })

const withEcOptimizations = (pool: Pool, context: Context): ReturnType<PoolSetter> => {
  const { map } = context.services.osdmap
  if (map.requireOsdRelease < RELEASE.tentacle)
    return refuseInvalid(
      'All OSDs must be upgraded to tentacle or later before setting allow_ec_optimizations',
    )
  const code = loadPoolErasureCode(pool, context)
  if (E.isLeft(code)) return refuseInvalid(`get_erasure_code failed: ${code.left.text}`)
  const { profile, chunkBytes } = code.right
  if (!supportsOptimizations(profile))
    return refuseInvalid('ec optimizations not currently supported for pool profile.')
  if (chunkBytes(pool.stripeWidth) % OPTIMIZED_CHUNK_BYTES !== 0)
    return refuseInvalid(
      `stripe_unit must be divisible by ${OPTIMIZED_CHUNK_BYTES} to enable ec optimizations`,
    )
  // Differs (safe): `allow_ec_optimizations` is refused if the profile's `mapping` puts data on a shard that the pool lacks.
  const dataShards = dataShardsOf(code.right)
  if (dataShards.some((shard) => shard >= pool.size))
    return refuseInvalid(`mapping ${profile.get('mapping')} needs more than the pool's ${pool.size} shards`)
  // All data shards except the first: they miss partial writes, so they can never be primary.
  const nonprimaryShards = dataShards.slice(1).reduce((bits, shard) => bits | (1n << BigInt(shard)), 0n)
  return E.right({ ...pool, flags: pool.flags | POOL_FLAG.EC_OPTIMIZATIONS, nonprimaryShards })
}

/** Enables allow_ec_optimizations on a new pool: always on crimson's, and on others if that is the default and they support it. */
export const withDefaultEcOptimizations = (pool: Pool, context: Context): ReturnType<PoolSetter> => {
  if (hasFlag(pool, POOL_FLAG.CRIMSON) && context.release >= SINCE.crimsonSplits)
    return withEcOptimizations(pool, context)
  if (!context.options.bool('osd_pool_default_flag_ec_optimizations')) return E.right(pool)
  return E.alt(() => E.right<CommandReply, Pool>(pool))(withEcOptimizations(pool, context))
}

/** `set_pool_flags` and `unset_pool_flags`, which change any bits. */
const rawFlagsSetter =
  (isSet: boolean): PoolSetter =>
  (pool, { sure, integer, context }) => {
    if (!sure) return refuseInvalid('This is a development tool and should not be used in production.')
    if (E.isLeft(integer)) return refuseInvalid('expecting integer value')
    const isStored = context.services.osdmap.map.requireOsdRelease >= SINCE.poolShardFields
    const bits = BigInt.asUintN(64, integer.right) & ~(isStored ? 0n : POOL_FLAG.SPLIT_READS)
    return E.right({ ...pool, flags: isSet ? pool.flags | bits : pool.flags & ~bits })
  }

/** From release 21 on, a PG count of crimson's pools may rise if crimson_allow_pg_split is set, and never falls. */
const unlessCrimsonRefuses =
  (field: 'pgNum' | 'pgNumTarget' | 'pgpNum' | 'pgpNumTarget', set: PoolSetter): PoolSetter =>
  (pool, input) => {
    const { context, name, integer } = input
    const isLimited = hasFlag(pool, POOL_FLAG.CRIMSON) && context.release >= SINCE.crimsonSplits
    if (!isLimited || hasFlag(pool, POOL_FLAG.NOPGCHANGE) || E.isLeft(integer)) return set(pool, input)
    if (integer.right < pool[field])
      return refuse(
        ERRNO.ENOTSUP,
        `crimson-osd does not support decreasing ${name}${field === 'pgNum' ? ' (shrinking)' : ''}`,
      )
    return integer.right > pool[field] && !context.options.bool('crimson_allow_pg_split')
      ? refuse(
          ERRNO.EPERM,
          `crimson_allow_pg_split is false; ${name} increase denied${field === 'pgNumTarget' ? ' for crimson pool' : ''}`,
        )
      : set(pool, input)
  }

const setFastRead: PoolSetter = (pool, input) =>
  pool.type === POOL_TYPE.replicated
    ? refuseInvalid('fast read is not supported in replication pool')
    : withBool(input, (isSet) => E.right({ ...pool, fastRead: isSet }))

/** Setters by variable name, without those of pool options. */
export const POOL_SETTERS: ReadonlyMap<string, PoolSetter> = new Map<string, PoolSetter>([
  ['size', setSize],
  ['min_size', setMinSize],
  ['pg_num', unlessCrimsonRefuses('pgNumTarget', setPgNum)],
  ['pg_num_actual', unlessCrimsonRefuses('pgNum', setPgNumActual)],
  ['pgp_num', whenPgpNumMayChange(unlessCrimsonRefuses('pgpNumTarget', setPgpNum))],
  ['pgp_num_actual', whenPgpNumMayChange(unlessCrimsonRefuses('pgpNum', setPgpNumActual))],
  ['pg_autoscale_mode', setAutoscaleMode],
  ['crush_rule', setCrushRule],
  ['nodelete', flagSetter(POOL_FLAG.NODELETE)],
  ['nopgchange', setNoPgChange],
  ['nosizechange', flagSetter(POOL_FLAG.NOSIZECHANGE)],
  ['write_fadvise_dontneed', flagSetter(POOL_FLAG.WRITE_FADVISE_DONTNEED)],
  ['noscrub', flagSetter(POOL_FLAG.NOSCRUB)],
  ['nodeep-scrub', flagSetter(POOL_FLAG.NODEEP_SCRUB)],
  ['bulk', flagSetter(POOL_FLAG.BULK)],
  ['eio', flagSetter(POOL_FLAG.EIO)],
  ['hashpspool', setHashpspool],
  ['allow_ec_overwrites', setAllowEcOverwrites],
  ['allow_ec_optimizations', setAllowEcOptimizations],
  ['fast_read', setFastRead],
  ['set_pool_flags', rawFlagsSetter(true)],
  ['unset_pool_flags', rawFlagsSetter(false)],
  ...TIER_SETTERS,
])
