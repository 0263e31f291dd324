/**
 * Corrects the pools in degraded stretch mode, so that their PGs can peer now and when the lost site is back. A pool needs that after a
 * change of its CRUSH rule, or if Ceph's monitor has led when the site was lost or the pool was created.
 */
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { isStretchPool, type Pool, withOpsResent } from '#ceph/map/osd-map/pool.ts'
import type { Context, ServicePendings } from '#service/contract.ts'
import { nextPool, withPool } from '../pending.ts'
import { mandatoryMember, siteOfBucket } from './peering-bucket.ts'
import type { Transition } from './transition.ts'

/** Returns `pool` itself if it needs no correction. */
const corrected = ({ services, options }: Context, pool: Pool): Pool => {
  const { crush, stretchMode } = services.osdmap.map
  if (!isStretchPool(pool) || pool.peeringCrushBucketBarrier !== stretchMode.bucket) return pool
  const { peeringCrushMandatoryMember: member, peeringCrushBucketTarget: target, size } = pool
  if (member === CRUSH_ITEM_NONE)
    // Ceph gives a new pool the copies and the target of one site.
    return target >= stretchMode.bucketCount
      ? pool
      : {
          ...pool,
          size: Math.max(size, options.int('mon_stretch_pool_size')),
          peeringCrushBucketTarget: stretchMode.bucketCount,
        }
  const needed =
    siteOfBucket(crush, member) === undefined ? CRUSH_ITEM_NONE : mandatoryMember(crush, pool, member)
  return needed === member ? pool : { ...pool, peeringCrushMandatoryMember: needed }
}

export const correctDegradedPools = (context: Context, { osdmap }: ServicePendings): Transition => {
  let next = osdmap
  for (const id of context.services.osdmap.map.pools.keys()) {
    const before = nextPool(context, next, id)
    const pool = corrected(context, before)
    if (pool !== before) next = withPool(next, id, withOpsResent(pool, next.inc.epoch))
  }
  return next === osdmap ? undefined : { osdmap: next }
}
