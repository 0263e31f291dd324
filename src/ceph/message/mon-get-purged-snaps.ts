import { byNumber } from '#base/ordered.ts'
import type { SnapIntervals } from '../codec/type/snap-intervals.ts'
import { decodePoolSnaps, encodePoolSnaps } from '../map/osd-map/field-codec.ts'
import { messageCodec } from './codec.ts'
import { decodePaxosPrefix, encodePaxosPrefix } from './paxos-prefix.ts'
import { PRIORITY } from './raw.ts'

/**
 * Requests the snapshots that were purged in a range of epochs.
 *
 * Grammar: paxos prefix, u32 start, u32 last. Source: ceph src/messages/MMonGetPurgedSnaps.h.
 */
export interface MMonGetPurgedSnaps {
  readonly _tag: 'MMonGetPurgedSnaps'
  readonly version: bigint
  readonly start: number
  readonly last: number
}

export const MMonGetPurgedSnaps = messageCodec<MMonGetPurgedSnaps>({
  name: 'MMonGetPurgedSnaps',
  type: 76,
  version: 1,
  priority: PRIORITY.default,
  decode: (r) => ({
    _tag: 'MMonGetPurgedSnaps',
    version: decodePaxosPrefix(r),
    start: r.u32(),
    last: r.u32(),
  }),
  encode: (w, m) => {
    encodePaxosPrefix(w, m.version)
    w.u32(m.start)
    w.u32(m.last)
  },
})

/**
 * Epoch → pool → snapshots that were purged in that epoch, for all epochs up to `last`.
 *
 * Grammar: paxos prefix, u32 start, u32 last, map u32 epoch → map i64 pool → map u64 start → u64 length.
 * Source: ceph src/messages/MMonGetPurgedSnapsReply.h.
 */
export interface MMonGetPurgedSnapsReply {
  readonly _tag: 'MMonGetPurgedSnapsReply'
  readonly version: bigint
  readonly start: number
  readonly last: number
  readonly purgedSnaps: ReadonlyMap<number, ReadonlyMap<bigint, SnapIntervals>>
}

export const MMonGetPurgedSnapsReply = messageCodec<MMonGetPurgedSnapsReply>({
  name: 'MMonGetPurgedSnapsReply',
  type: 77,
  version: 1,
  decode: (r) => ({
    _tag: 'MMonGetPurgedSnapsReply',
    version: decodePaxosPrefix(r),
    start: r.u32(),
    last: r.u32(),
    purgedSnaps: r.map(r.u32, decodePoolSnaps),
  }),
  encode: (w, m) => {
    encodePaxosPrefix(w, m.version)
    w.u32(m.start)
    w.u32(m.last)
    w.map(m.purgedSnaps, byNumber, (k, epoch) => k.u32(epoch), encodePoolSnaps)
  },
})
