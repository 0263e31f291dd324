/**
 * The MESSAGE frame: header, front, middle, data.
 *
 * Grammar of the header, 41 bytes: u64 seq, u64 tid, u16 type, u16 priority, u16 version, u32 data pre-padding,
 *          u16 data offset, u64 ack seq, u8 flags, u16 compat version, u16 reserved.
 * Pre-padding, offset and reserved are written as 0, as all supported peers do, and ignored when read.
 * Source:  ceph src/include/msgr.h ceph_msg_header2.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { DecodeError } from '#ceph/codec/error.ts'
import { readU64, writeU64 } from '#ceph/codec/int64.ts'
import type { RawMessage } from '#ceph/message/raw.ts'

export const MESSAGE_TAG = 17
export const HEADER_BYTES = 41
const NO_BYTES = Buffer.alloc(0)

/** The flags that every sender sets: complete, and without crcs of its own. Source: ceph CEPH_MSG_FOOTER_COMPLETE, _NOCRC. */
export const MESSAGE_FLAGS = 3

export interface MessageFrame {
  readonly _tag: 'MESSAGE'
  readonly message: RawMessage
  /** The sequence number of the last message that the sender has received on this connection. */
  readonly ackSeq: bigint
  readonly flags: number
  /** Set to the frame's size if it was too large; `message` then contains only its header. */
  readonly skippedBytes?: number
}

/** Decodes a MESSAGE frame; the payload segments are views of the input. Errors: Truncated if the header segment is too short. */
export const decodeMessageFrame = (segments: readonly Buffer[]): E.Either<DecodeError, MessageFrame> => {
  const [header = NO_BYTES, front = NO_BYTES, middle = NO_BYTES, data = NO_BYTES] = segments
  if (header.length < HEADER_BYTES)
    return E.left({ _tag: 'Truncated', at: 0, need: HEADER_BYTES, have: header.length })
  const message: RawMessage = {
    seq: readU64(header, 0),
    tid: readU64(header, 8),
    type: header.readUInt16LE(16),
    priority: header.readUInt16LE(18),
    version: header.readUInt16LE(20),
    compat: header.readUInt16LE(37),
    front,
    middle,
    data,
  }
  return E.right({
    _tag: 'MESSAGE',
    message,
    ackSeq: readU64(header, 28),
    flags: header.readUInt8(36),
  })
}

/** The four segments of the frame; the framer drops empty ones at the end. */
export const messageSegments = ({ message, ackSeq, flags }: MessageFrame): readonly Buffer[] => {
  const header = Buffer.allocUnsafe(HEADER_BYTES)
  writeU64(header, 0, message.seq)
  writeU64(header, 8, message.tid)
  header.writeUInt16LE(message.type, 16)
  header.writeUInt16LE(message.priority, 18)
  header.writeUInt16LE(message.version, 20)
  header.writeUInt32LE(0, 22)
  header.writeUInt16LE(0, 26)
  writeU64(header, 28, ackSeq)
  header.writeUInt8(flags, 36)
  header.writeUInt16LE(message.compat, 37)
  header.writeUInt16LE(0, 39)
  return [header, message.front, message.middle, message.data]
}
