/**
 * The encoding of a full OSDMap. All monitors and OSDs must produce the same bytes, because incrementals contain their checksum.
 *
 * Grammar: versioned 8/7 { client section versioned 9/1, osd section versioned 9/1, u32 crc };
 *          client section is 10/1 with the features of release 18, or when the map has pg_upmap_primaries;
 *          osd section is 10/1 in stretch mode and 11/1 with range blocklist entries.
 *          crc is crc32c from seed 0xffffffff over everything from the first byte to the crc.
 * Source: ceph src/osd/OSDMap.cc OSDMap::encode, decode. Sections older than Nautilus are refused.
 */
import * as E from 'fp-ts/lib/Either.js'
import { memoize } from '#base/memo.ts'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import type { DecodeError } from '#ceph/codec/error.ts'
import { decodeWhole, type Reader } from '#ceph/codec/reader.ts'
import { decodePackedAddrsArray, NO_ADDRS } from '#ceph/codec/type/packed-addrs.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { decodeUtime, encodeUtime } from '#ceph/codec/type/utime.ts'
import { decodeUuid, encodeUuid } from '#ceph/codec/type/uuid.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { toBytes, memoizeEncoder, wrapVersionedChunks, type Writer } from '#ceph/codec/writer.ts'
import { decodeCrushMap, crushMapBytes } from '../crush/codec.ts'
import type { CrushMap } from '../crush/crush-map.ts'
import { OSDMAP_FLAG, OSDMAP_LEGACY_REQUIRE_FLAGS } from './constant.ts'
import * as field from './field-codec.ts'
import { encodingOfFeatures, type MapEncoding, mapFeaturesOf } from './map-encoding.ts'
import { type ColumnBytes, type ColumnName, recordChangedCopy, osdColumns } from './osd-column.ts'
import { decodeOsdInfo, decodeOsdXinfo } from './osd-info.ts'
import { NO_OSD, NO_STRETCH_MODE, type Osd, type OsdMap, type StretchMode } from './osd-map.ts'
import {
  type DecodeOverrides,
  decodeOverrides,
  decodePackedOverrides,
  overrideBytes,
  ONE_OSD,
  OSD_LIST,
  OSD_PAIRS,
} from './pg-overrides.ts'

const CLIENT_V = 9
const CLIENT_V_REEF = 10
const OSD_V = 9
const OSD_V_STRETCH = 10
const OSD_V_RANGE_BLOCKLIST = 11
const OSD_V_CRIMSON = 12
const CRC_BYTES = 4
const NO_ELEMENTS = Buffer.alloc(4)

/**
 * Encodes `map` and appends the checksum, by default with the features that all monitors and OSDs use. The encoding for a peer that
 * lacks some of these features has a different checksum.
 */
export const osdMapBytes = (map: OsdMap, features = mapFeaturesOf(map.requireOsdRelease)): Buffer => {
  const chunks = osdMapChunks(map, features)
  const crc = toBytes((w) => void w.u32(crcOfChunks(chunks)))
  return Buffer.concat([...chunks, crc])
}

/** Computes the checksum that `osdMapBytes` appends, without concatenating the encoded chunks. */
export const osdMapChecksum = (map: OsdMap): number =>
  crcOfChunks(osdMapChunks(map, mapFeaturesOf(map.requireOsdRelease)))

const crcOfChunks = (chunks: readonly Buffer[]): number =>
  chunks.reduce((crc, chunk) => crc32c(crc, chunk), CRC_SEED)

// The encoded map without its checksum, in chunks.
const osdMapChunks = (map: OsdMap, features: bigint): readonly Buffer[] => {
  const columns = osdColumns(map.osds)
  const peerEncoding = encodingOfFeatures(features)
  // Existing upmap primaries are encoded for every client, because a client without them would use the wrong primary.
  const encoding = {
    ...peerEncoding,
    hasUpmapPrimaries: peerEncoding.hasUpmapPrimaries || map.pgUpmapPrimaries.size > 0,
  }
  const clientV = encoding.hasUpmapPrimaries ? CLIENT_V_REEF : CLIENT_V
  const sections = [
    ...wrapVersionedChunks(clientV, 1, clientSection(map, columns, encoding)),
    ...wrapVersionedChunks(osdSectionVersion(map), 1, osdSection(map, columns)),
  ]
  return wrapVersionedChunks(8, 7, sections, CRC_BYTES)
}

/** The checksum at the end of a full map's bytes: the `full_crc` of the incremental that produces this map. */
export const osdMapCrc = (bytes: Buffer): number => bytes.readUInt32LE(bytes.length - CRC_BYTES)

/**
 * Decodes a full map and verifies its checksum.
 *
 * Errors: decoding errors, and BadValue when the checksum does not match the bytes.
 */
export const osdMapOf = (bytes: Buffer): E.Either<DecodeError, OsdMap> =>
  decodeVerified(bytes, PLAIN_DECODING)

/**
 * Like `osdMapOf`, but keeps large upmap and temporary-mapping tables packed, as a monitor does; see `PackedPgMap`. Most of a large map
 * is the same in all epochs, so parts that have the same bytes as in `previous` are shared with it, together with their cached results.
 */
export const packedOsdMapOf = (bytes: Buffer, previous?: OsdMap): E.Either<DecodeError, OsdMap> =>
  decodeVerified(bytes, { decodeTable: decodePackedOverrides, previous })

interface DecodeOptions {
  readonly decodeTable: DecodeOverrides
  readonly previous: OsdMap | undefined
}

const PLAIN_DECODING: DecodeOptions = { decodeTable: decodeOverrides, previous: undefined }

const decodeVerified = (bytes: Buffer, options: DecodeOptions): E.Either<DecodeError, OsdMap> =>
  E.flatMap((map: OsdMap): E.Either<DecodeError, OsdMap> => {
    const actualCrc = crc32c(CRC_SEED, bytes.subarray(0, bytes.length - CRC_BYTES))
    const what = `OSDMap crc ${osdMapCrc(bytes)} instead of ${actualCrc}`
    return actualCrc === osdMapCrc(bytes)
      ? E.right(map)
      : E.left({ _tag: 'BadValue', at: bytes.length - CRC_BYTES, what })
  })(decodeWhole((r) => decodeWithOptions(r, options), bytes))

const osdSectionVersion = (map: OsdMap): number => {
  if (map.allowCrimson === true) return OSD_V_CRIMSON
  if (map.rangeBlocklist.size > 0) return OSD_V_RANGE_BLOCKLIST
  return map.stretchMode.enabled ? OSD_V_STRETCH : OSD_V
}

type Columns = readonly ColumnBytes[]

// Encodes a per-OSD vector: its length, then one element for each OSD.
const encodeVector = (map: OsdMap, columns: Columns, name: ColumnName): readonly Buffer[] => [
  toBytes((w) => void w.u32(map.osds.length)),
  ...columns.map((run) => run[name]),
]

const clientSection = (map: OsdMap, columns: Columns, encoding: MapEncoding): readonly Buffer[] => [
  toBytes((w) => {
    encodeUuid(w, map.fsid)
    w.u32(map.epoch)
    encodeUtime(w, map.created)
    encodeUtime(w, map.modified)
    field.encodePools(w, map.pools, encoding)
    field.encodePoolNames(w, map.poolNames)
    w.i32(map.poolMax)
    w.u32(map.flags)
    w.i32(map.osds.length)
  }),
  ...encodeVector(map, columns, 'state'),
  ...encodeVector(map, columns, 'weight'),
  ...encodeVector(map, columns, 'clientAddrs'),
  overrideBytes(map.pgTemp, OSD_LIST),
  overrideBytes(map.primaryTemp, ONE_OSD),
  ...(map.hasPrimaryAffinity ? encodeVector(map, columns, 'primaryAffinity') : [NO_ELEMENTS]),
  ...crushChunks(map.crush),
  toBytes((w) => {
    field.encodeProfiles(w, map.erasureCodeProfiles)
  }),
  overrideBytes(map.pgUpmap, OSD_LIST),
  overrideBytes(map.pgUpmapItems, OSD_PAIRS),
  toBytes((w) => {
    w.u32(map.crushVersion)
    field.encodePoolSnaps(w, map.newRemovedSnaps)
    field.encodePoolSnaps(w, map.newPurgedSnaps)
    encodeUtime(w, map.lastUpChange)
    encodeUtime(w, map.lastInChange)
  }),
  ...(encoding.hasUpmapPrimaries ? [overrideBytes(map.pgUpmapPrimaries, ONE_OSD)] : []),
]

const osdSection = (map: OsdMap, columns: Columns): readonly Buffer[] => [
  ...encodeVector(map, columns, 'hbBackAddrs'),
  ...encodeVector(map, columns, 'info'),
  blocklistBytes(map.blocklist),
  ...encodeVector(map, columns, 'clusterAddrs'),
  toBytes((w) => {
    w.u32(map.clusterSnapshotEpoch)
    w.string(map.clusterSnapshot)
  }),
  ...encodeVector(map, columns, 'uuid'),
  ...encodeVector(map, columns, 'xinfo'),
  ...encodeVector(map, columns, 'hbFrontAddrs'),
  toBytes((w) => {
    encodeOsdSectionTail(w, map)
  }),
]

// Encodes the blocklist. The result is cached, because after a power failure the blocklist has an entry for each CephFS or RBD client.
const blocklistBytes = memoizeEncoder(field.encodeBlocklist)

const encodeOsdSectionTail = (w: Writer, map: OsdMap): void => {
  w.f32(map.nearfullRatio)
  w.f32(map.fullRatio)
  w.f32(map.backfillfullRatio)
  w.u8(map.requireMinCompatClient)
  w.u8(map.requireOsdRelease)
  field.encodePoolSnaps(w, map.removedSnapsQueue)
  field.encodeU32ById(w, map.crushNodeFlags)
  field.encodeU32ById(w, map.deviceClassFlags)
  const version = osdSectionVersion(map)
  if (version >= OSD_V_STRETCH) encodeStretchMode(w, map.stretchMode)
  if (version >= OSD_V_RANGE_BLOCKLIST) field.encodeBlocklist(w, map.rangeBlocklist)
  if (version >= OSD_V_CRIMSON) w.bool(true)
}

const encodeStretchMode = (w: Writer, stretch: StretchMode): void => {
  w.bool(stretch.enabled)
  w.u32(stretch.bucketCount)
  w.u32(stretch.degraded)
  w.u32(stretch.recovering)
  w.i32(stretch.bucket)
}

/** Encodes a CRUSH map with a length prefix. The result is cached, because the CRUSH map rarely changes and is part of every full map. */
export const crushChunks = memoize((crush: CrushMap): readonly Buffer[] => {
  const bytes = crushMapBytes(crush)
  return [toBytes((w) => void w.u32(bytes.length)), bytes]
})

/** Decodes a full map without verifying its checksum; see `osdMapOf`. */
export const decodeOsdMap = (r: Reader): OsdMap => decodeWithOptions(r, PLAIN_DECODING)

const decodeWithOptions = (r: Reader, options: DecodeOptions): OsdMap =>
  markIfSkipped(r, () =>
    r.versioned(8, (structV) => {
      if (!r.failed && structV < 8) r.bad(`unsupported OSDMap version ${structV}`)
      const clientPart = r.versioned(CLIENT_V_REEF, (clientV) => decodeClientSection(r, clientV, options))
      const osdPart = r.versioned(OSD_V_CRIMSON, (osdV) => decodeOsdSection(r, osdV, options))
      r.u32()
      const map = joinSections(r, clientPart, osdPart)
      if (options.previous !== undefined) recordChangedCopy(options.previous.osds, map.osds)
      return map
    }),
  )

/** Skips `chunks` if the reader's next bytes equal them, and returns whether it did. */
const skipIfEqual = (r: Reader, chunks: readonly Buffer[]): boolean => {
  const remainingBytes = r.peekRest()
  let at = 0
  if (!chunks.every((chunk) => chunk.equals(remainingBytes.subarray(at, (at += chunk.length))))) return false
  r.skip(at)
  return true
}

const decodeColumn = <N extends ColumnName>(
  r: Reader,
  previous: OsdMap | undefined,
  name: N,
  decode: (r: Reader) => readonly Osd[N][],
): readonly Osd[N][] =>
  previous !== undefined && skipIfEqual(r, encodeVector(previous, osdColumns(previous.osds), name))
    ? previous.osds.map((osd) => osd[name])
    : decode(r)

type ClientSection = ReturnType<typeof decodeClientSection>
type OsdSection = ReturnType<typeof decodeOsdSection>

const decodeClientSection = (r: Reader, structV: number, { decodeTable, previous }: DecodeOptions) => {
  if (!r.failed && structV < CLIENT_V) r.bad(`unsupported OSDMap client section version ${structV}`)
  return {
    map: {
      fsid: decodeUuid(r),
      epoch: r.u32(),
      created: decodeUtime(r),
      modified: decodeUtime(r),
      pools: field.decodePools(r),
      poolNames: field.decodePoolNames(r),
      poolMax: r.i32(),
      flags: r.u32(),
    },
    maxOsd: r.i32(),
    states: r.array(r.u32),
    weights: r.array(r.u32),
    clientAddrs: decodeColumn(r, previous, 'clientAddrs', decodePackedAddrsArray),
    placement: { pgTemp: decodeTable(r, OSD_LIST), primaryTemp: decodeTable(r, ONE_OSD) },
    affinities: r.array(r.u32),
    more: {
      crush:
        previous !== undefined && skipIfEqual(r, crushChunks(previous.crush))
          ? previous.crush
          : (r.embedded(decodeCrushMap) ?? NO_CRUSH),
      erasureCodeProfiles: field.decodeProfiles(r),
      pgUpmap: decodeTable(r, OSD_LIST),
      pgUpmapItems: decodeTable(r, OSD_PAIRS),
      crushVersion: r.u32(),
      newRemovedSnaps: field.decodePoolSnaps(r),
      newPurgedSnaps: field.decodePoolSnaps(r),
      lastUpChange: decodeUtime(r),
      lastInChange: decodeUtime(r),
      pgUpmapPrimaries: structV >= CLIENT_V_REEF ? decodeTable(r, ONE_OSD) : NO_PRIMARIES,
    },
  }
}

const NO_PRIMARIES: OsdMap['pgUpmapPrimaries'] = new Map()

// Placeholder after a failed decode, whose value is never used.
const NO_CRUSH = {} as CrushMap

const decodeOsdSection = (r: Reader, structV: number, { previous }: DecodeOptions) => {
  if (!r.failed && structV < OSD_V) r.bad(`unsupported OSDMap osd section version ${structV}`)
  return {
    hbBackAddrs: decodeColumn(r, previous, 'hbBackAddrs', decodePackedAddrsArray),
    infos: decodeColumn(r, previous, 'info', () => r.array(decodeOsdInfo)),
    blocklist: field.decodeBlocklist(r),
    clusterAddrs: decodeColumn(r, previous, 'clusterAddrs', decodePackedAddrsArray),
    snapshot: { clusterSnapshotEpoch: r.u32(), clusterSnapshot: r.string() },
    uuids: decodeColumn(r, previous, 'uuid', () => r.array(decodeUuid)),
    xinfos: decodeColumn(r, previous, 'xinfo', () => r.array(decodeOsdXinfo)),
    hbFrontAddrs: decodeColumn(r, previous, 'hbFrontAddrs', decodePackedAddrsArray),
    more: {
      nearfullRatio: r.f32(),
      fullRatio: r.f32(),
      backfillfullRatio: r.f32(),
      requireMinCompatClient: r.u8(),
      requireOsdRelease: r.u8(),
      removedSnapsQueue: field.decodePoolSnaps(r),
      crushNodeFlags: field.decodeU32ById(r),
      deviceClassFlags: field.decodeU32ById(r),
      stretchMode: structV >= OSD_V_STRETCH ? decodeStretchMode(r) : NO_STRETCH_MODE,
      rangeBlocklist: structV >= OSD_V_RANGE_BLOCKLIST ? field.decodeBlocklist(r) : new Map<never, never>(),
      allowCrimson: structV >= OSD_V_CRIMSON && r.bool(),
    },
  }
}

const decodeStretchMode = (r: Reader): StretchMode => ({
  enabled: r.bool(),
  bucketCount: r.u32(),
  degraded: r.u32(),
  recovering: r.u32(),
  bucket: r.i32(),
})

const joinSections = (r: Reader, clientPart: ClientSection, osdPart: OsdSection): OsdMap => {
  const { maxOsd } = clientPart
  const columns: readonly (readonly unknown[])[] = [
    clientPart.states,
    clientPart.weights,
    clientPart.clientAddrs,
    osdPart.hbBackAddrs,
    osdPart.infos,
    osdPart.clusterAddrs,
    osdPart.uuids,
    osdPart.xinfos,
    osdPart.hbFrontAddrs,
  ]
  if (columns.some((column) => column.length !== maxOsd)) r.bad(`vector length is not max_osd ${maxOsd}`)
  const hasPrimaryAffinity = clientPart.affinities.length > 0
  const osds = clientPart.states.map((state, i): Osd => ({
    state,
    weight: clientPart.weights[i] ?? NO_OSD.weight,
    primaryAffinity: clientPart.affinities[i] ?? NO_OSD.primaryAffinity,
    uuid: osdPart.uuids[i] ?? NO_OSD.uuid,
    info: osdPart.infos[i] ?? NO_OSD.info,
    xinfo: osdPart.xinfos[i] ?? NO_OSD.xinfo,
    clientAddrs: clientPart.clientAddrs[i] ?? NO_ADDRS,
    clusterAddrs: osdPart.clusterAddrs[i] ?? NO_ADDRS,
    hbBackAddrs: osdPart.hbBackAddrs[i] ?? NO_ADDRS,
    hbFrontAddrs: osdPart.hbFrontAddrs[i] ?? NO_ADDRS,
  }))
  return {
    ...clientPart.map,
    flags: withReleaseFlags(clientPart.map.flags, osdPart.more.requireOsdRelease),
    osds,
    hasPrimaryAffinity,
    ...clientPart.placement,
    ...clientPart.more,
    blocklist: osdPart.blocklist,
    ...osdPart.snapshot,
    ...osdPart.more,
  }
}

// Adds the flags that require_osd_release implies, whatever is stored, and removes the legacy flags that it replaces.
const withReleaseFlags = (flags: number, release: number): number => {
  const withHardLimit = release >= RELEASE.nautilus ? flags | OSDMAP_FLAG.PGLOG_HARDLIMIT : flags
  if (release < RELEASE.luminous) return withHardLimit
  return (withHardLimit & ~OSDMAP_LEGACY_REQUIRE_FLAGS) | OSDMAP_FLAG.RECOVERY_DELETES
}
