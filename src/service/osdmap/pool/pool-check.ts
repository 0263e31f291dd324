/** Checks for both creating and changing a pool. */
import type { OptionsView } from '#ceph/config/view.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { poolTypeOfRule } from '#ceph/map/crush/crush-map.ts'
import { devicesOfRule } from '#ceph/map/crush/location.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { countInOsds, type OsdMap, POOL_SUMMARIES } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { isInTrash, trashNote } from './trash.ts'

// The PG limit assumes at least this many OSDs, even if the cluster has fewer so far.
const OSDS_MIN = 3

const replicasOf = ({ pgNumTarget, size }: Pool): number => pgNumTarget * size
const replicasByRule = POOL_SUMMARIES.sums((pool) => [pool.crushRule, replicasOf(pool)])

/** The PG replicas of the pools with a rule, or of all pools, without the pools `except`. */
const countReplicas = ({ pools }: OsdMap, except: ReadonlySet<bigint | undefined>, rule?: number): number => {
  const counts = (crushRule: number): boolean => rule === undefined || crushRule === rule
  let sum = 0
  for (const [crushRule, replicas] of replicasByRule(pools)) if (counts(crushRule)) sum += replicas
  for (const id of except) {
    const pool = id === undefined ? undefined : pools.get(id)
    if (pool !== undefined && counts(pool.crushRule)) sum -= replicasOf(pool)
  }
  return sum
}

interface PoolShape {
  /** Undefined for a pool that does not exist yet. */
  readonly id: bigint | undefined
  readonly pgNum: number
  readonly size: number
  readonly crushRule: number
}

/**
 * Refuses a pg_num and size that would put more than mon_max_pg_per_osd PGs on each OSD. Since release 17, only the OSDs and pools
 * of the same rule count. The pools in the trash count too, since the OSDs have their PGs.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_pg_num.
 */
export const checkPgNum = (context: Context, pool: PoolShape): CommandReply | undefined => {
  const { map } = context.services.osdmap
  const check = context.release < SINCE.pgLimitByRule ? checkPgNumOverall : checkPgNumByRule
  const refusal = check(context, [], pool)
  if (refusal === undefined) return undefined
  const trashed = [...map.pools.keys()].filter((id) => isInTrash(map, id))
  if (check(context, trashed, pool) !== undefined) return refusal
  return { ...refusal, text: refusal.text + trashNote(map, trashed) }
}

const checkPgNumByRule = (
  { services, options }: Context,
  ignored: readonly bigint[],
  { id, pgNum, size, crushRule }: PoolShape,
): CommandReply | undefined => {
  const { map } = services.osdmap
  const perOsdMax = options.int('mon_max_pg_per_osd')
  const osdCount = Math.max(devicesOfRule(map.crush, crushRule).size, OSDS_MIN)
  const otherPgReplicas = countReplicas(map, new Set([id, ...ignored]), crushRule)
  const totalPgReplicas = otherPgReplicas + pgNum * size
  const perOsd = Math.floor(totalPgReplicas / osdCount)
  if (perOsd <= perOsdMax) return undefined
  return failed(
    ERRNO.ERANGE,
    `${id === undefined ? '' : `pool id ${id}`} pg_num ${pgNum} size ${size} for this pool would result in ${perOsd}` +
      ` cumulative PGs per OSD (${totalPgReplicas} total PG replicas on ${osdCount} 'in' root OSDs by crush rule)` +
      ` which exceeds the mon_max_pg_per_osd value of ${perOsdMax}`,
  )
}

const checkPgNumOverall = (
  context: Context,
  ignored: readonly bigint[],
  { id: pool, pgNum, size }: PoolShape,
): CommandReply | undefined => {
  const { map } = context.services.osdmap
  const perOsdMax = context.options.int('mon_max_pg_per_osd')
  const osdCount = Math.max(countInOsds(map), OSDS_MIN)
  const max = perOsdMax * osdCount
  const otherPgReplicas = countReplicas(map, new Set([pool, ...ignored]))
  const totalPgReplicas = otherPgReplicas + pgNum * size
  if (totalPgReplicas <= max) return undefined
  return failed(
    ERRNO.ERANGE,
    `${pool === undefined ? '' : `pool id ${pool}`} pg_num ${pgNum} size ${size} would mean ${totalPgReplicas}` +
      ` total pgs, which exceeds max ${max} (mon_max_pg_per_osd ${perOsdMax} * num_in_osds ${osdCount})`,
  )
}

/**
 * Refuses a CRUSH rule that is missing, is for another pool type, or whose size range excludes `size`.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::check_crush_rule.
 */
export const checkRuleFits = (
  { services, release }: Context,
  ruleId: number,
  type: number,
  size: number,
): CommandReply | undefined => {
  const rule = services.osdmap.map.crush.rules[ruleId]
  if (rule === undefined || poolTypeOfRule(rule) !== type)
    return failed(
      ERRNO.EINVAL,
      release >= SINCE.ruleTypeText
        ? `crush rule ${ruleId} type does not match pool`
        : printErrno(ERRNO.EINVAL),
    )
  // Differs (refuses): a pool's size must be in its CRUSH rule's range, which Linux's clients obey. From release 17 on, Ceph ignores
  // the range, and any change of the CRUSH map makes it 1 to 100.
  if (size < rule.minSize) return failed(ERRNO.EINVAL, 'pool size is smaller than the crush rule min size')
  if (size > rule.maxSize) return failed(ERRNO.EINVAL, 'pool size is bigger than the crush rule max size')
  return undefined
}

/** Differs (refuses): Stretch mode is neither enabled nor disabled while that would resize a pool with `nosizechange`. */
export const checkResizable = (
  { pools, poolNames }: OsdMap,
  { size, minSize }: Pick<Pool, 'size' | 'minSize'>,
): CommandReply | undefined => {
  const [id] =
    [...pools].find(
      ([, pool]) =>
        (pool.flags & POOL_FLAG.NOSIZECHANGE) !== 0n && (pool.size !== size || pool.minSize !== minSize),
    ) ?? []
  return id === undefined
    ? undefined
    : failed(
        ERRNO.EPERM,
        `pool size change is disabled; you must unset nosizechange flag for the pool '${poolNames.get(id)}' first`,
      )
}

/**
 * The default min_size: osd_pool_default_min_size, or else half of `size`, rounded up. Source: ceph src/common/config.h
 * get_osd_pool_default_min_size.
 */
export const defaultMinSize = (options: OptionsView, size: number): number => {
  const configured = options.int('osd_pool_default_min_size')
  return configured === 0 ? size - Math.trunc(size / 2) : Math.min(configured, size)
}

/**
 * The rule for new replicated pools: osd_pool_default_crush_rule, or the first replicated rule if that is negative. Undefined if
 * there is no such rule: another one could put the data on other devices, or all copies into one failure domain.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::get_osd_pool_default_crush_replicated_ruleset.
 */
export const defaultReplicatedRule = (context: Context): number | undefined => {
  const { rules } = context.services.osdmap.map.crush
  const configured = context.options.int('osd_pool_default_crush_rule')
  if (configured >= 0) return rules[configured] === undefined ? undefined : configured
  const firstRuleId = rules.findIndex((rule) => rule?.type === RULE_TYPE_REPLICATED)
  return firstRuleId < 0 ? undefined : firstRuleId
}

const RULE_TYPE_REPLICATED = 1
