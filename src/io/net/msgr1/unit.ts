/**
 * Reads and writes the units of an open legacy connection, which correspond to frames in msgr v2. Each unit is a tag and a body.
 *
 * Grammar: 7, message header, front, middle, data, footer { u32 front crc, u32 middle crc, u32 data crc,
 *             u64 signature, u8 flags }
 *          | 8, u64 seq                                 acknowledgement
 *          | 9                                          keepalive of the oldest peers
 *          | 14, utime | 15, utime                      keepalive, and its acknowledgement
 * Every crc has seed 0. Only peers that connect with an authorizer sign their messages, and those are refused here.
 * Source:  ceph src/msg/async/ProtocolV1.cc, src/include/msgr.h CEPH_MSGR_TAG_*, ceph_msg_footer.
 */
import * as E from 'fp-ts/lib/Either.js'
import { append } from '#base/append.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { Reader } from '#ceph/codec/reader.ts'
import type { EntityNumber } from '#ceph/codec/type/entity-name.ts'
import {
  decodeMessageHeader,
  encodeMessageHeader,
  isHeaderIntact,
  MESSAGE_CRC_SEED,
  MESSAGE_HEADER_BYTES,
  type MessageHeader,
} from '#ceph/codec/type/message-header.ts'
import { decodeUtime, encodeUtime } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { ByteQueue } from '../byte-queue.ts'
import type { OptionalCrcs } from '../limit.ts'
import type { MessageFrame } from '../msgr2/message-frame.ts'
import type { Outgoing } from '../outgoing.ts'
import { messageFrame, type ReadyFrame } from '../ready-frame.ts'
import type { StreamError } from './stream-error.ts'

const TAG = { MSG: 7, ACK: 8, KEEPALIVE: 9, KEEPALIVE2: 14, KEEPALIVE2_ACK: 15 } as const

const FOOTER_BYTES = 21
const FLAG_COMPLETE = 1
const FLAG_NO_DATA_CRC = 2
const UNSIGNED = 0n

/** A frame of the legacy protocol. A message additionally carries its sender. */
export type Unit = Exclude<ReadyFrame, MessageFrame> | (MessageFrame & { readonly src: EntityNumber })

/**
 * Reads the next unit from `bytes`, or returns undefined while it is incomplete; the reader remembers partial progress. A message larger
 * than `messageBytesMax` but within `skippedBytesMax` is skipped: only its header is kept.
 *
 * Errors: UnknownTag, BadCrc, MessageTooLarge, MessageAborted.
 */
type UnitReader = (
  bytes: ByteQueue,
  messageBytesMax: number,
  skippedBytesMax?: number,
) => E.Either<StreamError, Unit | undefined>

const INCOMPLETE: E.Either<never, undefined> = E.right(undefined)

const BODY_BYTES: ReadonlyMap<number, number> = new Map([
  [TAG.MSG, MESSAGE_HEADER_BYTES],
  [TAG.ACK, 8],
  [TAG.KEEPALIVE, 0],
  [TAG.KEEPALIVE2, 8],
  [TAG.KEEPALIVE2_ACK, 8],
])

export const createUnitReader = (optionalCrcs: OptionalCrcs = {}): UnitReader => {
  let header: MessageHeader | undefined
  /** Bytes of a skipped message that remain to be discarded. */
  let restBytes: number | undefined
  return (bytes, messageBytesMax, skippedBytesMax = 0) => {
    while (header === undefined) {
      if (bytes.length === 0) return INCOMPLETE
      const tag = bytes.peek(1).readUInt8(0)
      const bodyBytes = BODY_BYTES.get(tag)
      if (bodyBytes === undefined) return E.left({ _tag: 'UnknownTag', tag })
      if (bytes.length < 1 + bodyBytes) return INCOMPLETE
      bytes.take(1)
      const body = bytes.take(bodyBytes)
      if (tag === TAG.MSG) {
        const validated = readHeader(body, Math.max(messageBytesMax, skippedBytesMax), optionalCrcs)
        if (E.isLeft(validated)) return validated
        header = validated.right
        restBytes = partsBytes(header) > messageBytesMax ? partsBytes(header) : undefined
      } else if (tag !== TAG.KEEPALIVE) return E.right(decodeControlUnit(tag, body))
    }
    if (restBytes !== undefined) restBytes -= bytes.discard(restBytes)
    if (bytes.length < (restBytes ?? partsBytes(header)) + FOOTER_BYTES) return INCOMPLETE
    const message =
      restBytes === undefined ? readParts(bytes, header, optionalCrcs) : finishSkippedMessage(bytes, header)
    header = undefined
    return message
  }
}

const decodeControlUnit = (tag: number, body: Buffer): Unit => {
  if (tag === TAG.ACK) return { _tag: 'ACK', seq: body.readBigUInt64LE(0) }
  const stamp = decodeUtime(new Reader(body))
  return tag === TAG.KEEPALIVE2 ? { _tag: 'KEEPALIVE2', stamp } : { _tag: 'KEEPALIVE2_ACK', stamp }
}

// Lengths are summed as numbers: a u32 sum, as peers in C++ compute it, can overflow to a small value.
const partsBytes = ({ frontBytes, middleBytes, dataBytes }: MessageHeader): number =>
  frontBytes + middleBytes + dataBytes

const readHeader = (
  bytes: Buffer,
  bytesMax: number,
  optionalCrcs: OptionalCrcs,
): E.Either<StreamError, MessageHeader> => {
  const isCrcOmitted = optionalCrcs.header === true && bytes.readUInt32LE(bytes.length - 4) === 0
  if (!isCrcOmitted && !isHeaderIntact(bytes)) return E.left({ _tag: 'BadCrc', part: 'header' })
  const header = decodeMessageHeader(new Reader(bytes))
  const sum = partsBytes(header)
  return sum > bytesMax ? E.left({ _tag: 'MessageTooLarge', bytes: sum, bytesMax }) : E.right(header)
}

const readParts = (
  bytes: ByteQueue,
  header: MessageHeader,
  optionalCrcs: OptionalCrcs,
): E.Either<StreamError, Unit> => {
  const { frontBytes, middleBytes, dataBytes, src, ...head } = header
  const parts = {
    front: bytes.take(frontBytes),
    middle: bytes.take(middleBytes),
    data: bytes.take(dataBytes),
  }
  const footer = bytes.take(FOOTER_BYTES)
  const flags = footer.readUInt8(FOOTER_BYTES - 1)
  if ((flags & FLAG_COMPLETE) === 0) return E.left({ _tag: 'MessageAborted' })
  for (const [i, part] of (['front', 'middle', 'data'] as const).entries()) {
    if (part === 'data' && (flags & FLAG_NO_DATA_CRC) !== 0) continue
    const crc = footer.readUInt32LE(4 * i)
    if (crc === 0 && optionalCrcs[part === 'data' ? 'data' : 'header'] === true) continue
    if (crc32c(MESSAGE_CRC_SEED, parts[part]) !== crc) return E.left({ _tag: 'BadCrc', part })
  }
  return E.right({ ...messageFrame({ ...head, ...parts }, 0n), src })
}

const NO_BYTES = Buffer.alloc(0)

const finishSkippedMessage = (bytes: ByteQueue, header: MessageHeader): E.Either<StreamError, Unit> => {
  const { frontBytes, middleBytes, dataBytes, src, ...head } = header
  if ((bytes.take(FOOTER_BYTES).readUInt8(FOOTER_BYTES - 1) & FLAG_COMPLETE) === 0)
    return E.left({ _tag: 'MessageAborted' })
  const frame = messageFrame({ ...head, front: NO_BYTES, middle: NO_BYTES, data: NO_BYTES }, 0n)
  return E.right({ ...frame, src, skippedBytes: frontBytes + middleBytes + dataBytes })
}

/** Appends the bytes of a unit to `out`; the parts of a message are not copied. */
export const writeUnit = (frame: ReadyFrame, src: EntityNumber, out: Outgoing[]): void => {
  switch (frame._tag) {
    case 'MESSAGE':
      writeMessage(frame.message, src, out)
      return
    case 'ACK':
      out.push(
        toBytes((w) => {
          w.u8(TAG.ACK)
          w.u64(frame.seq)
        }),
      )
      return
    case 'KEEPALIVE2':
    case 'KEEPALIVE2_ACK':
      out.push(
        toBytes((w) => {
          w.u8(TAG[frame._tag])
          encodeUtime(w, frame.stamp)
        }),
      )
  }
}

const writeMessage = (message: RawMessage, src: EntityNumber, out: Outgoing[]): void => {
  const parts = [message.front, message.middle, message.data]
  const [frontBytes = 0, middleBytes = 0, dataBytes = 0] = parts.map(({ length }) => length)
  const head = toBytes((w) => {
    w.u8(TAG.MSG)
    encodeMessageHeader(w, { ...message, frontBytes, middleBytes, dataBytes, src })
  })
  const footer = toBytes((w) => {
    for (const part of parts) w.u32(crc32c(MESSAGE_CRC_SEED, part))
    w.u64(UNSIGNED)
    w.u8(FLAG_COMPLETE)
  })
  append(out, [head, ...parts.filter(({ length }) => length > 0), footer])
}
