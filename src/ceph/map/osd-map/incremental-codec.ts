/**
 * The encoding of an incremental osdmap.
 *
 * Grammar: versioned 8/7 { client section versioned 8/1, osd section versioned 9/1, u32 inc_crc, u32 full_crc };
 *          client section is 9/1 with the features of release 18;
 *          osd section is 10/1 when stretch mode changes and 11/1 when the range blocklist does.
 *          inc_crc is crc32c from seed 0xffffffff over all other bytes, including full_crc;
 *          full_crc is the checksum of the full map that results.
 * Source: ceph src/osd/OSDMap.cc OSDMap::Incremental::encode, decode. Sections older than Nautilus are refused.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBigint } from '#base/ordered.ts'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import type { DecodeError } from '#ceph/codec/error.ts'
import { decodeWhole, type Reader } from '#ceph/codec/reader.ts'
import { decodeUtime, encodeUtime } from '#ceph/codec/type/utime.ts'
import { decodeUuid, encodeUuid } from '#ceph/codec/type/uuid.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import * as field from './field-codec.ts'
import type { Incremental } from './incremental.ts'
import { encodingOfFeatures, type MapEncoding } from './map-encoding.ts'
import { decodeOsdXinfo, encodeOsdXinfo } from './osd-info.ts'
import { NO_STRETCH_MODE } from './osd-map.ts'

const CLIENT_V = 8
const CLIENT_V_REEF = 9
const OSD_V = 9
const OSD_V_STRETCH = 10
const OSD_V_RANGE_BLOCKLIST = 11
const OSD_V_CRIMSON = 12
/** The values of `mutate_allow_crimson`. */
const CRIMSON_CHANGES = [undefined, true, false]
const CRC_BYTES = 4

/** Encodes `inc`. `fullCrc` is the checksum of the resulting full map; see `osdMapCrc`. */
export const incrementalBytes = (inc: Incremental, fullCrc: number): Buffer => {
  const encoding = encodingOfFeatures(inc.encodeFeatures)
  const bytes = toBytes((w) =>
    w.versioned(8, 7, () => {
      w.versioned(encoding.hasUpmapPrimaries ? CLIENT_V_REEF : CLIENT_V, 1, () => {
        encodeClientSection(w, inc, encoding)
      })
      w.versioned(osdSectionVersion(inc), 1, () => encodeOsdSection(w, inc))
      w.u32(0)
      w.u32(fullCrc)
    }),
  )
  bytes.writeUInt32LE(computeIncCrc(bytes), bytes.length - 2 * CRC_BYTES)
  return bytes
}

const computeIncCrc = (bytes: Buffer): number => {
  const crcAt = bytes.length - 2 * CRC_BYTES
  return crc32c(crc32c(CRC_SEED, bytes.subarray(0, crcAt)), bytes.subarray(crcAt + CRC_BYTES))
}

/** Reads the checksum of the resulting full map from an encoded incremental. */
export const fullCrcOf = (bytes: Buffer): number => bytes.readUInt32LE(bytes.length - CRC_BYTES)

/**
 * Decodes an incremental and verifies its checksum.
 *
 * Errors: decoding errors, and BadValue when inc_crc does not match the bytes.
 */
export const incrementalOf = (bytes: Buffer): E.Either<DecodeError, Incremental> =>
  E.flatMap((inc: Incremental): E.Either<DecodeError, Incremental> => {
    const at = bytes.length - 2 * CRC_BYTES
    const storedCrc = bytes.readUInt32LE(at)
    const actualCrc = computeIncCrc(bytes)
    if (storedCrc === actualCrc) return E.right(inc)
    return E.left({ _tag: 'BadValue', at, what: `Incremental crc ${storedCrc} instead of ${actualCrc}` })
  })(decodeWhole(decodeIncremental, bytes))

const changesRangeBlocklist = (inc: Incremental): boolean =>
  inc.newRangeBlocklist.size > 0 || inc.oldRangeBlocklist.length > 0

const osdSectionVersion = (inc: Incremental): number => {
  if (inc.newAllowCrimson !== undefined) return OSD_V_CRIMSON
  if (changesRangeBlocklist(inc)) return OSD_V_RANGE_BLOCKLIST
  return inc.changeStretchMode ? OSD_V_STRETCH : OSD_V
}

const encodeClientSection = (w: Writer, inc: Incremental, encoding: MapEncoding): void => {
  encodeUuid(w, inc.fsid)
  w.u32(inc.epoch)
  encodeUtime(w, inc.modified)
  w.i64(inc.newPoolMax)
  w.i32(inc.newFlags)
  w.blob(inc.fullmap)
  w.blob(inc.crush)
  w.i32(inc.newMaxOsd)
  field.encodePools(w, inc.newPools, encoding)
  field.encodePoolNames(w, inc.newPoolNames)
  w.set(inc.oldPools, byBigint, field.putI64)
  field.encodeOsdAddrs(w, inc.newUpClient)
  field.encodeU32ById(w, inc.newState)
  field.encodeU32ById(w, inc.newWeight)
  field.encodePgOsds(w, inc.newPgTemp)
  field.encodePgOsd(w, inc.newPrimaryTemp)
  field.encodeU32ById(w, inc.newPrimaryAffinity)
  field.encodeProfiles(w, inc.newErasureCodeProfiles)
  w.array(inc.oldErasureCodeProfiles, field.putString)
  field.encodePgOsds(w, inc.newPgUpmap)
  field.encodePgSet(w, inc.oldPgUpmap)
  field.encodePgItems(w, inc.newPgUpmapItems)
  field.encodePgSet(w, inc.oldPgUpmapItems)
  field.encodePoolSnaps(w, inc.newRemovedSnaps)
  field.encodePoolSnaps(w, inc.newPurgedSnaps)
  encodeUtime(w, inc.newLastUpChange)
  encodeUtime(w, inc.newLastInChange)
  if (!encoding.hasUpmapPrimaries) return
  field.encodePgOsd(w, inc.newPgUpmapPrimaries)
  field.encodePgSet(w, inc.oldPgUpmapPrimaries)
}

const encodeOsdSection = (w: Writer, inc: Incremental): void => {
  field.encodeOsdAddrs(w, inc.newHbBackUp)
  field.encodeU32ById(w, inc.newUpThru)
  field.encodeById(w, inc.newLastCleanInterval, (out, [begin, end]) => {
    out.u32(begin)
    out.u32(end)
  })
  field.encodeU32ById(w, inc.newLost)
  field.encodeBlocklist(w, inc.newBlocklist)
  w.array(inc.oldBlocklist, field.encodeAddrKey)
  field.encodeOsdAddrs(w, inc.newUpCluster)
  w.string(inc.clusterSnapshot)
  field.encodeById(w, inc.newUuid, encodeUuid)
  field.encodeById(w, inc.newXinfo, encodeOsdXinfo)
  field.encodeOsdAddrs(w, inc.newHbFrontUp)
  w.u64(inc.encodeFeatures)
  w.f32(inc.newNearfullRatio)
  w.f32(inc.newFullRatio)
  w.f32(inc.newBackfillfullRatio)
  w.u8(inc.newRequireMinCompatClient)
  w.u8(inc.newRequireOsdRelease)
  field.encodeU32ById(w, inc.newCrushNodeFlags)
  field.encodeU32ById(w, inc.newDeviceClassFlags)
  const version = osdSectionVersion(inc)
  if (version >= OSD_V_STRETCH) encodeStretchChange(w, inc)
  if (version >= OSD_V_RANGE_BLOCKLIST) {
    field.encodeBlocklist(w, inc.newRangeBlocklist)
    w.array(inc.oldRangeBlocklist, field.encodeAddrKey)
  }
  if (version >= OSD_V_CRIMSON) w.u8(CRIMSON_CHANGES.indexOf(inc.newAllowCrimson))
}

const encodeStretchChange = (w: Writer, inc: Incremental): void => {
  w.bool(inc.changeStretchMode)
  w.u32(inc.newStretchMode.bucketCount)
  w.u32(inc.newStretchMode.degraded)
  w.u32(inc.newStretchMode.recovering)
  w.i32(inc.newStretchMode.bucket)
  w.bool(inc.newStretchMode.enabled)
}

/** Decodes an incremental without verifying its checksum; see `incrementalOf`. */
export const decodeIncremental = (r: Reader): Incremental =>
  markIfSkipped(r, () =>
    r.versioned(8, (structV) => {
      if (!r.failed && structV < 8) r.bad(`unsupported OSDMap::Incremental version ${structV}`)
      const clientPart = r.versioned(CLIENT_V_REEF, (clientV) => decodeClientSection(r, clientV))
      const osdPart = r.versioned(OSD_V_CRIMSON, (osdV) => decodeOsdSection(r, osdV))
      r.u32()
      r.u32()
      return { ...clientPart, ...osdPart }
    }),
  )

const decodeClientSection = (r: Reader, structV: number) => {
  if (!r.failed && structV < CLIENT_V) r.bad(`unsupported Incremental client section version ${structV}`)
  const fields = {
    fsid: decodeUuid(r),
    epoch: r.u32(),
    modified: decodeUtime(r),
    newPoolMax: r.i64(),
    newFlags: r.i32(),
    fullmap: r.blob(),
    crush: r.blob(),
    newMaxOsd: r.i32(),
    newPools: field.decodePools(r),
    newPoolNames: field.decodePoolNames(r),
    oldPools: r.set(r.i64),
    newUpClient: field.decodeOsdAddrs(r),
    newState: field.decodeU32ById(r),
    newWeight: field.decodeU32ById(r),
    newPgTemp: field.decodePgOsds(r),
    newPrimaryTemp: field.decodePgOsd(r),
    newPrimaryAffinity: field.decodeU32ById(r),
    newErasureCodeProfiles: field.decodeProfiles(r),
    oldErasureCodeProfiles: r.array(r.string),
    newPgUpmap: field.decodePgOsds(r),
    oldPgUpmap: field.decodePgSet(r),
    newPgUpmapItems: field.decodePgItems(r),
    oldPgUpmapItems: field.decodePgSet(r),
    newRemovedSnaps: field.decodePoolSnaps(r),
    newPurgedSnaps: field.decodePoolSnaps(r),
    newLastUpChange: decodeUtime(r),
    newLastInChange: decodeUtime(r),
  }
  const hasPrimaries = structV >= CLIENT_V_REEF
  return {
    ...fields,
    newPgUpmapPrimaries: hasPrimaries ? field.decodePgOsd(r) : new Map<never, never>(),
    oldPgUpmapPrimaries: hasPrimaries ? field.decodePgSet(r) : new Set<never>(),
  }
}

const decodeOsdSection = (r: Reader, structV: number) => {
  if (!r.failed && structV < OSD_V) r.bad(`unsupported Incremental osd section version ${structV}`)
  const fields = {
    newHbBackUp: field.decodeOsdAddrs(r),
    newUpThru: field.decodeU32ById(r),
    newLastCleanInterval: r.map(r.i32, (item) => [item.u32(), item.u32()] as const),
    newLost: field.decodeU32ById(r),
    newBlocklist: field.decodeBlocklist(r),
    oldBlocklist: r.array(field.decodeAddrKey),
    newUpCluster: field.decodeOsdAddrs(r),
    clusterSnapshot: r.string(),
    newUuid: r.map(r.i32, decodeUuid),
    newXinfo: r.map(r.i32, decodeOsdXinfo),
    newHbFrontUp: field.decodeOsdAddrs(r),
    encodeFeatures: r.u64(),
    newNearfullRatio: r.f32(),
    newFullRatio: r.f32(),
    newBackfillfullRatio: r.f32(),
    newRequireMinCompatClient: r.u8(),
    newRequireOsdRelease: r.u8(),
    newCrushNodeFlags: field.decodeU32ById(r),
    newDeviceClassFlags: field.decodeU32ById(r),
  }
  const hasRangeBlocklist = structV >= OSD_V_RANGE_BLOCKLIST
  return {
    ...fields,
    ...(structV >= OSD_V_STRETCH ? decodeStretchChange(r) : NO_STRETCH_CHANGE),
    newRangeBlocklist: hasRangeBlocklist ? field.decodeBlocklist(r) : new Map<never, never>(),
    oldRangeBlocklist: hasRangeBlocklist ? r.array(field.decodeAddrKey) : [],
    ...(structV >= OSD_V_CRIMSON && { newAllowCrimson: CRIMSON_CHANGES[r.u8()] }),
  }
}

const NO_STRETCH_CHANGE = { changeStretchMode: false, newStretchMode: NO_STRETCH_MODE }

const decodeStretchChange = (r: Reader) => ({
  changeStretchMode: r.bool(),
  newStretchMode: {
    bucketCount: r.u32(),
    degraded: r.u32(),
    recovering: r.u32(),
    bucket: r.i32(),
    enabled: r.bool(),
  },
})
