/**
 * Snapshots that OSDs have purged are removed from the map and recorded in the store.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::try_prune_purged_snaps.
 */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { countSnaps, type SnapIntervals, subtractSnaps, NO_SNAPS } from '#ceph/codec/type/snap-intervals.ts'
import type { Context } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { purgedRangeOf } from './snap-key.ts'

const SNAPS_MAX_DEFAULT = 100_000n

/** `pending` with the snapshots that the manager's digest reports as purged; the same object when none is new. */
export const withReportedPurges = (context: Context, pending: OsdmapPending): OsdmapPending => {
  const { map } = context.services.osdmap
  const limit = BigInt(context.options.int('mon_max_snap_prune_per_epoch')) || SNAPS_MAX_DEFAULT
  const purged = new Map<bigint, SnapIntervals>()
  let count = 0n
  for (const [pool, reported] of sortedEntries(context.services.mgrstat.digest.purgedSnaps, byBigint)) {
    const queue = map.removedSnapsQueue.get(pool)
    if (queue === undefined || !map.pools.has(pool) || count >= limit) continue
    const unrecordedRanges = takeUnrecordedRanges(context, pool, firstRangesUpTo(limit - count, reported))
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
