/**
 * The 32 bytes before every frame.
 *
 * Grammar: u8 tag, u8 segment count, 4 × { u32 length, u16 alignment }, 2 reserved bytes,
 *          u32 crc32c of the 28 bytes before it, seed 0.
 * Source:  ceph src/msg/async/frames_v2.h preamble_block_t.
 */
import * as E from 'fp-ts/lib/Either.js'
import { crc32c } from '#ceph/codec/crc32c.ts'
import type { FrameError } from './frame-error.ts'
import { HEADER_BYTES, MESSAGE_TAG } from './message-frame.ts'

export const PREAMBLE_BYTES = 32
export const SEGMENTS_MAX = 4
const CRC_OFFSET = 28
const DESCRIPTOR_BYTES = 6
/** Ceph's alignment hints for segments: a message's data segment should be read to a page boundary. */
const ALIGNMENT_DEFAULT = 8
const ALIGNMENT_PAGE = 4096
const DATA_SEGMENT = 3

export interface Preamble {
  readonly tag: number
  /** The lengths of the one to four segments, in bytes. */
  readonly segmentBytes: readonly number[]
  /** The size of an oversized message, of which only the header is read so that an error reply can be sent. */
  readonly skippedBytes?: number
}

/** Drops empty segments at the end, but keeps at least one segment. */
export const trimSegments = (segments: readonly Buffer[]): readonly Buffer[] => {
  let count = segments.length
  while (count > 1 && segments[count - 1]?.length === 0) count--
  return segments.slice(0, count)
}

/** Writes the preamble for `segments`, which must be trimmed, to the first 32 bytes of `out`. */
export const writePreamble = (out: Buffer, tag: number, segments: readonly Buffer[]): void => {
  out.fill(0, 0, PREAMBLE_BYTES)
  out.writeUInt8(tag, 0)
  out.writeUInt8(segments.length, 1)
  for (let i = 0; i < segments.length; i++) {
    const at = 2 + i * DESCRIPTOR_BYTES
    out.writeUInt32LE(segments[i]?.length ?? 0, at)
    out.writeUInt16LE(i === DATA_SEGMENT ? ALIGNMENT_PAGE : ALIGNMENT_DEFAULT, at + 4)
  }
  out.writeUInt32LE(crc32c(0, out.subarray(0, CRC_OFFSET)), CRC_OFFSET)
}

/**
 * Reads and validates a 32-byte preamble. Accepts a frame up to `frameBytesMax`, and marks a larger message up to `skippedBytesMax` to be
 * skipped.
 *
 * Errors: BadPreambleCrc, BadSegmentCount, EmptyLastSegment, FrameTooLarge.
 */
export const readPreamble = (
  bytes: Buffer,
  frameBytesMax: number,
  skippedBytesMax = 0,
): E.Either<FrameError, Preamble> => {
  const expected = crc32c(0, bytes.subarray(0, CRC_OFFSET))
  const found = bytes.readUInt32LE(CRC_OFFSET)
  if (expected !== found) return E.left({ _tag: 'BadPreambleCrc', expected, found })
  const count = bytes.readUInt8(1)
  if (count < 1 || count > SEGMENTS_MAX) return E.left({ _tag: 'BadSegmentCount', count })
  const segmentBytes: number[] = []
  let frameBytes = 0
  for (let i = 0; i < count; i++) {
    const length = bytes.readUInt32LE(2 + i * DESCRIPTOR_BYTES)
    segmentBytes.push(length)
    frameBytes += length
  }
  if (count > 1 && segmentBytes[count - 1] === 0) return E.left({ _tag: 'EmptyLastSegment' })
  const tag = bytes.readUInt8(0)
  if (frameBytes <= frameBytesMax) return E.right({ tag, segmentBytes })
  return tag === MESSAGE_TAG && segmentBytes[0] === HEADER_BYTES && frameBytes <= skippedBytesMax
    ? E.right({ tag, segmentBytes, skippedBytes: frameBytes })
    : E.left({ _tag: 'FrameTooLarge', frameBytes, frameBytesMax })
}
