/**
 * The per-OSD history in the osdmap: osd_info_t and osd_xinfo_t.
 *
 * Grammar: osd_info_t = u8 1, u32 last_clean_begin, last_clean_end, up_from, up_thru, down_at, lost_at.
 *          osd_xinfo_t = versioned 4/1 { utime down_stamp, u32 laggy_probability, u32 laggy_interval, u64 features,
 *          u32 old_weight, utime last_purged_snaps_scrub, u32 dead_epoch }.
 * Source: ceph src/osd/OSDMap.cc osd_info_t, osd_xinfo_t.
 */
import { writeU64 } from '#ceph/codec/int64.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { decodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Writer } from '#ceph/codec/writer.ts'

/** The up and down history of an OSD (osd_info_t). All fields are osdmap epochs. */
export interface OsdInfo {
  /** The last interval that ended with a clean shutdown: [begin, end). */
  readonly lastCleanBegin: number
  readonly lastCleanEnd: number
  readonly upFrom: number
  readonly upThru: number
  readonly downAt: number
  readonly lostAt: number
}

export const NO_OSD_INFO: OsdInfo = {
  lastCleanBegin: 0,
  lastCleanEnd: 0,
  upFrom: 0,
  upThru: 0,
  downAt: 0,
  lostAt: 0,
}

const INFO_V = 1

export const decodeOsdInfo = (r: Reader): OsdInfo => {
  const structV = r.u8()
  if (!r.failed && structV !== INFO_V) r.bad(`unsupported osd_info_t version ${structV}`)
  return {
    lastCleanBegin: r.u32(),
    lastCleanEnd: r.u32(),
    upFrom: r.u32(),
    upThru: r.u32(),
    downAt: r.u32(),
    lostAt: r.u32(),
  }
}

export const INFO_BYTES = 25

/** Writes the encoding, which has INFO_BYTES bytes, at offset `at`. */
export const writeOsdInfo = (bytes: Buffer, at: number, info: OsdInfo): void => {
  bytes.writeUInt8(INFO_V, at)
  bytes.writeUInt32LE(info.lastCleanBegin, at + 1)
  bytes.writeUInt32LE(info.lastCleanEnd, at + 5)
  bytes.writeUInt32LE(info.upFrom, at + 9)
  bytes.writeUInt32LE(info.upThru, at + 13)
  bytes.writeUInt32LE(info.downAt, at + 17)
  bytes.writeUInt32LE(info.lostAt, at + 21)
}

export const encodeOsdInfo = (w: Writer, info: OsdInfo): void => {
  w.fixed(INFO_BYTES, (bytes, at) => {
    writeOsdInfo(bytes, at, info)
  })
}

export interface OsdXinfo {
  readonly downStamp: Utime
  /** The probability, as a float32, that the OSD is merely slow when it is marked down. */
  readonly laggyProbability: number
  readonly laggyIntervalSec: number
  readonly features: bigint
  /** Weight to restore when the OSD is marked in again. */
  readonly oldWeight: number
  readonly lastPurgedSnapsScrub: Utime
  readonly deadEpoch: number
}

export const NO_OSD_XINFO: OsdXinfo = {
  downStamp: UTIME_ZERO,
  laggyProbability: 0,
  laggyIntervalSec: 0,
  features: 0n,
  oldWeight: 0,
  lastPurgedSnapsScrub: UTIME_ZERO,
  deadEpoch: 0,
}

// The scale of an encoded probability. Ceph multiplies by float(0xffffffff), which is 2^32.
const PROBABILITY_ONE = 2 ** 32

// Converts a probability to a u32 in single precision, and truncates it as Ceph does on x86, where 1.0 becomes 0.
const encodeProbability = (probability: number): number =>
  Math.trunc(Math.fround(Math.fround(probability) * PROBABILITY_ONE)) % PROBABILITY_ONE

export const decodeOsdXinfo = (r: Reader): OsdXinfo =>
  r.versioned(4, (structV) => ({
    downStamp: decodeUtime(r),
    laggyProbability: Math.fround(Math.fround(r.u32()) / PROBABILITY_ONE),
    laggyIntervalSec: r.u32(),
    features: structV >= 2 ? r.u64() : 0n,
    oldWeight: structV >= 3 ? r.u32() : 0,
    lastPurgedSnapsScrub: structV >= 4 ? decodeUtime(r) : UTIME_ZERO,
    deadEpoch: structV >= 4 ? r.u32() : 0,
  }))

export const XINFO_BYTES = 46
const XINFO_V = 4
const ENVELOPE_BYTES = 6

/** Writes the encoding, which has XINFO_BYTES bytes, at offset `at`. */
export const writeOsdXinfo = (bytes: Buffer, at: number, xinfo: OsdXinfo): void => {
  bytes.writeUInt8(XINFO_V, at)
  bytes.writeUInt8(1, at + 1)
  bytes.writeUInt32LE(XINFO_BYTES - ENVELOPE_BYTES, at + 2)
  bytes.writeUInt32LE(xinfo.downStamp.sec, at + 6)
  bytes.writeUInt32LE(xinfo.downStamp.nsec, at + 10)
  bytes.writeUInt32LE(encodeProbability(xinfo.laggyProbability), at + 14)
  bytes.writeUInt32LE(xinfo.laggyIntervalSec, at + 18)
  writeU64(bytes, at + 22, xinfo.features)
  bytes.writeUInt32LE(xinfo.oldWeight, at + 30)
  bytes.writeUInt32LE(xinfo.lastPurgedSnapsScrub.sec, at + 34)
  bytes.writeUInt32LE(xinfo.lastPurgedSnapsScrub.nsec, at + 38)
  bytes.writeUInt32LE(xinfo.deadEpoch, at + 42)
}

export const encodeOsdXinfo = (w: Writer, xinfo: OsdXinfo): void => {
  w.fixed(XINFO_BYTES, (bytes, at) => {
    writeOsdXinfo(bytes, at, xinfo)
  })
}
