/** Fields that the full map and the incremental encode in the same way. */
import { byBigint, byBytes, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { type AddrKey, addrKey, addrOfKey, byAddrKey } from '#ceph/codec/type/addr-key.ts'
import { decodeEntityAddr, encodeEntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodePackedAddrs, encodePackedAddrs, type PackedAddrs } from '#ceph/codec/type/packed-addrs.ts'
import {
  decodePgKey,
  encodePgKey,
  type PgKey,
  sortedPgEntries,
  sortedPgKeys,
} from '#ceph/codec/type/pg-key.ts'
import {
  decodeSnapIntervals,
  encodeSnapIntervals,
  type SnapIntervals,
} from '#ceph/codec/type/snap-intervals.ts'
import { decodeStringMap, encodeStringMap, type StringMap } from '#ceph/codec/type/string-map.ts'
import { decodeUtime, encodeUtime, type Utime } from '#ceph/codec/type/utime.ts'
import type { Writer } from '#ceph/codec/writer.ts'
import type { MapEncoding } from './map-encoding.ts'
import type { UpmapItems } from './osd-map.ts'
import { decodePool, encodePool, type Pool } from './pool.ts'

export const putI32 = (w: Writer, n: number): void => void w.i32(n)
export const putU32 = (w: Writer, n: number): void => void w.u32(n)
export const putI64 = (w: Writer, n: bigint): void => void w.i64(n)
export const putString = (w: Writer, text: string): void => void w.string(text)

/** Encodes a map whose keys are i32 ids of OSDs, CRUSH items or device classes. */
export const encodeById = <V>(
  w: Writer,
  map: ReadonlyMap<number, V>,
  encodeValue: (w: Writer, v: V) => void,
): void => w.map(map, byNumber, putI32, encodeValue)

/** Encodes a map whose keys are i64 pool ids. */
export const encodeByPool = <V>(
  w: Writer,
  map: ReadonlyMap<bigint, V>,
  encodeValue: (w: Writer, v: V) => void,
): void => w.map(map, byBigint, putI64, encodeValue)

/** Encodes a map whose keys are PGs (pg_t). */
export const encodeByPg = <V>(
  w: Writer,
  map: ReadonlyMap<PgKey, V>,
  encodeValue: (w: Writer, v: V) => void,
): void => {
  w.u32(map.size)
  for (const [pg, entry] of sortedPgEntries(map)) {
    encodePgKey(w, pg)
    encodeValue(w, entry)
  }
}

export const decodePools = (r: Reader): Map<bigint, Pool> => r.map(r.i64, decodePool)
export const encodePools = (w: Writer, pools: ReadonlyMap<bigint, Pool>, encoding: MapEncoding): void =>
  encodeByPool(w, pools, (out, pool) => {
    encodePool(out, pool, encoding)
  })

export const decodePoolNames = (r: Reader): Map<bigint, string> => r.map(r.i64, r.string)
export const encodePoolNames = (w: Writer, names: ReadonlyMap<bigint, string>): void =>
  encodeByPool(w, names, putString)

export const decodePoolSnaps = (r: Reader): Map<bigint, SnapIntervals> => r.map(r.i64, decodeSnapIntervals)
export const encodePoolSnaps = (w: Writer, snaps: ReadonlyMap<bigint, SnapIntervals>): void =>
  encodeByPool(w, snaps, encodeSnapIntervals)

export const decodeOsdList = (r: Reader): readonly number[] => r.array(r.i32)
export const encodeOsdList = (w: Writer, osds: readonly number[]): void => w.array(osds, putI32)

export const decodePgOsds = (r: Reader): Map<PgKey, readonly number[]> => r.map(decodePgKey, decodeOsdList)
export const encodePgOsds = (w: Writer, map: ReadonlyMap<PgKey, readonly number[]>): void =>
  encodeByPg(w, map, encodeOsdList)

export const decodePgOsd = (r: Reader): Map<PgKey, number> => r.map(decodePgKey, r.i32)
export const encodePgOsd = (w: Writer, map: ReadonlyMap<PgKey, number>): void => encodeByPg(w, map, putI32)

const decodeItem = (r: Reader): UpmapItems[number] => [r.i32(), r.i32()]
export const decodeItems = (r: Reader): UpmapItems => r.array(decodeItem)
export const decodePgItems = (r: Reader): Map<PgKey, UpmapItems> => r.map(decodePgKey, decodeItems)
export const encodeItems = (w: Writer, items: UpmapItems): void =>
  w.array(items, (item, [from, to]) => {
    item.i32(from)
    item.i32(to)
  })
export const encodePgItems = (w: Writer, map: ReadonlyMap<PgKey, UpmapItems>): void =>
  encodeByPg(w, map, encodeItems)

export const decodePgSet = (r: Reader): Set<PgKey> => r.set(decodePgKey)
export const encodePgSet = (w: Writer, pgs: ReadonlySet<PgKey>): void =>
  w.array([...sortedPgKeys(pgs)], encodePgKey)

export const decodeProfiles = (r: Reader): Map<string, StringMap> => r.map(r.string, decodeStringMap)
export const encodeProfiles = (w: Writer, profiles: ReadonlyMap<string, StringMap>): void =>
  w.map(profiles, byBytes, putString, encodeStringMap)

export const decodeBlocklist = (r: Reader): Map<AddrKey, Utime> => r.map(decodeAddrKey, decodeUtime)
export const encodeBlocklist = (w: Writer, list: ReadonlyMap<AddrKey, Utime>): void =>
  w.map(list, byAddrKey, encodeAddrKey, encodeUtime)

export const decodeAddrKey = (r: Reader): AddrKey => addrKey(decodeEntityAddr(r))
export const encodeAddrKey = (w: Writer, key: AddrKey): void => encodeEntityAddr(w, addrOfKey(key))

export const decodeOsdAddrs = (r: Reader): Map<number, PackedAddrs> => r.map(r.i32, decodePackedAddrs)
export const encodeOsdAddrs = (w: Writer, addrs: ReadonlyMap<number, PackedAddrs>): void =>
  encodeById(w, addrs, encodePackedAddrs)

export const decodeU32ById = (r: Reader): Map<number, number> => r.map(r.i32, r.u32)
export const encodeU32ById = (w: Writer, flags: ReadonlyMap<number, number>): void =>
  encodeById(w, flags, putU32)
