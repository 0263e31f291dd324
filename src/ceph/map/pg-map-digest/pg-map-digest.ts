/**
 * The PG statistics that the manager reports to the monitors. They contain only totals, not individual PGs.
 *
 * Grammar: versioned 4/1 or 5/1, fields in the order of `decodePgMapDigest`; pg_count = i32 acting, up_not_acting, primary.
 * Source: ceph src/mon/PGMap.h, PGMap.cc PGMapDigest. Versions before 4 (Nautilus) are refused.
 */
import { byBigint, byBytes, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { decodePgId, encodePgId, type PgId } from '#ceph/codec/type/pg.ts'
import {
  decodeSnapIntervals,
  encodeSnapIntervals,
  type SnapIntervals,
} from '#ceph/codec/type/snap-intervals.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Writer } from '#ceph/codec/writer.ts'
import { decodeOsdStat, encodeOsdStat, NO_OSD_STAT, type OsdStat } from './osd-stat.ts'
import { decodePoolStat, encodePoolStat, NO_POOL_STAT, type PoolStat } from './pool-stat.ts'

/** The numbers of PGs on one OSD. */
export interface PgCount {
  readonly acting: number
  readonly upNotActing: number
  readonly primary: number
}

export interface PgMapDigest {
  readonly numPg: bigint
  readonly numPgActive: bigint
  readonly numPgUnknown: bigint
  readonly numOsd: bigint
  readonly poolSums: ReadonlyMap<number, PoolStat>
  readonly pgSum: PoolStat
  readonly osdSum: OsdStat
  /** PG_STATE bits → the number of PGs in that state. */
  readonly numPgByState: ReadonlyMap<bigint, number>
  readonly numPgByOsd: ReadonlyMap<number, PgCount>
  readonly numPgByPool: ReadonlyMap<bigint, bigint>
  readonly osdLastSeq: readonly bigint[]
  /** By pool: the recent change of its statistics, and the length of that period. */
  readonly poolSumDeltas: ReadonlyMap<bigint, readonly [delta: PoolStat, over: Utime]>
  readonly poolSumDeltaStamps: ReadonlyMap<bigint, Utime>
  readonly pgSumDelta: PoolStat
  readonly stampDelta: Utime
  readonly availSpaceByRule: ReadonlyMap<number, bigint>
  readonly purgedSnaps: ReadonlyMap<bigint, SnapIntervals>
  readonly osdSumByClass: ReadonlyMap<string, OsdStat>
  /** Pool → its unavailable placement groups, in Ceph's order; managers of release 20 report them. */
  readonly unavailablePgs?: ReadonlyMap<bigint, readonly PgId[]>
}

/** The digest before any manager has reported. */
export const EMPTY_PG_MAP_DIGEST: PgMapDigest = {
  numPg: 0n,
  numPgActive: 0n,
  numPgUnknown: 0n,
  numOsd: 0n,
  poolSums: new Map(),
  pgSum: NO_POOL_STAT,
  osdSum: NO_OSD_STAT,
  numPgByState: new Map(),
  numPgByOsd: new Map(),
  numPgByPool: new Map(),
  osdLastSeq: [],
  poolSumDeltas: new Map(),
  poolSumDeltaStamps: new Map(),
  pgSumDelta: NO_POOL_STAT,
  stampDelta: UTIME_ZERO,
  availSpaceByRule: new Map(),
  purgedSnaps: new Map(),
  osdSumByClass: new Map(),
}

export const decodePgCount = (r: Reader): PgCount => ({
  acting: r.i32(),
  upNotActing: r.i32(),
  primary: r.i32(),
})

export const encodePgCount = (w: Writer, count: PgCount): void => {
  w.i32(count.acting)
  w.i32(count.upNotActing)
  w.i32(count.primary)
}

const STRUCT_V = 4
const STRUCT_V_UNAVAILABLE = 5

export const decodePgMapDigest = (r: Reader): PgMapDigest =>
  r.versioned(STRUCT_V_UNAVAILABLE, (structV) => {
    if (!r.failed && structV < STRUCT_V) r.bad(`unsupported PGMapDigest version ${structV}`)
    return {
      numPg: r.i64(),
      numPgActive: r.i64(),
      numPgUnknown: r.i64(),
      numOsd: r.i64(),
      poolSums: r.map(r.i32, decodePoolStat),
      pgSum: decodePoolStat(r),
      osdSum: decodeOsdStat(r),
      numPgByState: r.map(r.u64, r.i32),
      numPgByOsd: r.map(r.i32, decodePgCount),
      numPgByPool: r.map(r.i64, r.i64),
      osdLastSeq: r.array(r.u64),
      poolSumDeltas: r.map(r.i64, () => [decodePoolStat(r), decodeUtime(r)] as const),
      poolSumDeltaStamps: r.map(r.i64, decodeUtime),
      pgSumDelta: decodePoolStat(r),
      stampDelta: decodeUtime(r),
      availSpaceByRule: r.map(r.i32, r.i64),
      purgedSnaps: r.map(r.i64, decodeSnapIntervals),
      osdSumByClass: r.map(r.string, decodeOsdStat),
      ...(structV >= STRUCT_V_UNAVAILABLE
        ? { unavailablePgs: r.map(r.u64, (item) => item.array(decodePgId)) }
        : {}),
    }
  })

const i32 = (w: Writer, n: number): void => w.i32(n)
const i64 = (w: Writer, n: bigint): void => w.i64(n)
const u64 = (w: Writer, n: bigint): void => w.u64(n)

// Encodes a map in insertion order. Ceph keeps these fields in hash maps and encodes them in hash order, which is preserved this way.
const encodeUnsorted = <K, V>(
  w: Writer,
  map: ReadonlyMap<K, V>,
  encodeKey: (w: Writer, k: K) => void,
  encodeValue: (w: Writer, v: V) => void,
): void =>
  w.array([...map], (out, [k, v]) => {
    encodeKey(out, k)
    encodeValue(out, v)
  })

export const encodePgMapDigest = (w: Writer, digest: PgMapDigest): void =>
  w.versioned(digest.unavailablePgs === undefined ? STRUCT_V : STRUCT_V_UNAVAILABLE, 1, () => {
    w.i64(digest.numPg)
    w.i64(digest.numPgActive)
    w.i64(digest.numPgUnknown)
    w.i64(digest.numOsd)
    encodeUnsorted(w, digest.poolSums, i32, encodePoolStat)
    encodePoolStat(w, digest.pgSum)
    encodeOsdStat(w, digest.osdSum)
    encodeUnsorted(w, digest.numPgByState, u64, i32)
    encodeUnsorted(w, digest.numPgByOsd, i32, encodePgCount)
    w.map(digest.numPgByPool, byBigint, i64, i64)
    w.array(digest.osdLastSeq, u64)
    encodeUnsorted(w, digest.poolSumDeltas, i64, (out, [delta, period]) => {
      encodePoolStat(out, delta)
      encodeUtime(out, period)
    })
    encodeUnsorted(w, digest.poolSumDeltaStamps, i64, encodeUtime)
    encodePoolStat(w, digest.pgSumDelta)
    encodeUtime(w, digest.stampDelta)
    w.map(digest.availSpaceByRule, byNumber, i32, i64)
    w.map(digest.purgedSnaps, byBigint, i64, encodeSnapIntervals)
    w.map(digest.osdSumByClass, byBytes, (out, name) => out.string(name), encodeOsdStat)
    if (digest.unavailablePgs !== undefined)
      w.map(digest.unavailablePgs, byBigint, u64, (out, pgs) => out.array(pgs, encodePgId))
  })
