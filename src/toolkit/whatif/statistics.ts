/**
 * Decodes the PG states, PG sizes and OSD usage that a prediction needs from the manager's PGMap, the output of `ceph pg getmap`. That
 * output is a third of the size of `pg dump` in JSON, which matters because it passes through a monitor.
 *
 * Source: ceph src/mon/PGMap.cc PGMap::encode; src/osd/osd_types.cc pg_stat_t::encode; read from 16.2.15, 18.2.7 and 20.2.4.
 */
import type { Reader } from '#ceph/codec/reader.ts'
import { decodePgId } from '#ceph/codec/type/pg.ts'
import { decodeUtime, type Utime } from '#ceph/codec/type/utime.ts'
import { decodeOsdStat } from '#ceph/map/pg-map-digest/osd-stat.ts'
import { pgStateBit } from '#ceph/map/pg-map-digest/pg-state.ts'
import { decodeStoreStatfs, usedRaw } from '#ceph/map/pg-map-digest/store-statfs.ts'

/** The last report of a PG. Its size is that of one copy of a replicated PG, or of all data shards of an erasure-coded one. */
export interface PgStat {
  readonly objects: number
  /** The size in bytes, including omap data. */
  readonly bytes: number
  /** False if the PG has not been reported to this manager, or if its report is outdated. */
  readonly isKnown: boolean
  /** Whether the PG is in a recovery state: OSDs in its acting set are missing objects. */
  readonly isRecovering: boolean
  /** The lower 32 state bits; 0 if the state is unknown. */
  readonly state: number
  /** The osdmap epoch of the report; 0 if the input does not say. */
  readonly epoch: number
  /** The acting set to which the state refers; empty if the input does not say. */
  readonly acting: readonly number[]
  /** The OSDs that lack no object; undefined if that holds for the whole acting set. */
  readonly complete: readonly number[] | undefined
  /** Whether the log reaches back to the PG's creation, so that a new OSD gets the data by recovery instead of backfill. */
  readonly hasWholeLog: boolean
}

export const NO_PG_STAT: PgStat = {
  objects: 0,
  bytes: 0,
  isKnown: false,
  isRecovering: false,
  state: 0,
  epoch: 0,
  acting: [],
  complete: undefined,
  hasWholeLog: false,
}

const maskOf = (...names: readonly string[]): number =>
  names.reduce((mask, name) => mask | pgStateBit(name), 0)

/** Masks of the PG states that a prediction distinguishes. */
export const PG_STATES = {
  active: maskOf('active'),
  clean: maskOf('clean'),
  stale: maskOf('stale'),
  degraded: maskOf('degraded'),
  undersized: maskOf('undersized'),
  down: maskOf('down', 'incomplete'),
  damaged: maskOf('inconsistent', 'backfill_unfound'),
  unfound: maskOf('recovery_unfound'),
  recovering: maskOf('recovering', 'recovery_wait', 'recovery_toofull', 'recovery_unfound'),
} as const

/** Whether OSDs of the acting set may lack objects in this state. */
export const mayLackObjects = (state: number): boolean =>
  (state & (PG_STATES.degraded | PG_STATES.recovering)) !== 0

/** The capacity and the used space of an OSD. Units: bytes. */
export interface OsdUsage {
  readonly total: number
  readonly used: number
  /** True if the input has only sums for pools and for the cluster. */
  readonly isEstimated?: boolean
}

export interface Statistics {
  /** Pool → seed → size. */
  readonly pgs: ReadonlyMap<bigint, ReadonlyMap<number, PgStat>>
  /** The usage by OSD id. OSDs that report no size, such as those that are out, are omitted. */
  readonly osds: ReadonlyMap<number, OsdUsage>
  /** OSD → the epoch in which it started, where reported. Statistics have no fsid, so this identifies their cluster. */
  readonly upFrom: ReadonlyMap<number, number>
  /** When the manager has last updated them; zero if unknown. */
  readonly stamp: Utime
  /** Pool → OSD → the bytes that the OSD has allocated for the pool. */
  readonly allocated: ReadonlyMap<bigint, ReadonlyMap<number, number>>
}

const PG_MAP_V = 8
/** The compat version of pg_stat_t. Later versions have only appended fields. */
const PG_STAT_COMPAT = 22
/** The size of `version` and `reported_seq`. */
const BYTES_BEFORE_EPOCH = 12 + 8
/** The size of the fields from `ondisk_log_start` to `last_scrub_stamp`. */
const BYTES_BEFORE_SUM = 12 + 4 + 4 + 17 + 4 + 12 + 8
/** The size of `log_size` and `ondisk_log_size`. */
const BYTES_BEFORE_UP = 8 + 8
/** The size of the fields between `acting` and `blocked_by`, and between that and `purged_snaps`; see toolkit/simulation/pg-stats.ts. */
const BYTES_BEFORE_BLOCKERS = 5 * 8 + 4 + 12 + 8 + 1 + 2 * 8 + 1 + 2 * 4 + 2
const BYTES_BEFORE_SNAPS = 2 * 8 + 1 + 2 * 8 + 1 + 2 * 4
/** The first version of pg_stat_t with `avail_no_missing`. */
const PG_STAT_V_COMPLETE = 26
/** The size of `last_osdmap_epoch` and `last_pg_scan`. */
const BYTES_BEFORE_STAMP = 4 + 4

const COLLECTION_V = 2
const SUM_V = 20
/** The size of the fields between `num_objects` and `num_omap_bytes`; see ceph/map/pg-map-digest/object-stat-sum.ts. */
const BYTES_BEFORE_OMAP = 31 * 8 + 4 * 4

/** Decodes an i64 counter as a number. Negative values, caused by accounting errors, are clamped to 0. */
const decodeCounter = (r: Reader): number => Math.max(0, r.u32() + r.i32() * 2 ** 32)

/** Decodes `avail_no_missing`, from the end of `acting` on. */
const decodeCompleteOsds = (r: Reader): readonly number[] => {
  r.skip(BYTES_BEFORE_BLOCKERS)
  r.skip(4 * r.count() + BYTES_BEFORE_SNAPS)
  r.skip(16 * r.count() + 1)
  return r.array(() => r.versioned(1, r.i32))
}

// Decodes only the needed fields of a pg_stat_t: decoding all forty counters would take longer than mapping the PG with CRUSH.
const decodePgStat = (r: Reader): PgStat =>
  r.versioned(PG_STAT_COMPAT, (structV) => {
    r.skip(BYTES_BEFORE_EPOCH)
    const epoch = r.u32()
    const state = r.u32()
    const hasWholeLog = decodeCounter(r) === 0
    r.skip(4 + BYTES_BEFORE_SUM)
    const { objects, bytes } = r.versioned(COLLECTION_V, () =>
      r.versioned(SUM_V, () => {
        const data = decodeCounter(r)
        const count = decodeCounter(r)
        r.skip(BYTES_BEFORE_OMAP)
        return { objects: count, bytes: data + decodeCounter(r) }
      }),
    )
    r.skip(BYTES_BEFORE_UP)
    r.skip(4 * r.count())
    const acting = r.array(r.i32)
    const complete = !mayLackObjects(state)
      ? undefined
      : structV < PG_STAT_V_COMPLETE
        ? []
        : decodeCompleteOsds(r)
    return {
      objects,
      bytes,
      isKnown: state !== 0,
      isRecovering: (state & PG_STATES.recovering) !== 0,
      state,
      epoch,
      acting,
      complete,
      hasWholeLog,
    }
  })

export const decodeStatistics = (r: Reader): Statistics =>
  r.versioned(PG_MAP_V, () => {
    r.u64()
    const pgs = new Map<bigint, Map<number, PgStat>>()
    for (let left = r.count(); left > 0 && !r.failed; left--) {
      const { pool, seed } = decodePgId(r)
      pgs.getOrInsertComputed(pool, () => new Map()).set(seed, decodePgStat(r))
    }
    const osds = new Map<number, OsdUsage>()
    const upFrom = new Map<number, number>()
    for (let left = r.count(); left > 0 && !r.failed; left--) {
      const osd = r.i32()
      const { statfs, upFrom: epoch } = decodeOsdStat(r)
      if (epoch > 0) upFrom.set(osd, epoch)
      if (statfs.total > 0n) osds.set(osd, { total: Number(statfs.total), used: Number(usedRaw(statfs)) })
    }
    r.skip(BYTES_BEFORE_STAMP)
    const stamp = decodeUtime(r)
    const allocated = new Map<bigint, Map<number, number>>()
    for (let left = r.count(); left > 0 && !r.failed; left--) {
      const [pool, osd, statfs] = [r.i64(), r.i32(), decodeStoreStatfs(r)]
      allocated
        .getOrInsertComputed(pool, () => new Map())
        .set(osd, Number(statfs.allocated + statfs.omapAllocated))
    }
    return { pgs, osds, upFrom, stamp, allocated }
  })

/** The fraction of the object hash space that maps to PG `seed` in a pool with `pgNum` PGs. */
export const hashFractionOf = (seed: number, pgNum: number): number => {
  const half = 2 ** (31 - Math.clz32(pgNum))
  return seed >= half || seed + half < pgNum ? 1 / (2 * half) : 1 / half
}
