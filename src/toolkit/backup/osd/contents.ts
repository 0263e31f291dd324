/**
 * What a stopped OSD knows of its cluster, and the file in which `monclave export-osds` stores that.
 *
 * Grammar: gzip of { string magic, array of OsdContents, with the fields in their order }
 */
import * as E from 'fp-ts/lib/Either.js'
import { gunzipSync, gzipSync } from 'node:zlib'
import { byBytes } from '#base/ordered.ts'
import { decodeFrom, type Reader } from '#ceph/codec/reader.ts'
import type { PgKey } from '#ceph/codec/type/pg-key.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { pgOfObject } from '#ceph/map/osd-map/placement.ts'

export interface OsdContents {
  readonly osd: number
  readonly uuid: string
  /** The cluster's. */
  readonly fsid: string
  /** The text of its keyring; empty if it has none. */
  readonly keyring: string
  readonly isEncrypted: boolean
  /** By their keys in a monitor's store: the incrementals, and the full maps that do not follow from them. */
  readonly osdmaps: ReadonlyMap<string, Buffer>
  /** False if only its newest map could be read. */
  readonly hasAllOsdmaps: boolean
  readonly pgs: readonly string[]
  /** For each of `secondRankPgs` that it has: whether that PG contains SECOND_RANK_OBJECT. */
  readonly secondRanks: ReadonlyMap<string, boolean>
}

/** A file system has this object once it has had a second rank. Source: ceph src/mds/MDSTable.cc MDSTable::get_object_name. */
export const SECOND_RANK_OBJECT = 'mds1_inotable'

/** Each metadata pool of CephFS → the PG in which SECOND_RANK_OBJECT would be. */
export const secondRankPgs = (map: OsdMap): ReadonlyMap<bigint, PgKey> =>
  new Map(
    [...map.pools].flatMap(([id, { applicationMetadata }]) => {
      const isMetadata = applicationMetadata.get('cephfs')?.has('metadata') === true
      const pg = isMetadata ? pgOfObject(map, id, SECOND_RANK_OBJECT) : undefined
      return pg === undefined ? [] : [[id, pg] as const]
    }),
  )

const MAGIC = 'monclave osds 1'

const putString = (w: Writer, text: string): void => w.string(text)

const encodeOsd = (w: Writer, contents: OsdContents): void => {
  w.u32(contents.osd)
  for (const text of [contents.uuid, contents.fsid, contents.keyring]) w.string(text)
  w.bool(contents.isEncrypted)
  w.map(contents.osdmaps, byBytes, putString, (out, bytes) => out.blob(bytes))
  w.bool(contents.hasAllOsdmaps)
  w.array(contents.pgs, putString)
  w.map(contents.secondRanks, byBytes, putString, (out, isFound) => out.bool(isFound))
}

const decodeOsd = (r: Reader): OsdContents => ({
  osd: r.u32(),
  uuid: r.string(),
  fsid: r.string(),
  keyring: r.string(),
  isEncrypted: r.bool(),
  osdmaps: r.map(r.string, r.blob),
  hasAllOsdmaps: r.bool(),
  pgs: r.array(r.string),
  secondRanks: r.map(r.string, r.bool),
})

export const exportBytes = (osds: readonly OsdContents[]): Buffer =>
  gzipSync(
    toBytes((w) => {
      w.string(MAGIC)
      w.array(osds, encodeOsd)
    }),
  )

/** Undefined if the bytes are no export, or are damaged. */
export const osdsOfExport = (bytes: Buffer): readonly OsdContents[] | undefined => {
  const decode = (r: Reader) => (r.string() === MAGIC ? r.array(decodeOsd) : undefined)
  const osds = E.flatMap(
    E.tryCatch(() => gunzipSync(bytes), E.toError),
    (plain) => decodeFrom(decode, plain),
  )
  return E.isRight(osds) ? osds.right : undefined
}
