/**
 * The codecs of the per-PG tables that override CRUSH's placement: temporary mappings (pg_temp, primary_temp) and upmaps. A monitor
 * keeps large tables in encoded form; see `PackedPgMap`. Other programs decode them to ordinary Maps.
 */
import { Memo } from '#base/memo.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { decodePgKey, type PgKey } from '#ceph/codec/type/pg-key.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeItems, decodeOsdList, encodeByPg, encodeItems, encodeOsdList, putI32 } from './field-codec.ts'
import type { OsdMap, UpmapItems } from './osd-map.ts'
import { type PgValueCodec, PackedPgMap } from './packed-pg-map.ts'

type PgOverrides<V> = ReadonlyMap<PgKey, V>

interface OverrideCodec<V> extends PgValueCodec<V> {
  readonly decode: (r: Reader) => V
}

const arrayAt = <A>(bytes: Buffer, at: number, elementBytes: number, element: (at: number) => A): A[] => {
  const items = new Array<A>(bytes.readUInt32LE(at))
  for (let i = 0; i < items.length; i++) items[i] = element(at + 4 + elementBytes * i)
  return items
}

export const ONE_OSD: OverrideCodec<number> = {
  elementBytes: undefined,
  at: (bytes, at) => bytes.readInt32LE(at),
  decode: (r) => r.i32(),
  encode: putI32,
}

export const OSD_LIST: OverrideCodec<readonly number[]> = {
  elementBytes: 4,
  at: (bytes, at) => arrayAt(bytes, at, 4, (osd) => bytes.readInt32LE(osd)),
  decode: decodeOsdList,
  encode: encodeOsdList,
}

export const OSD_PAIRS: OverrideCodec<UpmapItems> = {
  elementBytes: 8,
  at: (bytes, at) =>
    arrayAt(bytes, at, 8, (pair) => [bytes.readInt32LE(pair), bytes.readInt32LE(pair + 4)] as const),
  decode: decodeItems,
  encode: encodeItems,
}

/** The minimum number of entries for a table to be packed. Smaller tables are cheap enough as ordinary Maps. */
export const PACKED_SIZE_MIN = 256

export type DecodeOverrides = <V>(r: Reader, codec: OverrideCodec<V>) => PgOverrides<V>

export const decodeOverrides: DecodeOverrides = (r, codec) => r.map(decodePgKey, codec.decode)

export const decodePackedOverrides: DecodeOverrides = (r, codec) => {
  const packed = PackedPgMap.of(codec, r.peekRest())
  if (packed === undefined || packed.size < PACKED_SIZE_MIN) return decodeOverrides(r, codec)
  r.skip(packed.bytes.length)
  return packed
}

const encodings = new Memo<PgOverrides<unknown>, Buffer>()

export const overrideBytes = <V>(map: PgOverrides<V>, codec: OverrideCodec<V>): Buffer => {
  if (map instanceof PackedPgMap) return map.bytes
  const bytes = encodings.get(map) ?? toBytes((w) => encodeByPg(w, map, codec.encode))
  encodings.set(map, bytes)
  return bytes
}

const packIfLarge = <V>(map: PgOverrides<V>, codec: OverrideCodec<V>): PgOverrides<V> => {
  const isLarge = map.size >= PACKED_SIZE_MIN
  if (isLarge === map instanceof PackedPgMap) return map
  return isLarge ? (PackedPgMap.of(codec, overrideBytes(map, codec)) ?? map) : new Map(map)
}

/** The same osdmap with its large override tables packed, and its small ones as ordinary Maps. */
export const withPackedOverrides = (map: OsdMap): OsdMap => ({
  ...map,
  pgTemp: packIfLarge(map.pgTemp, OSD_LIST),
  primaryTemp: packIfLarge(map.primaryTemp, ONE_OSD),
  pgUpmap: packIfLarge(map.pgUpmap, OSD_LIST),
  pgUpmapItems: packIfLarge(map.pgUpmapItems, OSD_PAIRS),
  pgUpmapPrimaries: packIfLarge(map.pgUpmapPrimaries, ONE_OSD),
})
