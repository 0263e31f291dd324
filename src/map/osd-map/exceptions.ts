/**
 * The codecs of the per-PG tables that override CRUSH's placement: temporary mappings (pg_temp, primary_temp) and upmaps. A monitor
 * keeps large tables in encoded form; see `PackedGroups`. Other programs decode them to ordinary Maps.
 */
import { Memo } from '../../base/memo.ts'
import type { Reader } from '../../codec/reader.ts'
import { decodePgKey, type PgKey } from '../../codec/type/pg-key.ts'
import { encoded } from '../../codec/writer.ts'
import { decodeItems, decodeOsdList, encodeByPg, encodeItems, encodeOsdList, putI32 } from './field-codec.ts'
import type { OsdMap, UpmapItems } from './osd-map.ts'
import { type GroupValue, PackedGroups } from './packed-groups.ts'

type Exceptions<V> = ReadonlyMap<PgKey, V>

interface ExceptionValue<V> extends GroupValue<V> {
  readonly decode: (r: Reader) => V
}

const arrayAt = <A>(bytes: Buffer, at: number, elementBytes: number, element: (at: number) => A): A[] => {
  const items = new Array<A>(bytes.readUInt32LE(at))
  for (let i = 0; i < items.length; i++) items[i] = element(at + 4 + elementBytes * i)
  return items
}

export const ONE_OSD: ExceptionValue<number> = {
  elementBytes: undefined,
  at: (bytes, at) => bytes.readInt32LE(at),
  decode: (r) => r.i32(),
  encode: putI32,
}

export const OSD_LIST: ExceptionValue<readonly number[]> = {
  elementBytes: 4,
  at: (bytes, at) => arrayAt(bytes, at, 4, (osd) => bytes.readInt32LE(osd)),
  decode: decodeOsdList,
  encode: encodeOsdList,
}

export const OSD_PAIRS: ExceptionValue<UpmapItems> = {
  elementBytes: 8,
  at: (bytes, at) =>
    arrayAt(bytes, at, 8, (pair) => [bytes.readInt32LE(pair), bytes.readInt32LE(pair + 4)] as const),
  decode: decodeItems,
  encode: encodeItems,
}

/** The number of entries from which a table is packed. Smaller tables are cheap enough as ordinary Maps. */
export const PACKED_SIZE_MIN = 256

export type DecodeExceptions = <V>(r: Reader, value: ExceptionValue<V>) => Exceptions<V>

export const decodeExceptions: DecodeExceptions = (r, value) => r.map(decodePgKey, value.decode)

export const decodePackedExceptions: DecodeExceptions = (r, value) => {
  const packed = PackedGroups.of(value, r.ahead())
  if (packed === undefined || packed.size < PACKED_SIZE_MIN) return decodeExceptions(r, value)
  r.skip(packed.bytes.length)
  return packed
}

const encodings = new Memo<Exceptions<unknown>, Buffer>()

export const exceptionBytes = <V>(map: Exceptions<V>, value: ExceptionValue<V>): Buffer => {
  if (map instanceof PackedGroups) return map.bytes
  const bytes = encodings.get(map) ?? encoded((w) => encodeByPg(w, map, value.encode))
  encodings.set(map, bytes)
  return bytes
}

const packedIfLarge = <V>(map: Exceptions<V>, value: ExceptionValue<V>): Exceptions<V> => {
  const isLarge = map.size >= PACKED_SIZE_MIN
  if (isLarge === map instanceof PackedGroups) return map
  return isLarge ? (PackedGroups.of(value, exceptionBytes(map, value)) ?? map) : new Map(map)
}

/** The same osdmap with its large override tables packed, and its small ones as ordinary Maps. */
export const withPackedExceptions = (map: OsdMap): OsdMap => ({
  ...map,
  pgTemp: packedIfLarge(map.pgTemp, OSD_LIST),
  primaryTemp: packedIfLarge(map.primaryTemp, ONE_OSD),
  pgUpmap: packedIfLarge(map.pgUpmap, OSD_LIST),
  pgUpmapItems: packedIfLarge(map.pgUpmapItems, OSD_PAIRS),
  pgUpmapPrimaries: packedIfLarge(map.pgUpmapPrimaries, ONE_OSD),
})
