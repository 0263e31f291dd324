/** Removed snapshots: listed in the map for OSDs at first, and in the store once they are purged. */
import { withEntry } from '#base/ordered.ts'
import { hasSnap, NO_SNAPS, unionSnaps } from '#ceph/codec/type/snap-intervals.ts'
import type { Context } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { purgedRangeOf } from './snap-key.ts'

/** Whether a snapshot is queued for removal or already purged. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_is_removed_snap. */
export const isRemovedSnap = (context: Context, pool: bigint, snap: bigint): boolean =>
  hasSnap(context.services.osdmap.map.removedSnapsQueue.get(pool) ?? NO_SNAPS, snap) ||
  purgedRangeOf(context.store, pool, snap) !== undefined

/** `pending` with `snaps` added to the snapshots that OSDs must trim. */
export const withRemovedSnaps = (
  pending: OsdmapPending,
  pool: bigint,
  snaps: readonly bigint[],
): OsdmapPending => {
  const { newRemovedSnaps } = pending.inc
  const removed = unionSnaps(
    newRemovedSnaps.get(pool) ?? NO_SNAPS,
    snaps.map((snap) => [snap, 1n] as const),
  )
  return withInc(pending, { newRemovedSnaps: withEntry(newRemovedSnaps, pool, removed) })
}
