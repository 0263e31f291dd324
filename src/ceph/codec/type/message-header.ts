/**
 * The message header of msgr v1, the legacy protocol. Monitors still wrap forwarded messages in it.
 *
 * Grammar: u64 seq, u64 tid, u16 type, u16 priority, u16 version, u32 front length, u32 middle length,
 *          u32 data length, u16 data offset, entity_name_t src, u16 compat, u16 reserved, u32 crc.
 * The crc covers the 49 bytes before it, with seed 0. Offset and reserved are written as 0, and ignored when read.
 * Source:  ceph src/include/msgr.h ceph_msg_header.
 */
import { crc32c } from '../crc32c.ts'
import type { Reader } from '../reader.ts'
import { toBytes, type Writer } from '../writer.ts'
import { decodeEntityNumber, encodeEntityNumber, type EntityNumber } from './entity-name.ts'

export interface MessageHeader {
  readonly seq: bigint
  readonly tid: bigint
  readonly type: number
  readonly priority: number
  readonly version: number
  readonly frontBytes: number
  readonly middleBytes: number
  readonly dataBytes: number
  readonly src: EntityNumber
  readonly compat: number
}

export const MESSAGE_HEADER_BYTES = 53
/** The seed of all crcs in a legacy message. */
export const MESSAGE_CRC_SEED = 0
const CRC_BYTES = 4

export const encodeMessageHeader = (w: Writer, header: MessageHeader): void => {
  const bytes = toBytes((h) => {
    h.u64(header.seq)
    h.u64(header.tid)
    h.u16(header.type)
    h.u16(header.priority)
    h.u16(header.version)
    h.u32(header.frontBytes)
    h.u32(header.middleBytes)
    h.u32(header.dataBytes)
    h.u16(0)
    encodeEntityNumber(h, header.src)
    h.u16(header.compat)
    h.u16(0)
  })
  w.raw(bytes)
  w.u32(crc32c(MESSAGE_CRC_SEED, bytes))
}

/** Decodes a header without verifying its crc; see `isHeaderIntact`. */
export const decodeMessageHeader = (r: Reader): MessageHeader => {
  const head = { seq: r.u64(), tid: r.u64(), type: r.u16(), priority: r.u16(), version: r.u16() }
  const lengths = { frontBytes: r.u32(), middleBytes: r.u32(), dataBytes: r.u32() }
  r.u16()
  const src = decodeEntityNumber(r)
  const compat = r.u16()
  r.u16()
  r.u32()
  return { ...head, ...lengths, src, compat }
}

/** Returns whether the crc of a header of MESSAGE_HEADER_BYTES is correct. */
export const isHeaderIntact = (bytes: Buffer): boolean => {
  const end = MESSAGE_HEADER_BYTES - CRC_BYTES
  return crc32c(MESSAGE_CRC_SEED, bytes.subarray(0, end)) === bytes.readUInt32LE(end)
}
