/**
 * A message inside a message, as MForward and MRoute carry it: in the encoding of msgr v1, with
 * the name of its original sender and with checksums.
 *
 * Grammar: message header (ceph/codec/type/message-header.ts), footer = { u32 front crc, u32 middle crc, u32 data crc,
 *          u8 flags }, blob front, blob middle, blob data. Every crc has seed 0.
 * Source: ceph src/msg/Message.cc encode_message, decode_message.
 */
import { crc32c } from '../codec/crc32c.ts'
import type { Reader } from '../codec/reader.ts'
import type { EntityNumber } from '../codec/type/entity-name.ts'
import { decodeMessageHeader, encodeMessageHeader, MESSAGE_CRC_SEED } from '../codec/type/message-header.ts'
import type { Writer } from '../codec/writer.ts'
import type { RawMessage } from './raw.ts'

export interface EmbeddedMessage {
  /** The original sender, such as `osd.3`. */
  readonly src: EntityNumber
  readonly message: RawMessage
}

const CEPH_MSG_FOOTER_COMPLETE = 1

/**
 * Reads one embedded message. Checksums are not verified, as in Ceph: the enclosing frame has its own.
 *
 * Errors: BadValue when a segment's length differs from the header's.
 */
export const decodeEmbedded = (r: Reader): EmbeddedMessage => {
  const { src, frontBytes, middleBytes, dataBytes, ...head } = decodeMessageHeader(r)
  decodeFooter(r)
  const [front, middle, data] = [r.blob(), r.blob(), r.blob()]
  const lengthsMatch =
    front.length === frontBytes && middle.length === middleBytes && data.length === dataBytes
  if (!r.failed && !lengthsMatch) r.bad('embedded message whose segments differ from its header')
  return { src, message: { ...head, front, middle, data } }
}

const decodeFooter = (r: Reader): void => {
  r.u32()
  r.u32()
  r.u32()
  r.u8()
}

export const encodeEmbedded = (w: Writer, { src, message }: EmbeddedMessage): void => {
  const { front, middle, data } = message
  encodeMessageHeader(w, {
    ...message,
    frontBytes: front.length,
    middleBytes: middle.length,
    dataBytes: data.length,
    src,
  })
  const segments = [front, middle, data]
  for (const segment of segments) w.u32(crc32c(MESSAGE_CRC_SEED, segment))
  w.u8(CEPH_MSG_FOOTER_COMPLETE)
  for (const segment of segments) w.blob(segment)
}
