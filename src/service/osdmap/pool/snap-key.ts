/**
 * Purged snapshots, stored under `osd_snap` so that the map need not contain them.
 *
 * Format: purged_epoch_<epoch as 8 hex digits> = map pool → snapshots purged in that epoch;
 *        purged_snap_<pool>_<last snapshot as 16 hex digits> = u64 begin, u64 end, u32 epoch.
 * Differs (safe): if one epoch purges snapshots on both sides of a range that was purged earlier, Ceph loses the record of those before
 *          the range. This monitor records all of them.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::lookup_purged_snap, insert_purged_snap_update.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import type { SnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodePoolSnaps, encodePoolSnaps } from '#ceph/map/osd-map/field-codec.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { erase, put, type Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { Context } from '#service/contract.ts'

const SNAP_PREFIX = 'osd_snap'

const toHex = (n: number | bigint, digits: number): string => n.toString(16).padStart(digits, '0')

const EPOCH_KEY = 'purged_epoch_'
const purgedEpochKey = (epoch: number): string => `${EPOCH_KEY}${toHex(epoch, 8)}`

const purgedSnapKey = (pool: bigint, last: bigint): string => `purged_snap_${pool}_${toHex(last, 16)}`

/** Yields each epoch from `start` to `last` in which snapshots were purged, with those snapshots by pool and the record's size in bytes. */
export function* purgedEpochs(
  store: StoreView,
  start: number,
  last: number,
): Generator<{
  readonly epoch: number
  readonly snaps: ReadonlyMap<bigint, SnapIntervals>
  readonly size: number
}> {
  for (const [key, value] of store.range(SNAP_PREFIX, purgedEpochKey(start), purgedEpochKey(last + 1))) {
    const snaps = decodeFrom(decodePoolSnaps, value)
    if (E.isRight(snaps))
      yield { epoch: parseInt(key.slice(EPOCH_KEY.length), 16), snaps: snaps.right, size: value.length }
  }
}

/** The purged snapshot ids in [begin, end). */
interface PurgedRange {
  readonly begin: bigint
  readonly end: bigint
}

/** The purged range that holds `snap`. */
export const purgedRangeOf = (store: StoreView, pool: bigint, snap: bigint): PurgedRange | undefined => {
  if (snap < 0n) return undefined
  for (const [key, value] of store.range(SNAP_PREFIX, purgedSnapKey(pool, snap))) {
    if (!key.startsWith(`purged_snap_${pool}_`)) return undefined
    const range = decodeFrom((r) => ({ begin: r.u64(), end: r.u64(), epoch: r.u32() }), value)
    return E.isRight(range) && snap >= range.right.begin && snap < range.right.end ? range.right : undefined
  }
  return undefined
}

/** Records the snapshots that a proposal purges. Adjacent ranges are merged. */
export const purgedSnapOps = (
  context: Pick<Context, 'store'>,
  inc: Incremental,
  pseudoPurged: ReadonlyMap<bigint, ReadonlySet<bigint>>,
): readonly Op[] => {
  const purged = sortedEntries(inc.newPurgedSnaps, byBigint)
  const epochOp =
    purged.length === 0
      ? []
      : [
          put(
            SNAP_PREFIX,
            purgedEpochKey(inc.epoch),
            toBytes((w) => {
              encodePoolSnaps(w, inc.newPurgedSnaps)
            }),
          ),
        ]
  const pools = [...new Set([...inc.newPurgedSnaps.keys(), ...pseudoPurged.keys()])].sort(byBigint)
  const rangesOf = (pool: bigint): readonly PurgedRange[] => [
    ...(inc.newPurgedSnaps.get(pool) ?? []).map(([begin, length]) => ({ begin, end: begin + length })),
    ...[...(pseudoPurged.get(pool) ?? [])].map((begin) => ({ begin, end: begin + 1n })),
  ]
  return [...epochOp, ...pools.flatMap((pool) => rangeOps(context.store, inc.epoch, pool, rangesOf(pool)))]
}

const rangeOps = (
  store: StoreView,
  epoch: number,
  pool: bigint,
  ranges: readonly PurgedRange[],
): readonly Op[] => {
  const ops: Op[] = []
  let previous: PurgedRange | undefined
  for (const range of ranges.toSorted((a, b) => byBigint(a.begin, b.begin))) {
    // The store does not contain the previous range of this proposal yet.
    const before =
      previous !== undefined && previous.end >= range.begin
        ? previous
        : purgedRangeOf(store, pool, range.begin - 1n)
    if (before !== undefined && before.end >= range.end) continue
    const begin = before?.begin ?? range.begin
    const end = purgedRangeOf(store, pool, range.end)?.end ?? range.end
    const value = toBytes((w) => {
      w.u64(begin)
      w.u64(end)
      w.u32(epoch)
    })
    if (before !== undefined) ops.push(erase(SNAP_PREFIX, purgedSnapKey(pool, before.end - 1n)))
    ops.push(put(SNAP_PREFIX, purgedSnapKey(pool, end - 1n), value))
    previous = { begin, end }
  }
  return ops
}
