/**
 * The history of a PG: epochs of its changes, and its last scrubs (pg_history_t).
 *
 * Grammar: versioned 10/4 { u32 epoch_created, u32 last_epoch_started, u32 last_epoch_clean, u32 last_epoch_split,
 *          u32 same_interval_since, u32 same_up_since, u32 same_primary_since, eversion, utime last scrub,
 *          eversion, utime last deep scrub, utime last clean scrub, u32 last_epoch_marked_full,
 *          u32 last_interval_started, u32 last_interval_clean, u32 epoch_pool_created, u64 prior_readable_until_ub };
 *          version 11, of release 21, adds six times of 8 bytes
 * Source: ceph src/osd/osd_types.cc pg_history_t::encode. Versions before 10 (Octopus) are refused.
 */
import type { Reader } from '#ceph/codec/reader.ts'
import { decodeEversion, encodeEversion, type Eversion, EVERSION_ZERO } from '#ceph/codec/type/eversion.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Writer } from '#ceph/codec/writer.ts'
import { SINCE } from '#ceph/map/release-rule.ts'

/** All fields of type `number` are epochs. */
export interface PgHistory {
  readonly epochCreated: number
  readonly lastEpochStarted: number
  readonly lastEpochClean: number
  readonly lastEpochSplit: number
  readonly sameIntervalSince: number
  readonly sameUpSince: number
  readonly samePrimarySince: number
  readonly lastScrub: Eversion
  readonly lastScrubStamp: Utime
  readonly lastDeepScrub: Eversion
  readonly lastDeepScrubStamp: Utime
  readonly lastCleanScrubStamp: Utime
  readonly lastEpochMarkedFull: number
  readonly lastIntervalStarted: number
  readonly lastIntervalClean: number
  readonly epochPoolCreated: number
  /** An upper bound on how long the prior interval stays readable, in nanoseconds. */
  readonly priorReadableUntilUb: bigint
  /** Since release 21: when the PG was last degraded, clean and rebuilt. Only OSDs set them. */
  readonly rebuildTimes?: readonly Utime[]
}

/** History of a PG that is created at `epoch`; pass 0 and the zero time for a PG whose history is unknown. */
export const newPgHistory = (epoch: number, stamp: Utime): PgHistory => ({
  epochCreated: epoch,
  lastEpochStarted: 0,
  lastEpochClean: 0,
  lastEpochSplit: 0,
  sameIntervalSince: epoch,
  sameUpSince: epoch,
  samePrimarySince: epoch,
  lastScrub: EVERSION_ZERO,
  lastScrubStamp: stamp,
  lastDeepScrub: EVERSION_ZERO,
  lastDeepScrubStamp: stamp,
  lastCleanScrubStamp: stamp,
  lastEpochMarkedFull: 0,
  lastIntervalStarted: 0,
  lastIntervalClean: 0,
  epochPoolCreated: epoch,
  priorReadableUntilUb: 0n,
})

const VERSION = 10
const VERSION_REBUILD_TIMES = 11
const NO_REBUILD_TIMES: readonly Utime[] = Array.from({ length: 6 }, () => UTIME_ZERO)

/** `history` in the format of `release`. */
export const historyInRelease = (history: PgHistory, release: number): PgHistory =>
  release < SINCE.rebuildTimes ? history : { rebuildTimes: NO_REBUILD_TIMES, ...history }

export const decodePgHistory = (r: Reader): PgHistory =>
  r.versioned(VERSION_REBUILD_TIMES, (structV) => {
    if (!r.failed && structV < VERSION) r.bad(`unsupported pg_history_t version ${structV}`)
    return {
      epochCreated: r.u32(),
      lastEpochStarted: r.u32(),
      lastEpochClean: r.u32(),
      lastEpochSplit: r.u32(),
      sameIntervalSince: r.u32(),
      sameUpSince: r.u32(),
      samePrimarySince: r.u32(),
      lastScrub: decodeEversion(r),
      lastScrubStamp: decodeUtime(r),
      lastDeepScrub: decodeEversion(r),
      lastDeepScrubStamp: decodeUtime(r),
      lastCleanScrubStamp: decodeUtime(r),
      lastEpochMarkedFull: r.u32(),
      lastIntervalStarted: r.u32(),
      lastIntervalClean: r.u32(),
      epochPoolCreated: r.u32(),
      priorReadableUntilUb: r.u64(),
      ...(structV >= VERSION_REBUILD_TIMES && { rebuildTimes: NO_REBUILD_TIMES.map(() => decodeUtime(r)) }),
    }
  })

export const encodePgHistory = (w: Writer, history: PgHistory): void =>
  w.versioned(history.rebuildTimes === undefined ? VERSION : VERSION_REBUILD_TIMES, 4, () => {
    w.u32(history.epochCreated)
    w.u32(history.lastEpochStarted)
    w.u32(history.lastEpochClean)
    w.u32(history.lastEpochSplit)
    w.u32(history.sameIntervalSince)
    w.u32(history.sameUpSince)
    w.u32(history.samePrimarySince)
    encodeEversion(w, history.lastScrub)
    encodeUtime(w, history.lastScrubStamp)
    encodeEversion(w, history.lastDeepScrub)
    encodeUtime(w, history.lastDeepScrubStamp)
    encodeUtime(w, history.lastCleanScrubStamp)
    w.u32(history.lastEpochMarkedFull)
    w.u32(history.lastIntervalStarted)
    w.u32(history.lastIntervalClean)
    w.u32(history.epochPoolCreated)
    w.u64(history.priorReadableUntilUb)
    for (const time of history.rebuildTimes ?? []) encodeUtime(w, time)
  })
