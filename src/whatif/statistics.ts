/**
 * Decodes the PG sizes and OSD usage that a prediction needs from the manager's PGMap, the output of `ceph pg getmap`. That
 * output is a third of the size of `pg dump` in JSON, which matters because it passes through a monitor.
 *
 * Source: ceph src/mon/PGMap.cc PGMap::encode; src/osd/osd_types.cc pg_stat_t::encode; read from 16.2.15, 18.2.7 and 20.2.4.
 */
import type { Reader } from '../codec/reader.ts'
import { decodePgId } from '../codec/type/pg.ts'
import { decodeOsdStat } from '../map/pg-map-digest/osd-stat.ts'
import { decodeStoreStatfs, usedRaw } from '../map/pg-map-digest/store-statfs.ts'

/** The size of one copy of a replicated PG, or of all data shards of an erasure-coded one. */
export interface PgSize {
  readonly objects: number
  /** The size in bytes, including omap data. */
  readonly bytes: number
  /** False while the PG has not been reported to this manager; the other fields are then 0. */
  readonly isKnown: boolean
  /** Whether the PG is in a recovery state: OSDs in its acting set are missing objects. */
  readonly isRecovering: boolean
}

/** The capacity and the used space of an OSD. Units: bytes. */
export interface OsdUsage {
  readonly total: number
  readonly used: number
}

export interface Statistics {
  /** Pool → seed → size. */
  readonly pgs: ReadonlyMap<bigint, ReadonlyMap<number, PgSize>>
  /** The usage by OSD id. OSDs that report no size, such as those that are out, are omitted. */
  readonly osds: ReadonlyMap<number, OsdUsage>
  /** Pool → OSD → the bytes that the OSD has allocated for the pool. */
  readonly allocated: ReadonlyMap<bigint, ReadonlyMap<number, number>>
}

const PG_MAP_V = 8
/** The compat version of pg_stat_t. Later versions have only appended fields. */
const PG_STAT_COMPAT = 22
/** The size of `version`, `reported_seq` and `reported_epoch`. */
const BYTES_BEFORE_STATE = 12 + 8 + 4
/** The size of the fields from `log_start` to `last_scrub_stamp`. */
const BYTES_BEFORE_SUM = 12 + 12 + 4 + 4 + 17 + 4 + 12 + 8
/** The size of `last_osdmap_epoch`, `last_pg_scan` and `stamp`. */
const BYTES_BEFORE_POOLS = 4 + 4 + 8
/** The states `recovering`, `recovery_wait`, `recovery_toofull` and `recovery_unfound`; see map/pg-map-digest/pg-state.ts. */
const RECOVERY_STATES_MASK = (1 << 14) | (1 << 22) | (1 << 28) | (1 << 5)

const COLLECTION_V = 2
const SUM_V = 20
/** The size of the fields between `num_objects` and `num_omap_bytes`; see map/pg-map-digest/object-stat-sum.ts. */
const BYTES_BEFORE_OMAP = 31 * 8 + 4 * 4

/** Decodes an i64 counter as a number. Negative values, caused by accounting errors, are clamped to 0. */
const decodeCounter = (r: Reader): number => Math.max(0, r.u32() + r.i32() * 2 ** 32)

// Decodes only the needed fields of a pg_stat_t: decoding all forty counters would take longer than mapping the PG with CRUSH.
const decodePgSize = (r: Reader): PgSize =>
  r.versioned(PG_STAT_COMPAT, () => {
    r.skip(BYTES_BEFORE_STATE)
    const state = r.u32()
    r.skip(BYTES_BEFORE_SUM)
    return r.versioned(COLLECTION_V, () =>
      r.versioned(SUM_V, () => {
        const data = decodeCounter(r)
        const objects = decodeCounter(r)
        r.skip(BYTES_BEFORE_OMAP)
        const bytes = data + decodeCounter(r)
        return { objects, bytes, isKnown: state !== 0, isRecovering: (state & RECOVERY_STATES_MASK) !== 0 }
      }),
    )
  })

const getOrCreateEntry = <V>(pools: Map<bigint, Map<number, V>>, pool: bigint): Map<number, V> => {
  const found = pools.get(pool)
  if (found !== undefined) return found
  const entry = new Map<number, V>()
  pools.set(pool, entry)
  return entry
}

export const decodeStatistics = (r: Reader): Statistics =>
  r.versioned(PG_MAP_V, () => {
    r.u64()
    const pgs = new Map<bigint, Map<number, PgSize>>()
    for (let left = r.count(); left > 0 && !r.failed; left--) {
      const { pool, seed } = decodePgId(r)
      getOrCreateEntry(pgs, pool).set(seed, decodePgSize(r))
    }
    const osds = new Map<number, OsdUsage>()
    for (let left = r.count(); left > 0 && !r.failed; left--) {
      const osd = r.i32()
      const { statfs } = decodeOsdStat(r)
      if (statfs.total > 0n) osds.set(osd, { total: Number(statfs.total), used: Number(usedRaw(statfs)) })
    }
    r.skip(BYTES_BEFORE_POOLS)
    const allocated = new Map<bigint, Map<number, number>>()
    for (let left = r.count(); left > 0 && !r.failed; left--) {
      const [pool, osd, statfs] = [r.i64(), r.i32(), decodeStoreStatfs(r)]
      getOrCreateEntry(allocated, pool).set(osd, Number(statfs.allocated + statfs.omapAllocated))
    }
    return { pgs, osds, allocated }
  })
