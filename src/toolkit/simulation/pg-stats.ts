/**
 * MPGStats, with which an OSD reports to the manager its usage and the PGs whose primary it is. No monitor reads it.
 *
 * Grammar: paxos prefix, fsid, osd_stat_t, map pg_t → pg_stat_t, u32 epoch, utime, map i64 pool → store_statfs_t.
 *          pg_stat_t = versioned 26/22, fields in the order of `encodePgStat`.
 * Source:  ceph src/messages/MPGStats.h; src/osd/osd_types.cc pg_stat_t::encode; src/mon/PGMap.cc get_health_checks (timestamps).
 */
import { encodeEversion, EVERSION_ZERO } from '#ceph/codec/type/eversion.ts'
import { encodePgId } from '#ceph/codec/type/pg.ts'
import { encodePgKey } from '#ceph/codec/type/pg-key.ts'
import { encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { encodeUuid } from '#ceph/codec/type/uuid.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import {
  encodeObjectStatCollection,
  NO_OBJECTS,
  type ObjectStatSum,
} from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import { encodeOsdStat, NO_OSD_STAT } from '#ceph/map/pg-map-digest/osd-stat.ts'
import { pgStateBit } from '#ceph/map/pg-map-digest/pg-state.ts'
import {
  encodeStoreStatfs,
  EMPTY_STORE_STATFS,
  type StoreStatfs,
} from '#ceph/map/pg-map-digest/store-statfs.ts'
import { encodePaxosPrefix } from '#ceph/message/paxos-prefix.ts'
import { PRIORITY, type RawMessage } from '#ceph/message/raw.ts'
import { type Pg, primaryOf } from './pg-table.ts'
import type { Usage } from './usage.ts'

interface Report {
  readonly map: OsdMap
  readonly osd: number
  readonly usage: Usage
  readonly pgs: readonly Pg[]
  /** A sequence number, which increases with each report of the simulation. */
  readonly seq: number
  readonly time: Utime
  /** When a PG was last clean; undefined for a PG that is clean now. */
  readonly lastClean: (pg: Pg) => Utime | undefined
}

const HEADER = { seq: 0n, tid: 0n, type: 87, version: 2, compat: 1, priority: PRIORITY.default }
const PG_STAT = { version: 26, compat: 22 }
const NO_SHARD = -1
const EMPTY_BUFFER = Buffer.alloc(0)
const [ACTIVE, PEERED] = [pgStateBit('active'), pgStateBit('peered')]

const roundedBigint = (amount: number): bigint => BigInt(Math.round(amount))

export const objectSumOf = ({
  size: [bytes, objects],
  pool,
  peering,
  progress,
  recovered,
}: Pg): ObjectStatSum => {
  const { degraded, misplaced, targets } = peering
  // Backfill targets count against the degraded copies first, and any remaining targets against the misplaced copies.
  const rebuildingCopies = Math.min(degraded, targets.length)
  return {
    ...NO_OBJECTS,
    numBytes: roundedBigint(bytes),
    numObjects: roundedBigint(objects),
    numObjectCopies: roundedBigint(objects * pool.size),
    numObjectsDegraded: roundedBigint(objects * (degraded - rebuildingCopies * progress)),
    numObjectsMisplaced: roundedBigint(
      objects * (misplaced - Math.min(misplaced, targets.length - rebuildingCopies) * progress),
    ),
    numBytesRecovered: roundedBigint(recovered[0]),
    numObjectsRecovered: roundedBigint(recovered[1]),
  }
}

const encodeOsds = (w: Writer, osds: readonly number[]): void => w.array(osds, (out, osd) => out.i32(osd))

const encodePgStat = (w: Writer, pg: Pg, { map: { epoch }, seq, time, lastClean }: Report): void => {
  const { up, acting, state, degraded } = pg.peering
  const changedAt = lastClean(pg) ?? time
  const encodeLastTime = (isCurrent: boolean): void => encodeUtime(w, isCurrent ? time : changedAt)
  encodeEversion(w, EVERSION_ZERO)
  w.u64(BigInt(seq))
  w.u32(epoch)
  w.u32(state | pg.backfill)
  // log_start, ondisk_log_start, created, last_epoch_clean, parent and parent_split_bits.
  for (let i = 0; i < 2; i++) encodeEversion(w, EVERSION_ZERO)
  w.u32(1)
  w.u32(epoch)
  encodePgId(w, { pool: 0n, seed: 0 })
  w.u32(0)
  // last_scrub and last_scrub_stamp: the PG is always reported as just scrubbed.
  encodeEversion(w, EVERSION_ZERO)
  encodeLastTime(true)
  encodeObjectStatCollection(w, objectSumOf(pg))
  // log_size and ondisk_log_size.
  for (let i = 0; i < 2; i++) w.i64(0n)
  encodeOsds(w, up)
  encodeOsds(w, acting)
  // The timestamps last_fresh, last_change, last_active, last_clean and last_unstale, then mapping_epoch.
  for (const isCurrent of [true, false, (state & ACTIVE) !== 0, false, true]) encodeLastTime(isCurrent)
  w.u32(epoch)
  // last_deep_scrub, last_deep_scrub_stamp, last_clean_scrub_stamp and last_became_active. Each boolean is a *stats_invalid flag.
  encodeEversion(w, EVERSION_ZERO)
  encodeLastTime(true)
  w.bool(false)
  for (const isCurrent of [true, false]) encodeLastTime(isCurrent)
  w.bool(false)
  w.i32(pg.upPrimary)
  w.i32(primaryOf(pg))
  for (let i = 0; i < 2; i++) w.bool(false)
  // blocked_by (empty), then the timestamps last_undegraded, last_fullsized, last_peered and last_became_peered.
  encodeOsds(w, [])
  for (let i = 0; i < 2; i++) encodeLastTime(degraded === 0)
  w.bool(false)
  for (const isCurrent of [(state & (ACTIVE | PEERED)) !== 0, false]) encodeLastTime(isCurrent)
  w.bool(false)
  // snaptrimq_len, the upper 32 bits of state, and purged_snaps (empty).
  for (let i = 0; i < 3; i++) w.u32(0)
  w.bool(false)
  // avail_no_missing (the complete copies of a degraded PG, which `osd ok-to-stop` reads), then an empty object_location_counts.
  const copies = degraded === 0 ? [] : [...acting.entries()].filter(([, osd]) => isOsd(osd))
  w.array(copies, (_, [shard, osd]) =>
    w.versioned(1, 1, () => {
      w.i32(osd)
      w.i8(pg.pool.type === POOL_TYPE.replicated ? NO_SHARD : shard)
    }),
  )
  w.u32(0)
}

const statfsOf = (bytes: number): StoreStatfs => ({
  ...EMPTY_STORE_STATFS,
  allocated: roundedBigint(bytes),
  dataStored: roundedBigint(bytes),
})

export const pgStatsMessage = (report: Report): RawMessage => {
  const { map, osd, usage, pgs, seq } = report
  const upFrom = map.osds[osd]?.info.upFrom ?? 0
  const available = roundedBigint(Math.max(0, usage.total - usage.used))
  const front = toBytes((w) => {
    encodePaxosPrefix(w, 0n)
    encodeUuid(w, map.fsid)
    encodeOsdStat(w, {
      ...NO_OSD_STAT,
      statfs: { ...statfsOf(usage.used), total: roundedBigint(usage.total), available },
      upFrom,
      seq: (BigInt(upFrom) << 32n) + BigInt(seq),
      numPgs: usage.pgs,
      numOsds: 1,
      numPerPoolOsds: 1,
      numPerPoolOmapOsds: 1,
    })
    w.array(pgs, (_, pg) => {
      encodePgKey(w, pg.key)
      w.versioned(PG_STAT.version, PG_STAT.compat, () => encodePgStat(w, pg, report))
    })
    w.u32(map.epoch)
    encodeUtime(w, UTIME_ZERO)
    w.array([...map.pools.keys()], (_, pool) => {
      w.i64(pool)
      encodeStoreStatfs(w, statfsOf(usage.byPool.get(pool) ?? 0))
    })
  })
  return { ...HEADER, front, middle: EMPTY_BUFFER, data: EMPTY_BUFFER }
}
