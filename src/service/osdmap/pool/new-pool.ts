/**
 * Validates the settings of a new pool, and builds the pool.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_new_pool.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import { autoscaleModeName, AUTOSCALE_MODES, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { EMPTY_POOL, type Pool } from '#ceph/map/osd-map/pool.ts'
import { poolOptionKey, type PoolOptions, type PoolOptionValue } from '#ceph/map/osd-map/pool-option.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import type { ErasurePoolSettings } from '../erasure/erasure-pool.ts'
import { withInc, withPool } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { stretchFields, stretchRule, stretchSize } from '../stretch/new-pool.ts'
import { checkPgNum, checkRuleFits, defaultMinSize, defaultReplicatedRule } from './pool-check.ts'
import { withShardFields } from './pool-shard-fields.ts'

/** Settings of a new pool, named like the command's arguments. */
export interface NewPoolRequest {
  readonly pool: string
  readonly pg_num?: number | undefined
  readonly pgp_num?: number | undefined
  readonly pool_type?: string | undefined
  readonly erasure_code_profile?: string | undefined
  readonly rule?: string | undefined
  readonly expected_num_objects?: number | undefined
  readonly size?: number | undefined
  readonly pg_num_min?: number | undefined
  readonly pg_num_max?: number | undefined
  readonly bulk?: boolean | undefined
  readonly autoscale_mode?: string | undefined
  readonly target_size_bytes?: number | undefined
  readonly target_size_ratio?: number | undefined
}

/** `pending` with a new pool called `name`. */
export const withNewPool = (
  pending: OsdmapPending,
  context: Context,
  name: string,
  pool: Pool,
): OsdmapPending => {
  const { inc } = pending
  const id = BigInt(context.services.osdmap.map.poolMax) + 1n
  return withPool(
    withInc(pending, { newPoolMax: id, newPoolNames: withEntry(inc.newPoolNames, id, name) }),
    id,
    { ...withShardFields(context.services.osdmap.map, pool), lastChange: inc.epoch },
  )
}

type PlanResult<A> = E.Either<CommandReply, A>
const refuse = (errno: (typeof ERRNO)[keyof typeof ERRNO], text: string): PlanResult<never> =>
  E.left(failed(errno, text))

/** The replicated pool that `request` describes, without its id; or the error reply. */
export const planNewPool = (context: Context, request: NewPoolRequest): PlanResult<Pool> =>
  planPoolOfType(context, request, requestedPoolType(context, request))

/** The pool type that a request specifies, or else osd_pool_default_type. */
export const requestedPoolType = (context: Context, { pool_type: type = '' }: NewPoolRequest): string =>
  type === '' ? context.options.string('osd_pool_default_type') : type

export const checkRuleExists = ({ services }: Context, name = ''): PlanResult<never> | undefined =>
  name === '' || [...services.osdmap.map.crush.ruleNames.values()].includes(name)
    ? undefined
    : refuse(ERRNO.ENOENT, `specified rule ${name} doesn't exist`)

const planPoolOfType = (context: Context, args: NewPoolRequest, typeName: string): PlanResult<Pool> => {
  if (typeName !== 'replicated') return refuse(ERRNO.EINVAL, `unknown pool type '${typeName}'`)
  const ruleArgs = resolveRuleArgs(args)
  if (E.isLeft(ruleArgs)) return ruleArgs
  const { ruleName, expectedNumObjects } = ruleArgs.right
  const ruleError = checkRuleExists(context, ruleName)
  if (ruleError !== undefined) return ruleError
  if (expectedNumObjects < 0) return refuse(ERRNO.EINVAL, "'expected_num_objects' must be non-negative")
  if (args.pool === '') return refuse(ERRNO.EINVAL, '(22) Invalid argument')
  return planReplicated(context, args, ruleName, expectedNumObjects)
}

/**
 * Reads `rule` and `expected_num_objects`. The `ceph` CLI shifts both by one argument when the pool is
 * replicated, since it does not know that a replicated pool has no erasure code profile.
 */
const resolveRuleArgs = (
  args: NewPoolRequest,
): PlanResult<{ readonly ruleName: string; readonly expectedNumObjects: number }> => {
  const { erasure_code_profile: profile = '', rule = '', expected_num_objects: expected = 0 } = args
  if (profile === '') return E.right({ ruleName: rule, expectedNumObjects: expected })
  if (rule === '') return E.right({ ruleName: profile, expectedNumObjects: 0 })
  const objects = parseInteger(rule)
  return E.isLeft(objects)
    ? refuse(ERRNO.EINVAL, `error parsing integer value '${rule}': ${objects.left}`)
    : E.right({ ruleName: profile, expectedNumObjects: Number(objects.right) })
}

const planReplicated = (
  context: Context,
  args: NewPoolRequest,
  ruleName: string,
  expectedNumObjects: number,
): PlanResult<Pool> => {
  const { map } = context.services.osdmap
  const counts = resolvePgCounts(context, args)
  if (E.isLeft(counts)) return counts
  const crushRule =
    ruleName === ''
      ? map.stretchMode.enabled
        ? stretchRule(map)
        : defaultReplicatedRule(context)
      : [...map.crush.ruleNames].find(([, name]) => name === ruleName)?.[0]
  if (crushRule === undefined)
    return refuse(
      ERRNO.ENOENT,
      "No suitable CRUSH rule exists, check 'osd pool default crush *' config options",
    )
  const sizes = replicaCounts(context, args.size ?? 0)
  if (E.isLeft(sizes)) return sizes
  const shape = { type: POOL_TYPE.replicated, ...sizes.right, crushRule }
  return buildPool(context, args, counts.right, shape, expectedNumObjects)
}

const replicaCounts = (
  context: Context,
  requestedSize: number,
): PlanResult<Pick<Pool, 'size' | 'minSize'>> => {
  const { services, options } = context
  if (services.osdmap.map.stretchMode.enabled)
    return E.map((size: number) => ({ size, minSize: options.int('mon_stretch_pool_min_size') }))(
      stretchSize(context, requestedSize),
    )
  const size = requestedSize === 0 ? options.int('osd_pool_default_size') : requestedSize
  return E.right({ size, minSize: defaultMinSize(options, size) })
}

/** Builds an erasure-coded pool. Its CRUSH rule must already exist. */
export const planErasure = (
  context: Context,
  args: NewPoolRequest,
  counts: PgCounts,
  { profileName, ...shape }: ErasurePoolSettings,
): PlanResult<Pool> =>
  buildPool(
    context,
    args,
    counts,
    {
      type: POOL_TYPE.erasure,
      ...shape,
      erasureCodeProfile: profileName,
      fastRead: context.options.bool('osd_pool_default_ec_fast_read'),
    },
    args.expected_num_objects ?? 0,
  )

type PoolLayout = Pick<Pool, 'type' | 'size' | 'minSize' | 'crushRule'> & Partial<Pool>

const buildPool = (
  context: Context,
  args: NewPoolRequest,
  { pgNum, pgpNum }: PgCounts,
  shape: PoolLayout,
  expectedNumObjects: number,
): PlanResult<Pool> => {
  const refusal =
    checkPgNum(context, { ...shape, id: undefined, pgNum }) ??
    checkRuleFits(context, shape.crushRule, shape.type, shape.size)
  if (refusal !== undefined) return E.left(refusal)
  return E.right({
    ...poolDefaults(context, args.bulk ?? false),
    ...shape,
    expectedNumObjects: BigInt(expectedNumObjects),
    ...initialPgCounts(context, pgNum, pgpNum),
    pgAutoscaleMode: autoscaleMode(context, args.autoscale_mode),
    options: poolOptions(args),
    ...stretchFields(context.services.osdmap.map, shape),
  })
}

interface PgCounts {
  readonly pgNum: number
  readonly pgpNum: number
}

/** The default pg_num of a new pool. Since release 17, an autoscaled pool starts with one PG. */
const defaultPgNum = (context: Context, { autoscale_mode: mode }: NewPoolRequest): number =>
  context.release >= SINCE.autoscaledFromOnePg && autoscaleModeName(autoscaleMode(context, mode)) === 'on'
    ? 1
    : context.options.int('osd_pool_default_pg_num')

/** The pg_num and pgp_num of a new pool. */
export const resolvePgCounts = (context: Context, args: NewPoolRequest): PlanResult<PgCounts> => {
  const { options } = context
  const pgNum = args.pg_num === undefined || args.pg_num === 0 ? defaultPgNum(context, args) : args.pg_num
  // pgp_num defaults to the requested pg_num.
  const requestedPgpNum = args.pgp_num ?? args.pg_num ?? 0
  const pgpNum = (requestedPgpNum === 0 ? options.int('osd_pool_default_pgp_num') : requestedPgpNum) || pgNum
  const pgNumMax = options.int('mon_max_pool_pg_num')
  if (pgNum < 0 || pgNum > pgNumMax)
    return refuse(
      ERRNO.ERANGE,
      `'pg_num' must be greater than 0 and less than or equal to ${pgNumMax}` +
        " (you may adjust 'mon max pool pg num' for higher values)",
    )
  return pgpNum < 0 || pgpNum > pgNum
    ? refuse(
        ERRNO.ERANGE,
        `'pgp_num' must be greater than 0 and lower or equal than 'pg_num', which in this case is ${pgNum}`,
      )
    : (checkCrimson(context, args) ?? E.right({ pgNum, pgpNum }))
}

// Differs (accepts): `osd pool create` ignores the field `crimson`, which Ceph reads although its signature lacks it. Set
// osd_pool_default_crimson instead.
const isCrimson = ({ options, release }: Context): boolean =>
  release >= SINCE.crimsonPools && options.bool('osd_pool_default_crimson')

/** A pool for crimson OSDs needs the osdmap's flag, and a constant number of PGs. */
const checkCrimson = (
  context: Context,
  { autoscale_mode: mode = '' }: NewPoolRequest,
): PlanResult<never> | undefined => {
  if (!isCrimson(context)) return undefined
  const invalid = (why: string) =>
    refuse(ERRNO.EINVAL, `${why} (--crimson specified or osd_pool_default_crimson set)`)
  if (mode !== '' && mode !== 'off')
    return invalid(
      "crimson-osd does not support changing pg_num or pgp_num, pg_autoscale_mode must be set to 'off'",
    )
  return context.services.osdmap.map.allowCrimson === true
    ? undefined
    : invalid('set-allow-crimson must be set to create a pool with the crimson flag')
}

// The PG counts that a pool is created with. A large pool starts with mon_osd_max_initial_pgs PGs and is split once they are created.
const initialPgCounts = (context: Context, pgNum: number, pgpNum: number) => {
  const max = context.options.int('mon_osd_max_initial_pgs')
  const initialPgNum = max > 0 ? Math.min(pgNum, Math.max(1, max)) : pgNum
  return {
    pgNum: initialPgNum,
    pgpNum: initialPgNum,
    pgNumPending: initialPgNum,
    pgNumTarget: pgNum,
    pgpNumTarget: pgpNum,
  }
}

const modeNumber = (name: string): number | undefined => {
  const mode = (AUTOSCALE_MODES as readonly string[]).indexOf(name)
  return mode < 0 ? undefined : mode
}

const autoscaleMode = (context: Context, requested = ''): number =>
  modeNumber(isCrimson(context) ? 'off' : requested) ??
  modeNumber(context.options.string('osd_pool_default_pg_autoscale_mode')) ??
  0

const MICRO = 1_000_000

const poolDefaults = (context: Context, bulk: boolean): Pool => {
  const { options } = context
  const micro = (name: string): number => Math.trunc(options.float(name) * MICRO)
  const flag = (name: string, bit: bigint): bigint => (options.bool(name) ? bit : 0n)
  return {
    ...EMPTY_POOL,
    createTime: utimeOfMs(context.now),
    objectHash: OBJECT_HASH_RJENKINS,
    flags:
      BigInt(options.int('osd_pool_default_flags')) |
      flag('osd_pool_default_flag_hashpspool', POOL_FLAG.HASHPSPOOL) |
      flag('osd_pool_default_flag_nodelete', POOL_FLAG.NODELETE) |
      flag('osd_pool_default_flag_nopgchange', POOL_FLAG.NOPGCHANGE) |
      flag('osd_pool_default_flag_nosizechange', POOL_FLAG.NOSIZECHANGE) |
      (bulk ? POOL_FLAG.BULK : flag('osd_pool_default_flag_bulk', POOL_FLAG.BULK)) |
      (isCrimson(context) ? POOL_FLAG.CRIMSON : 0n) |
      (isCrimson(context) && context.release < SINCE.crimsonSplits ? POOL_FLAG.NOPGCHANGE : 0n) |
      POOL_FLAG.CREATING,
    useGmtHitset: options.bool('osd_pool_use_gmt_hitset'),
    cacheTargetDirtyRatioMicro: micro('osd_pool_default_cache_target_dirty_ratio'),
    cacheTargetDirtyHighRatioMicro: micro('osd_pool_default_cache_target_dirty_high_ratio'),
    cacheTargetFullRatioMicro: micro('osd_pool_default_cache_target_full_ratio'),
    cacheMinFlushAgeSec: options.int('osd_pool_default_cache_min_flush_age'),
    cacheMinEvictAgeSec: options.int('osd_pool_default_cache_min_evict_age'),
  }
}

// The object hash of new pools: Ceph's CEPH_STR_HASH_RJENKINS.
const OBJECT_HASH_RJENKINS = 2

const poolOptions = (args: NewPoolRequest): PoolOptions => {
  const entries: [number, PoolOptionValue][] = []
  const put = (name: string, value: PoolOptionValue): void => {
    const key = poolOptionKey(name)
    if (key !== undefined) entries.push([key, value])
  }
  const { pg_num_min: min, pg_num_max: max, target_size_bytes: bytes, target_size_ratio: ratio } = args
  if (min !== undefined && min !== 0) put('pg_num_min', { type: 'int', value: BigInt(min) })
  if (max !== undefined && max !== 0) put('pg_num_max', { type: 'int', value: BigInt(max) })
  if (bytes !== undefined && bytes !== 0) put('target_size_bytes', { type: 'int', value: BigInt(bytes) })
  if (ratio !== undefined && ratio > 0)
    put('target_size_ratio', { type: 'double', value: Math.fround(ratio) })
  return new Map(entries)
}
