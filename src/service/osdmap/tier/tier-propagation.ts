/**
 * Copies snapshots and applications of a pool to its tiers.
 *
 * Differs (timing): a tier gets its base pool's applications and snapshots when that pool changes; in Ceph also after some
 * commands that are refused or change nothing.
 * Source: ceph src/osd/OSDMap.cc OSDMap::Incremental::propagate_base_properties_to_tiers.
 */
import { expectDefined } from '#base/assert.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'

const SNAP_FLAGS = POOL_FLAG.SELFMANAGED_SNAPS | POOL_FLAG.POOL_SNAPS

/** `inc` with the changes of every base pool copied to its tiers. */
export const withTiersUpdated = (map: OsdMap, inc: Incremental): Incremental => {
  const newPools = new Map(inc.newPools)
  const newRemovedSnaps = new Map(inc.newRemovedSnaps)
  for (const [id, base] of inc.newPools)
    for (const tierId of base.tiers) {
      const tier = expectDefined(
        newPools.get(tierId) ?? map.pools.get(tierId),
        `tier ${tierId} of pool ${id}`,
      )
      newPools.set(tierId, withBaseProperties(tier, base))
      const removed = newRemovedSnaps.get(id)
      if (removed !== undefined) newRemovedSnaps.set(tierId, removed)
    }
  return { ...inc, newPools, newRemovedSnaps }
}

const withBaseProperties = (tier: Pool, base: Pool): Pool => ({
  ...tier,
  snapSeq: base.snapSeq,
  snapEpoch: base.snapEpoch,
  snaps: base.snaps,
  removedSnaps: base.removedSnaps,
  flags: tier.flags | (base.flags & SNAP_FLAGS),
  applicationMetadata: base.applicationMetadata,
})
