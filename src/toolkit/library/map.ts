/**
 * Decoders and encoders for Ceph's maps, for tools that read or write them: `import … from 'monclave/map'`.
 *
 * Each `decode…` throws a MapError when the bytes are not such a map. Each `encode…` writes the same bytes as Ceph. 64-bit
 * integers are bigints. A map with fields of a newer release can be decoded, but encoding it throws a MapError, because they would be lost.
 *
 * @module monclave/map
 */
import * as E from 'fp-ts/lib/Either.js'
import { describeDecodeError, type DecodeError } from '#ceph/codec/error.ts'
import { decodeFrom, type Reader } from '#ceph/codec/reader.ts'
import { printPgKey } from '#ceph/codec/type/pg-key.ts'
import { hasUnknownFields } from '#ceph/codec/unknown-fields.ts'
import * as crush from '#ceph/map/crush/codec.ts'
import { CRUSH_ITEM_NONE, type CrushMap } from '#ceph/map/crush/crush-map.ts'
import * as fs from '#ceph/map/fs-map/fs-map.ts'
import * as mds from '#ceph/map/fs-map/mds-map.ts'
import * as mgr from '#ceph/map/mgr-map/mgr-map.ts'
import * as mon from '#ceph/map/mon-map/mon-map.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import * as osd from '#ceph/map/osd-map/codec.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { incrementalBytes, incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { poolIdOfName, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { pgOfObject, placementOf } from '#ceph/map/osd-map/placement.ts'

export type { AddrKey } from '#ceph/codec/type/addr-key.ts'
export type { CompatFeatures, CompatSet } from '#ceph/codec/type/compat-set.ts'
export type { EntityAddr, EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
export type { Eversion } from '#ceph/codec/type/eversion.ts'
export type { FeatureBitset } from '#ceph/codec/type/feature-bitset.ts'
export type { PackedAddrs } from '#ceph/codec/type/packed-addrs.ts'
export type { PgId } from '#ceph/codec/type/pg.ts'
export type { PgKey } from '#ceph/codec/type/pg-key.ts'
export type { SnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
export type { StringMap } from '#ceph/codec/type/string-map.ts'
export type { Utime } from '#ceph/codec/type/utime.ts'
export type {
  ChooseArg,
  CrushBucket,
  CrushMap,
  CrushRule,
  CrushRuleStep,
  CrushTunables,
} from '#ceph/map/crush/crush-map.ts'
export type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
export type { MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
export type { MdsMap, MdsMapExtras, QuiesceDb } from '#ceph/map/fs-map/mds-map.ts'
export type { MirrorInfo, MirrorPeer } from '#ceph/map/fs-map/mirror-info.ts'
export type { MgrClientAddrs, MgrControl, MgrMap, MgrStandby } from '#ceph/map/mgr-map/mgr-map.ts'
export type { ModuleInfo, ModuleOption } from '#ceph/map/mgr-map/module-info.ts'
export type { CipherPolicy } from '#ceph/map/mon-map/cipher-policy.ts'
export type { MonInfo, MonMap } from '#ceph/map/mon-map/mon-map.ts'
export type { HitSetParams } from '#ceph/map/osd-map/hit-set-params.ts'
export type { Incremental } from '#ceph/map/osd-map/incremental.ts'
export type { OsdInfo, OsdXinfo } from '#ceph/map/osd-map/osd-info.ts'
export type { Osd, OsdMap, StretchMode, UpmapItems } from '#ceph/map/osd-map/osd-map.ts'
export type { PgMergeMeta } from '#ceph/map/osd-map/pg-merge-meta.ts'
export type { PoolOptions, PoolOptionValue } from '#ceph/map/osd-map/pool-option.ts'
export type { PoolSnap } from '#ceph/map/osd-map/pool-snap.ts'
export type { Pool } from '#ceph/map/osd-map/pool.ts'

/** An invalid map or incremental, or one that cannot be encoded without a loss. The message states what is wrong, and where. */
export class MapError extends Error {
  override readonly name = 'MapError'
}

const valueOrThrow = <A>(what: string, result: E.Either<DecodeError, A>): A => {
  if (E.isRight(result)) return result.right
  throw new MapError(`malformed ${what}: ${describeDecodeError(result.left)}`)
}

const toBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)

const decodeOrThrow = <A>(what: string, decode: (r: Reader) => A, bytes: Uint8Array): A =>
  valueOrThrow(what, decodeFrom(decode, toBuffer(bytes)))

/** Returns `map`, unless the decoder of it, or of one of the maps that it contains, has skipped fields. */
const complete = <A extends object>(what: string, map: A, parts: readonly object[] = []): A => {
  if (![map, ...parts].some(hasUnknownFields)) return map
  throw new MapError(
    `this ${what} has fields of a newer Ceph, which encoding would lose; upgrade Monclave, or use Ceph's tools`,
  )
}

/** Decodes the output of `ceph mon getmap`. */
export const decodeMonMap = (bytes: Uint8Array): mon.MonMap =>
  decodeOrThrow('monmap', mon.decodeMonMap, bytes)
/** Encodes a map for `monmaptool` and `ceph-mon --inject-monmap`. */
export const encodeMonMap = (map: mon.MonMap): Buffer => mon.monMapBytes(complete('monmap', map))

/** Decodes the output of `ceph osd getmap`, and verifies its checksum. */
export const decodeOsdMap = (bytes: Uint8Array): OsdMap =>
  valueOrThrow('osdmap', osd.osdMapOf(toBuffer(bytes)))
/** Encodes a map for `osdmaptool`. */
export const encodeOsdMap = (map: OsdMap): Buffer => osd.osdMapBytes(complete('osdmap', map, [map.crush]))

/** Decodes an incremental: the changes in one epoch of the osdmap, which monitors send to peers that have the epoch before. */
export const decodeIncremental = (bytes: Uint8Array): Incremental =>
  valueOrThrow('incremental osdmap', incrementalOf(toBuffer(bytes)))
/** Encodes an incremental. `next` is the map that results from it; that map's checksum is part of the encoding. */
export const encodeIncremental = (incremental: Incremental, next: OsdMap): Buffer =>
  incrementalBytes(
    complete('incremental osdmap', incremental),
    osd.osdMapChecksum(complete('osdmap', next, [next.crush])),
  )

/** The osdmap of the next epoch. Throws a MapError when `incremental` does not follow `map`. */
export const nextOsdMap = (map: OsdMap, incremental: Incremental): OsdMap => {
  if (incremental.epoch !== map.epoch + 1)
    throw new MapError(`incremental ${incremental.epoch} does not follow osdmap ${map.epoch}`)
  return valueOrThrow(`successor of osdmap ${map.epoch}`, applyIncremental(map, incremental))
}

/** Decodes the output of `ceph osd getcrushmap`. A decoded osdmap has its CRUSH map in the field `crush`. */
export const decodeCrushMap = (bytes: Uint8Array): CrushMap =>
  decodeOrThrow('CRUSH map', crush.decodeCrushMap, bytes)
/** Encodes a map for `crushtool` and `ceph osd setcrushmap`. */
export const encodeCrushMap = (map: CrushMap): Buffer => crush.crushMapBytes(complete('CRUSH map', map))

export const decodeMgrMap = (bytes: Uint8Array): mgr.MgrMap =>
  decodeOrThrow('mgrmap', mgr.decodeMgrMap, bytes)
export const encodeMgrMap = (map: mgr.MgrMap): Buffer => mgr.mgrMapBytes(complete('mgrmap', map))

/** Decodes an fsmap: all file systems, each with its MDSMap, and the standby metadata servers. */
export const decodeFsMap = (bytes: Uint8Array): fs.FsMap => decodeOrThrow('fsmap', fs.decodeFsMap, bytes)
export const encodeFsMap = (map: fs.FsMap): Buffer =>
  fs.fsMapBytes(
    complete(
      'fsmap',
      map,
      [...map.filesystems.values()].map(({ mdsMap }) => mdsMap),
    ),
  )

/** Decodes the map of one file system, as its clients and metadata servers receive it. */
export const decodeMdsMap = (bytes: Uint8Array): mds.MdsMap =>
  decodeOrThrow('mdsmap', mds.decodeMdsMap, bytes)
export const encodeMdsMap = (map: mds.MdsMap): Buffer => mds.mdsMapBytes(complete('mdsmap', map))

export interface ObjectPlace {
  /** The object's PG, such as `1.3f`. */
  readonly pg: string
  /**
   * The PG's acting set. For an erasure-coded pool the OSDs are in shard order, with undefined for a shard without an
   * OSD.
   */
  readonly osds: readonly (number | undefined)[]
  /** The acting primary, which clients talk to; undefined when there is none. */
  readonly primary: number | undefined
}

/** Returns the PG and the OSDs to which an object name maps, as `ceph osd map` prints it; undefined when the pool does not exist. */
export const placeOfObject = (map: OsdMap, poolName: string, name: string): ObjectPlace | undefined => {
  const pool = poolIdOfName(map, poolName)
  const pg = pool === undefined ? undefined : pgOfObject(map, pool, name)
  if (pg === undefined) return undefined
  const { acting, actingPrimary } = placementOf(map, pg)
  return {
    pg: printPgKey(pg),
    osds: acting.map((id) => (id === CRUSH_ITEM_NONE ? undefined : id)),
    primary: actingPrimary < 0 ? undefined : actingPrimary,
  }
}
