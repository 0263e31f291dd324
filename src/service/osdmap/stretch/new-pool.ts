/**
 * Settings of a new pool in a stretched cluster: copies at both sites, and the CRUSH rule that most other pools use.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_pool_size, get_replicated_stretch_crush_rule, prepare_new_pool.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { isStretchPool, type Pool } from '#ceph/map/osd-map/pool.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'

/** The CRUSH rule for a new pool; undefined when no pool is stretched. */
export const stretchRule = ({ pools }: OsdMap): number | undefined => {
  const counts = new Map<number, number>()
  for (const pool of pools.values())
    if (pool.type === POOL_TYPE.replicated && isStretchPool(pool))
      counts.set(pool.crushRule, (counts.get(pool.crushRule) ?? 0) + 1)
  // Among rules with the same number of pools, take the lowest id.
  return [...sortedEntries(counts, byNumber)].sort(([, a], [, b]) => b - a)[0]?.[0]
}

/** The size of a new pool, or the error reply if `requested` is neither mon_stretch_pool_size nor 0 (for the default). */
export const stretchSize = ({ options }: Context, requested: number): E.Either<CommandReply, number> => {
  const size = options.int('mon_stretch_pool_size')
  // As in Ceph, the message prints the requested size as a character instead of a number.
  const text = `prepare_pool_size: we are in stretch mode but size ${String.fromCharCode(requested)} does not match!`
  return requested === 0 || requested === size ? E.right(size) : E.left(failed(ERRNO.EINVAL, text))
}

/**
 * The stretch fields of a new pool, such as peering_crush_bucket_count, which make its PGs require all available sites.
 *
 * Differs (safe): A pool that is created in degraded stretch mode has the full size, like the other pools. Ceph halves the size for good,
 * so the pool's PGs become inactive when the lost site is back.
 */
export const stretchFields = ({ stretchMode }: OsdMap, { minSize }: Pick<Pool, 'minSize'>): Partial<Pool> => {
  if (!stretchMode.enabled) return {}
  const { degraded, bucketCount, bucket } = stretchMode
  return {
    peeringCrushBucketCount: degraded === 0 ? bucketCount : degraded,
    peeringCrushBucketTarget: bucketCount,
    peeringCrushBucketBarrier: bucket,
    peeringCrushMandatoryMember: CRUSH_ITEM_NONE,
    ...(degraded === 0 ? {} : { minSize: Math.trunc(minSize / 2) }),
  }
}
