/**
 * The encoding of a full OSDMap. All monitors and OSDs must produce the same bytes, because incrementals contain their checksum.
 *
 * Grammar: versioned 8/7 { client section versioned 9/1, osd section versioned 9/1, u32 crc };
 *          client section is 10/1 when require_osd_release is 18 or newer;
 *          osd section is 10/1 in stretch mode and 11/1 with range blocklist entries.
 *          crc is crc32c from seed 0xffffffff over everything from the first byte to the crc.
 * Source: ceph src/osd/OSDMap.cc OSDMap::encode, decode. Sections older than Nautilus are refused.
 */
import * as E from 'fp-ts/lib/Either.js'
import { memoize } from '../../base/memo.ts'
import { CRC_SEED, crc32c } from '../../codec/crc32c.ts'
import type { DecodeError } from '../../codec/error.ts'
import { decodeFrom, decodeWhole, type Reader } from '../../codec/reader.ts'
import { decodePackedAddrsArray, NO_ADDRS } from '../../codec/type/packed-addrs.ts'
import { decodeUtime, encodeUtime } from '../../codec/type/utime.ts'
import { decodeUuid, encodeUuid } from '../../codec/type/uuid.ts'
import { encoded, encodedOnce, versionedPieces, type Writer } from '../../codec/writer.ts'
import { decodeCrushMap, crushMapBytes } from '../crush/codec.ts'
import type { CrushMap } from '../crush/crush-map.ts'
import { RELEASE } from '../../codec/type/release.ts'
import { OSDMAP_FLAG, OSDMAP_LEGACY_REQUIRE_FLAGS } from './constant.ts'
import {
  type DecodeExceptions,
  decodeExceptions,
  decodePackedExceptions,
  exceptionBytes,
  ONE_OSD,
  OSD_LIST,
  OSD_PAIRS,
} from './exceptions.ts'
import * as field from './field-codec.ts'
import { formOfFeatures, type MapForm, mapFeaturesOf } from './map-form.ts'
import { type ColumnBytes, type ColumnName, noteReplaced, osdColumns } from './osd-column.ts'
import { decodeOsdInfo, decodeOsdXinfo } from './osd-info.ts'
import { NO_OSD, NO_STRETCH_MODE, type Osd, type OsdMap, type StretchMode } from './osd-map.ts'

const CLIENT_V = 9
const CLIENT_V_REEF = 10
const OSD_V = 9
const OSD_V_STRETCH = 10
const OSD_V_RANGE_BLOCKLIST = 11
const CRC_BYTES = 4
const NO_ELEMENTS = Buffer.alloc(4)

/**
 * The bytes of `map` with their checksum, by default encoded with the features that all monitors and OSDs use. The bytes for
 * a peer that lacks some of these features have another checksum.
 */
export const osdMapBytes = (map: OsdMap, features = mapFeaturesOf(map.requireOsdRelease)): Buffer => {
  const pieces = osdMapPieces(map, features)
  const crc = encoded((w) => void w.u32(crcOfPieces(pieces)))
  return Buffer.concat([...pieces, crc])
}

/** The checksum that `osdMapBytes` ends with, without joining the bytes. */
export const osdMapChecksum = (map: OsdMap): number =>
  crcOfPieces(osdMapPieces(map, mapFeaturesOf(map.requireOsdRelease)))

const crcOfPieces = (pieces: readonly Buffer[]): number =>
  pieces.reduce((crc, piece) => crc32c(crc, piece), CRC_SEED)

// The encoded map without its checksum, in chunks.
const osdMapPieces = (map: OsdMap, features: bigint): readonly Buffer[] => {
  const columns = osdColumns(map.osds)
  const wanted = formOfFeatures(features)
  // Existing upmap primaries are encoded for every client: one that did not see them would use the wrong primary.
  const form = { ...wanted, hasUpmapPrimaries: wanted.hasUpmapPrimaries || map.pgUpmapPrimaries.size > 0 }
  const clientV = form.hasUpmapPrimaries ? CLIENT_V_REEF : CLIENT_V
  const sections = [
    ...versionedPieces(clientV, 1, clientSection(map, columns, form)),
    ...versionedPieces(osdSectionVersion(map), 1, osdSection(map, columns)),
  ]
  return versionedPieces(8, 7, sections, CRC_BYTES)
}

/** The checksum at the end of a full map's bytes: `full_crc` of the incremental that leads to it. */
export const osdMapCrc = (bytes: Buffer): number => bytes.readUInt32LE(bytes.length - CRC_BYTES)

/**
 * Decodes a full map and verifies its checksum.
 *
 * Errors: decoding errors, and BadValue when the checksum does not match the bytes.
 */
export const osdMapOf = (bytes: Buffer): E.Either<DecodeError, OsdMap> => checkedMap(bytes, PLAIN)

/**
 * Like `osdMapOf`, but keeps large upmap and temporary-mapping tables packed, as a monitor does; see `PackedGroups`. Most of a large map
 * is the same in all epochs, so parts that have the same bytes as in `like` are shared with it, together with their cached results.
 */
export const packedOsdMapOf = (bytes: Buffer, like?: OsdMap): E.Either<DecodeError, OsdMap> =>
  checkedMap(bytes, { exceptions: decodePackedExceptions, like })

interface Decoding {
  readonly exceptions: DecodeExceptions
  readonly like: OsdMap | undefined
}

const PLAIN: Decoding = { exceptions: decodeExceptions, like: undefined }

const checkedMap = (bytes: Buffer, how: Decoding): E.Either<DecodeError, OsdMap> =>
  E.flatMap((map: OsdMap): E.Either<DecodeError, OsdMap> => {
    const actual = crc32c(CRC_SEED, bytes.subarray(0, bytes.length - CRC_BYTES))
    const what = `OSDMap crc ${osdMapCrc(bytes)} instead of ${actual}`
    return actual === osdMapCrc(bytes)
      ? E.right(map)
      : E.left({ _tag: 'BadValue', at: bytes.length - CRC_BYTES, what })
  })(decodeWhole((r) => decodeWith(r, how), bytes))

const osdSectionVersion = (map: OsdMap): number => {
  if (map.rangeBlocklist.size > 0) return OSD_V_RANGE_BLOCKLIST
  return map.stretchMode.enabled ? OSD_V_STRETCH : OSD_V
}

type Columns = readonly ColumnBytes[]

// An encoded vector: its length, then one element for each OSD.
const vector = (map: OsdMap, columns: Columns, name: ColumnName): readonly Buffer[] => [
  encoded((w) => void w.u32(map.osds.length)),
  ...columns.map((run) => run[name]),
]

const clientSection = (map: OsdMap, columns: Columns, form: MapForm): readonly Buffer[] => [
  encoded((w) => {
    encodeUuid(w, map.fsid)
    w.u32(map.epoch)
    encodeUtime(w, map.created)
    encodeUtime(w, map.modified)
    field.encodePools(w, map.pools, form)
    field.encodePoolNames(w, map.poolNames)
    w.i32(map.poolMax)
    w.u32(map.flags)
    w.i32(map.osds.length)
  }),
  ...vector(map, columns, 'state'),
  ...vector(map, columns, 'weight'),
  ...vector(map, columns, 'clientAddrs'),
  exceptionBytes(map.pgTemp, OSD_LIST),
  exceptionBytes(map.primaryTemp, ONE_OSD),
  ...(map.hasPrimaryAffinity ? vector(map, columns, 'primaryAffinity') : [NO_ELEMENTS]),
  ...crushPieces(map.crush),
  encoded((w) => {
    field.encodeProfiles(w, map.erasureCodeProfiles)
  }),
  exceptionBytes(map.pgUpmap, OSD_LIST),
  exceptionBytes(map.pgUpmapItems, OSD_PAIRS),
  encoded((w) => {
    w.u32(map.crushVersion)
    field.encodePoolSnaps(w, map.newRemovedSnaps)
    field.encodePoolSnaps(w, map.newPurgedSnaps)
    encodeUtime(w, map.lastUpChange)
    encodeUtime(w, map.lastInChange)
  }),
  ...(form.hasUpmapPrimaries ? [exceptionBytes(map.pgUpmapPrimaries, ONE_OSD)] : []),
]

const osdSection = (map: OsdMap, columns: Columns): readonly Buffer[] => [
  ...vector(map, columns, 'hbBackAddrs'),
  ...vector(map, columns, 'info'),
  blocklistBytes(map.blocklist),
  ...vector(map, columns, 'clusterAddrs'),
  encoded((w) => {
    w.u32(map.clusterSnapshotEpoch)
    w.string(map.clusterSnapshot)
  }),
  ...vector(map, columns, 'uuid'),
  ...vector(map, columns, 'xinfo'),
  ...vector(map, columns, 'hbFrontAddrs'),
  encoded((w) => {
    encodeRest(w, map)
  }),
]

// Cached, because after a power failure the blocklist has an entry for each CephFS or RBD client.
const blocklistBytes = encodedOnce(field.encodeBlocklist)

const encodeRest = (w: Writer, map: OsdMap): void => {
  w.f32(map.nearfullRatio)
  w.f32(map.fullRatio)
  w.f32(map.backfillfullRatio)
  w.u8(map.requireMinCompatClient)
  w.u8(map.requireOsdRelease)
  field.encodePoolSnaps(w, map.removedSnapsQueue)
  field.encodeFlagsByNumber(w, map.crushNodeFlags)
  field.encodeFlagsByNumber(w, map.deviceClassFlags)
  const version = osdSectionVersion(map)
  if (version >= OSD_V_STRETCH) encodeStretchMode(w, map.stretchMode)
  if (version >= OSD_V_RANGE_BLOCKLIST) field.encodeBlocklist(w, map.rangeBlocklist)
}

const encodeStretchMode = (w: Writer, stretch: StretchMode): void => {
  w.bool(stretch.enabled)
  w.u32(stretch.bucketCount)
  w.u32(stretch.degraded)
  w.u32(stretch.recovering)
  w.i32(stretch.bucket)
}

/** Length and bytes of a CRUSH map, which changes rarely and is part of every full map. */
export const crushPieces = memoize((crush: CrushMap): readonly Buffer[] => {
  const bytes = crushMapBytes(crush)
  return [encoded((w) => void w.u32(bytes.length)), bytes]
})

/** Decodes a full map without verifying its checksum; see `osdMapOf`. */
export const decodeOsdMap = (r: Reader): OsdMap => decodeWith(r, PLAIN)

const decodeWith = (r: Reader, how: Decoding): OsdMap =>
  r.versioned(8, (structV) => {
    if (!r.failed && structV < 8) r.bad(`unsupported OSDMap version ${structV}`)
    const client = r.versioned(CLIENT_V_REEF, (clientV) => decodeClientSection(r, clientV, how))
    const rest = r.versioned(OSD_V_RANGE_BLOCKLIST, (osdV) => decodeOsdSection(r, osdV, how))
    r.u32()
    const map = joinSections(r, client, rest)
    if (how.like !== undefined) noteReplaced(how.like.osds, map.osds)
    return map
  })

/** Skips `pieces` if the reader's next bytes equal them, and returns whether it did. */
const skipped = (r: Reader, pieces: readonly Buffer[]): boolean => {
  const ahead = r.ahead()
  let at = 0
  if (!pieces.every((piece) => piece.equals(ahead.subarray(at, (at += piece.length))))) return false
  r.skip(at)
  return true
}

const decodeColumn = <N extends ColumnName>(
  r: Reader,
  like: OsdMap | undefined,
  name: N,
  decode: (r: Reader) => readonly Osd[N][],
): readonly Osd[N][] =>
  like !== undefined && skipped(r, vector(like, osdColumns(like.osds), name))
    ? like.osds.map((osd) => osd[name])
    : decode(r)

type ClientSection = ReturnType<typeof decodeClientSection>
type OsdSection = ReturnType<typeof decodeOsdSection>

const decodeClientSection = (r: Reader, structV: number, { exceptions, like }: Decoding) => {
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
    clientAddrs: decodeColumn(r, like, 'clientAddrs', decodePackedAddrsArray),
    placement: { pgTemp: exceptions(r, OSD_LIST), primaryTemp: exceptions(r, ONE_OSD) },
    affinities: r.array(r.u32),
    more: {
      crush: like !== undefined && skipped(r, crushPieces(like.crush)) ? like.crush : decodeEmbeddedCrush(r),
      erasureCodeProfiles: field.decodeProfiles(r),
      pgUpmap: exceptions(r, OSD_LIST),
      pgUpmapItems: exceptions(r, OSD_PAIRS),
      crushVersion: r.u32(),
      newRemovedSnaps: field.decodePoolSnaps(r),
      newPurgedSnaps: field.decodePoolSnaps(r),
      lastUpChange: decodeUtime(r),
      lastInChange: decodeUtime(r),
      pgUpmapPrimaries: structV >= CLIENT_V_REEF ? exceptions(r, ONE_OSD) : NO_PRIMARIES,
    },
  }
}

const NO_PRIMARIES: OsdMap['pgUpmapPrimaries'] = new Map()

const decodeEmbeddedCrush = (r: Reader): CrushMap => {
  const blob = r.blob()
  const crush = decodeFrom(decodeCrushMap, blob)
  if (E.isRight(crush)) return crush.right
  r.fail(crush.left)
  return NO_CRUSH
}

// Placeholder after a failed decode, whose value is never used.
const NO_CRUSH = {} as CrushMap

const decodeOsdSection = (r: Reader, structV: number, { like }: Decoding) => {
  if (!r.failed && structV < OSD_V) r.bad(`unsupported OSDMap osd section version ${structV}`)
  return {
    hbBackAddrs: decodeColumn(r, like, 'hbBackAddrs', decodePackedAddrsArray),
    infos: decodeColumn(r, like, 'info', () => r.array(decodeOsdInfo)),
    blocklist: field.decodeBlocklist(r),
    clusterAddrs: decodeColumn(r, like, 'clusterAddrs', decodePackedAddrsArray),
    snapshot: { clusterSnapshotEpoch: r.u32(), clusterSnapshot: r.string() },
    uuids: decodeColumn(r, like, 'uuid', () => r.array(decodeUuid)),
    xinfos: decodeColumn(r, like, 'xinfo', () => r.array(decodeOsdXinfo)),
    hbFrontAddrs: decodeColumn(r, like, 'hbFrontAddrs', decodePackedAddrsArray),
    more: {
      nearfullRatio: r.f32(),
      fullRatio: r.f32(),
      backfillfullRatio: r.f32(),
      requireMinCompatClient: r.u8(),
      requireOsdRelease: r.u8(),
      removedSnapsQueue: field.decodePoolSnaps(r),
      crushNodeFlags: field.decodeFlagsByNumber(r),
      deviceClassFlags: field.decodeFlagsByNumber(r),
      stretchMode: structV >= OSD_V_STRETCH ? decodeStretchMode(r) : NO_STRETCH_MODE,
      rangeBlocklist: structV >= OSD_V_RANGE_BLOCKLIST ? field.decodeBlocklist(r) : new Map<never, never>(),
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

const joinSections = (r: Reader, client: ClientSection, rest: OsdSection): OsdMap => {
  const { maxOsd } = client
  const columns: readonly (readonly unknown[])[] = [
    client.states,
    client.weights,
    client.clientAddrs,
    rest.hbBackAddrs,
    rest.infos,
    rest.clusterAddrs,
    rest.uuids,
    rest.xinfos,
    rest.hbFrontAddrs,
  ]
  if (columns.some((column) => column.length !== maxOsd)) r.bad(`vector length is not max_osd ${maxOsd}`)
  const hasPrimaryAffinity = client.affinities.length > 0
  const osds = client.states.map((state, i): Osd => ({
    state,
    weight: client.weights[i] ?? NO_OSD.weight,
    primaryAffinity: client.affinities[i] ?? NO_OSD.primaryAffinity,
    uuid: rest.uuids[i] ?? NO_OSD.uuid,
    info: rest.infos[i] ?? NO_OSD.info,
    xinfo: rest.xinfos[i] ?? NO_OSD.xinfo,
    clientAddrs: client.clientAddrs[i] ?? NO_ADDRS,
    clusterAddrs: rest.clusterAddrs[i] ?? NO_ADDRS,
    hbBackAddrs: rest.hbBackAddrs[i] ?? NO_ADDRS,
    hbFrontAddrs: rest.hbFrontAddrs[i] ?? NO_ADDRS,
  }))
  return {
    ...client.map,
    flags: flagsOfRelease(client.map.flags, rest.more.requireOsdRelease),
    osds,
    hasPrimaryAffinity,
    ...client.placement,
    ...client.more,
    blocklist: rest.blocklist,
    ...rest.snapshot,
    ...rest.more,
  }
}

// Maps of these releases always have these flags, whatever is stored.
const flagsOfRelease = (flags: number, release: number): number => {
  const limit = release >= RELEASE.nautilus ? flags | OSDMAP_FLAG.PGLOG_HARDLIMIT : flags
  if (release < RELEASE.luminous) return limit
  return (limit & ~OSDMAP_LEGACY_REQUIRE_FLAGS) | OSDMAP_FLAG.RECOVERY_DELETES
}
