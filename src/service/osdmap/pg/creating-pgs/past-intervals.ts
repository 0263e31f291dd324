/**
 * PastIntervals in compact form: the OSDs that may hold a PG's writes from before its current interval.
 *
 * Grammar: versioned 1/1 { u8 2, versioned 1/1 { u32 first, u32 last, set of shard, list of
 *          versioned 1/1 { u32 first, u32 last, set of shard } } }.
 *          The decoder also accepts a type byte of 0, followed by nothing, as no past intervals. The encoder always writes 2.
 *          shard = versioned 1/1 { i32 osd, i8 shard }
 * Source: ceph src/osd/osd_types.cc PastIntervals::encode, pi_compact_rep, pg_shard_t::encode.
 */
import type { Reader } from '#ceph/codec/reader.ts'
import type { Writer } from '#ceph/codec/writer.ts'

export interface PgShard {
  readonly osd: number
  /** -1 in a replicated pool. */
  readonly shard: number
}

/** A set of PG shards, sorted by OSD and then by shard. */
type PgShards = readonly PgShard[]

/** An interval from epoch `first` to epoch `last`, both inclusive, and its acting set. */
interface PastInterval {
  readonly first: number
  readonly last: number
  readonly acting: PgShards
}

export interface PastIntervals {
  readonly first: number
  readonly last: number
  readonly allParticipants: PgShards
  readonly intervals: readonly PastInterval[]
}

export const NO_PAST_INTERVALS: PastIntervals = { first: 0, last: 0, allParticipants: [], intervals: [] }

const TYPE_NONE = 0
const TYPE_COMPACT = 2

const decodeShard = (r: Reader): PgShard => r.versioned(1, () => ({ osd: r.i32(), shard: r.i8() }))
const encodeShard = (w: Writer, shard: PgShard): void =>
  w.versioned(1, 1, () => {
    w.i32(shard.osd)
    w.i8(shard.shard)
  })

const decodeInterval = (r: Reader): PastInterval =>
  r.versioned(1, () => ({ first: r.u32(), last: r.u32(), acting: r.array(decodeShard) }))
const encodeInterval = (w: Writer, interval: PastInterval): void =>
  w.versioned(1, 1, () => {
    w.u32(interval.first)
    w.u32(interval.last)
    w.array(interval.acting, encodeShard)
  })

export const decodePastIntervals = (r: Reader): PastIntervals =>
  r.versioned(1, () => {
    const type = r.u8()
    if (type === TYPE_NONE) return NO_PAST_INTERVALS
    if (type !== TYPE_COMPACT) r.bad(`unknown PastIntervals type ${type}`)
    return r.versioned(1, () => ({
      first: r.u32(),
      last: r.u32(),
      allParticipants: r.array(decodeShard),
      intervals: r.array(decodeInterval),
    }))
  })

export const encodePastIntervals = (w: Writer, past: PastIntervals): void =>
  w.versioned(1, 1, () => {
    w.u8(TYPE_COMPACT)
    w.versioned(1, 1, () => {
      w.u32(past.first)
      w.u32(past.last)
      w.array(past.allParticipants, encodeShard)
      w.array(past.intervals, encodeInterval)
    })
  })

const byShard = (a: PgShard, b: PgShard): number => a.osd - b.osd || a.shard - b.shard

const sortUniqueShards = (shards: PgShards): PgShards =>
  [...shards].sort(byShard).filter((s, i, all) => i === 0 || byShard(s, all[i - 1] ?? s) !== 0)

const includesShard = (shards: PgShards, shard: PgShard): boolean =>
  shards.some((s) => byShard(s, shard) === 0)

/**
 * Adds an interval to `past`. An interval in which nothing can have been written only adds participants. An earlier interval
 * is dropped when its acting set is a superset of the new one.
 */
export const addPastInterval = (
  past: PastIntervals,
  interval: PastInterval,
  maybeWentRw: boolean,
): PastIntervals => {
  const acting = sortUniqueShards(interval.acting)
  const next = {
    first: past.first === 0 ? interval.first : past.first,
    last: interval.last,
    allParticipants: sortUniqueShards([...past.allParticipants, ...acting]),
  }
  if (!maybeWentRw) return { ...past, ...next }
  const keptIntervals = past.intervals.filter(
    (earlier) => !acting.every((s) => includesShard(earlier.acting, s)),
  )
  return { ...next, intervals: [...keptIntervals, { ...interval, acting }] }
}
