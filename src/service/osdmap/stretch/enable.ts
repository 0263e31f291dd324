/**
 * The osdmap changes of `mon enable_stretch_mode`: pools must have their default sizes, and both sites similar weights.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::try_enable_stretch_mode_pools, try_enable_stretch_mode.
 */
import * as E from 'fp-ts/lib/Either.js'
import { memoize } from '#base/memo.ts'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { bucketOf, CRUSH_ITEM_NONE, type CrushMap } from '#ceph/map/crush/crush-map.ts'
import { isShadowItem, parentOf } from '#ceph/map/crush/location.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { ruleIdOfName } from '../crush/crush-rule-start.ts'
import { nextPool, withInc, withPool } from '../pending.ts'
import { checkResizable, defaultMinSize } from '../pool/pool-check.ts'
import type { OsdmapPending } from '../state.ts'
import { bucketsBelow } from './peering-bucket.ts'

/** The number of sites in a stretch cluster, not counting the tiebreaker's site. */
const SITE_COUNT = 2

const invalidReply = (text: string): CommandReply => failed(ERRNO.EINVAL, text)

/** The error reply if the pools cannot be stretched; otherwise undefined. */
export const checkStretchablePools = (
  { services, options }: Context,
  rule: string,
): CommandReply | undefined => {
  const { crush, pools, poolNames } = services.osdmap.map
  const ruleId = ruleIdOfName(crush, rule)
  // As in Ceph, the message contains -ENOENT instead of the rule's name.
  if (ruleId === undefined) return failed(ERRNO.ENOENT, `unrecognized crush rule ${-ERRNO.ENOENT}`)
  const size = options.int('osd_pool_default_size')
  for (const [id, pool] of sortedEntries(pools, byBigint)) {
    const name = poolNames.get(id) ?? ''
    if (pool.type !== POOL_TYPE.replicated)
      return invalidReply(`stretched pools must be replicated; '${name}' is erasure-coded`)
    const isDefault = pool.size === size && pool.minSize === defaultMinSize(options, size)
    if (!isDefault && pool.crushRule !== ruleId)
      return invalidReply(
        'we currently require stretch mode pools start out with the' +
          ` default size/min_size, which '${name}' does not`,
      )
  }
  return undefined
}

/** By how much the weights of the sites may differ, as a fraction of the smaller weight. */
export const weightDeltaMax = ({ release, options }: Pick<Context, 'release' | 'options'>): number =>
  release >= SINCE.stretchWeightDelta ? options.float('mon_stretch_max_bucket_weight_delta') : 0

export const areUneven = (firstWeight: number, secondWeight: number, delta: number): boolean =>
  Math.abs(firstWeight - secondWeight) > delta * Math.min(firstWeight, secondWeight)

export const formatPercent = (fraction: number): string => `${Number((fraction * 100).toPrecision(6))}%`

/** Stretches all pools over the two buckets of type `divider` with the CRUSH rule `rule`. */
export const withStretchModeEnabled = (
  context: Context,
  pending: OsdmapPending,
  rule: string,
  divider: string,
): E.Either<CommandReply, OsdmapPending> => {
  const { options } = context
  const { crush, pools } = context.services.osdmap.map
  const type = [...crush.typeNames].find(([, name]) => name === divider)?.[0]
  if (type === undefined) return E.left(failed(ERRNO.ENOENT, `${divider} is not a valid crush bucket type`))
  const sites = bucketsOfType(crush, type)
  if (sites.length !== SITE_COUNT)
    return E.left(
      invalidReply(
        `there are ${sites.length}${divider}'s in the cluster but stretch mode currently only works with 2!`,
      ),
    )
  const [firstWeight = 0, secondWeight = 0] = sites.map((id) => bucketOf(crush, id)?.weight ?? 0)
  const delta = weightDeltaMax(context)
  const requirementText =
    context.release >= SINCE.stretchWeightDelta
      ? `the difference to be no greater than ${formatPercent(delta)}`
      : 'they be the same!'
  if (areUneven(firstWeight, secondWeight, delta))
    return E.left(
      invalidReply(
        `the 2 ${divider}instances in the cluster have differing weights ${firstWeight} and ${secondWeight}` +
          ` but stretch mode currently requires ${requirementText}`,
      ),
    )
  const poolSettings = {
    crushRule: ruleIdOfName(crush, rule) ?? 0,
    peeringCrushBucketCount: SITE_COUNT,
    peeringCrushBucketTarget: SITE_COUNT,
    peeringCrushBucketBarrier: type,
    peeringCrushMandatoryMember: CRUSH_ITEM_NONE,
    size: options.int('mon_stretch_pool_size'),
    minSize: options.int('mon_stretch_pool_min_size'),
  }
  const fixedSize = checkResizable(context.services.osdmap.map, poolSettings)
  if (fixedSize !== undefined) return E.left(fixedSize)
  const newStretchMode = { enabled: true, bucketCount: SITE_COUNT, degraded: 0, recovering: 0, bucket: type }
  return E.right(
    [...pools.keys()].reduce(
      (next, id) => withPool(next, id, { ...nextPool(context, next, id), ...poolSettings }),
      withInc(pending, { changeStretchMode: true, newStretchMode }),
    ),
  )
}

const bucketsByType = memoize((_: CrushMap) => new Map<number, readonly number[]>())

/** All buckets of a type, searched from each root down, lowest root id first. Source: CrushWrapper::get_subtree_of_type. */
export const bucketsOfType = (crush: CrushMap, type: number): readonly number[] =>
  bucketsByType(crush).getOrInsertComputed(type, () =>
    crush.buckets
      .flatMap((bucket) => bucket?.id ?? [])
      .filter((id) => parentOf(crush, id) === undefined && !isShadowItem(crush, id))
      .sort((a, b) => a - b)
      .flatMap((root) => bucketsBelow(crush, root, type)),
  )
