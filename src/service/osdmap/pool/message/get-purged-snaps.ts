/**
 * An OSD that missed maps requests the snapshots that were purged in those epochs; it does not boot until it has the reply.
 *
 * Limits: a reply ends with the epoch that makes it larger than BYTES_MAX, and the OSD then requests the rest.
 * Differs (safe): when a booting OSD requests purged snapshots, Ceph omits those of the first requested epoch, and its reply may
 * cover a future epoch, whose snapshots the OSD then never gets. Monclave does neither.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_get_purged_snaps; src/osd/OSD.cc OSD::_get_purged_snaps.
 */
import type { SnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
import type { MMonGetPurgedSnaps } from '#ceph/message/mon-get-purged-snaps.ts'
import type { Context } from '#service/contract.ts'
import type { MessageHandler } from '#service/message/message-handler.ts'
import { purgedEpochs } from '../snap-key.ts'

const BYTES_MAX = 1 << 20

const purgedSnapsInRange = (context: Context, { start, last }: MMonGetPurgedSnaps) => {
  const purgedSnaps = new Map<number, ReadonlyMap<bigint, SnapIntervals>>()
  let bytes = 0
  for (const { epoch, snaps, size } of purgedEpochs(context.store, start, last)) {
    purgedSnaps.set(epoch, snaps)
    bytes += size
    if (bytes > BYTES_MAX) return { last: epoch, purgedSnaps }
  }
  // `last` must not be below `start - 1`, or the OSD would drop the reply and wait for another.
  return { last: Math.max(start - 1, Math.min(last, context.services.osdmap.map.epoch)), purgedSnaps }
}

export const getPurgedSnaps: MessageHandler<MMonGetPurgedSnaps> = {
  query: (context, request, m) => {
    const message = {
      _tag: 'MMonGetPurgedSnapsReply',
      version: 0n,
      start: m.start,
      ...purgedSnapsInRange(context, m),
    } as const
    return { _tag: 'Replied', effects: [{ _tag: 'Reply', request, message }] }
  },
}
