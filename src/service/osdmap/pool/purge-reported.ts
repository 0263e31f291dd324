/**
 * Snapshots that OSDs have purged are removed from the map and recorded in the store.
 *
 * Differs (safe): The removed snapshots of a pool that was deleted count as purged. Ceph keeps them in every later osdmap.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::try_prune_purged_snaps.
 */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { countSnaps, type SnapIntervals, subtractSnaps, NO_SNAPS } from '#ceph/codec/type/snap-intervals.ts'
import type { Context } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { purgedRangeOf } from './snap-key.ts'

const SNAPS_MAX_DEFAULT = 100_000n

/** `pending` with the snapshots that the manager's digest reports as purged, or whose pool is gone; the same object when none is new. */
export const withReportedPurges = (context: Context, pending: OsdmapPending): OsdmapPending => {
  const { map } = context.services.osdmap
  const limit = BigInt(context.options.int('mon_max_snap_prune_per_epoch')) || SNAPS_MAX_DEFAULT
  const purged = new Map<bigint, SnapIntervals>()
  let count = 0n
  for (const [pool, queue] of sortedEntries(map.removedSnapsQueue, byBigint)) {
    const isGone = !map.pools.has(pool)
    const reported = isGone ? queue : context.services.mgrstat.digest.purgedSnaps.get(pool)
    if (reported === undefined || count >= limit) continue
    const ranges = firstRangesUpTo(limit - count, reported)
    const unrecordedRanges = isGone ? ranges : takeUnrecordedRanges(context, pool, ranges)
    const newlyPurged = subtractSnaps(queue, subtractSnaps(queue, unrecordedRanges))
    if (newlyPurged.length === 0) continue
    purged.set(pool, newlyPurged)
    count += countSnaps(newlyPurged)
  }
  return purged.size === 0 ? pending : withInc(pending, { newPurgedSnaps: purged })
}

// Returns the leading ranges that together contain at least `limit` snapshots. No range is split.
const firstRangesUpTo = (limit: bigint, ranges: SnapIntervals): SnapIntervals => {
  let count = 0n
  const end = ranges.findIndex(([, length]) => (count += length) >= limit)
  return end < 0 ? ranges : ranges.slice(0, end + 1)
}

// The reported ranges before the first range that the store already records as purged; from there on the report is stale.
const takeUnrecordedRanges = (context: Context, pool: bigint, reported: SnapIntervals): SnapIntervals => {
  const firstRecorded = reported.findIndex(
    ([start]) => purgedRangeOf(context.store, pool, start) !== undefined,
  )
  return firstRecorded < 0 ? reported : firstRecorded === 0 ? NO_SNAPS : reported.slice(0, firstRecorded)
}
