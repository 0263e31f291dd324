/**
 * Checks whether a pool is stored on BlueStore. In an erasure-coded pool with overwrites, scrubbing finds damage only if the OSDs keep
 * checksums, as bluestore does.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::is_pool_currently_all_bluestore.
 */
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { Context } from '#service/contract.ts'
import { metadataOfOsd } from '../osd/metadata.ts'

// The number of PGs that are checked. Other OSDs could join the pool later in any case, so checking a few PGs is as good as checking all.
const CHECKED_PGS_MAX = 8

/** A text such as `osd.0 uses memstore` for the pool's first OSD that does not use bluestore; undefined when none is known. */
export const findNonBluestoreOsd = (context: Context, poolId: bigint, pool: Pool): string | undefined => {
  const { map } = context.services.osdmap
  for (let seed = 0; seed < Math.min(CHECKED_PGS_MAX, pool.pgNum); seed++)
    for (const osd of placementOf(map, pgKey({ pool: poolId, seed })).up) {
      const store = metadataOfOsd(context, osd)?.get('osd_objectstore')
      if (store !== undefined && store !== 'bluestore') return `osd.${osd} uses ${store}`
    }
  return undefined
}
