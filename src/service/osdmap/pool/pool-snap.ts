/**
 * Snapshots of a pool. A pool has either named pool snapshots or unmanaged (self-managed) snapshots; never both.
 * Source: ceph src/osd/osd_types.cc pg_pool_t::add_snap, add_unmanaged_snap, remove_snap, remove_unmanaged_snap.
 */
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { summariesOfMaps } from '#base/summary.ts'
import type { Utime } from '#ceph/codec/type/utime.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { PoolSnap } from '#ceph/map/osd-map/pool-snap.ts'
import { SINCE } from '#ceph/map/release-rule.ts'

export const hasPoolSnaps = (pool: Pool): boolean => (pool.flags & POOL_FLAG.POOL_SNAPS) !== 0n
export const hasUnmanagedSnaps = (pool: Pool): boolean => (pool.flags & POOL_FLAG.SELFMANAGED_SNAPS) !== 0n

const SNAP_SUMMARIES = summariesOfMaps<bigint, PoolSnap>()
const snapIds = SNAP_SUMMARIES.index(({ name }) => name)

export const snapIdOfName = (pool: Pool, name: string): bigint | undefined => snapIds(pool.snaps).get(name)

/** `pool` with a named snapshot; `epoch` is the epoch of the change. */
export const addPoolSnap = (pool: Pool, name: string, stamp: Utime, epoch: number): Pool => {
  const snapId = pool.snapSeq + 1n
  return {
    ...pool,
    flags: pool.flags | POOL_FLAG.POOL_SNAPS,
    snapSeq: snapId,
    snapEpoch: epoch,
    snaps: SNAP_SUMMARIES.carry(pool.snaps, withEntry(pool.snaps, snapId, { snapId, name, stamp }), [snapId]),
  }
}

/** `pool` without a named snapshot. */
export const removePoolSnap = (pool: Pool, snapId: bigint, epoch: number, release: number): Pool => ({
  ...afterSnapRemoval(pool, epoch, release),
  snaps: SNAP_SUMMARIES.carry(pool.snaps, withoutEntry(pool.snaps, snapId), [snapId]),
})

/** `pool` with a new unmanaged snapshot, whose id is the new snapSeq. The first id is 2. */
export const addUnmanagedSnap = (pool: Pool, epoch: number): Pool => ({
  ...pool,
  flags: pool.flags | POOL_FLAG.SELFMANAGED_SNAPS,
  snapSeq: (pool.snapSeq === 0n ? 1n : pool.snapSeq) + 1n,
  snapEpoch: epoch,
})

/** `pool` after the removal of a snapshot. If snapSeq grows, the new value is not the id of a snapshot. */
export const afterSnapRemoval = (pool: Pool, epoch: number, release: number): Pool => ({
  ...pool,
  snapSeq: pool.snapSeq + (release >= SINCE.snapRemovalKeepsSeq ? 0n : 1n),
  snapEpoch: epoch,
})
