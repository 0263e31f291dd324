/**
 * Unencrypted frames (crc mode), with a crc32c for every segment.
 *
 * Grammar, revision 1: preamble, segment 0, u32 crc of segment 0 (omitted if that is empty); if there are more segments: segments
 *          1 to n, epilogue { u8 late status, u32 crc of segments 1, 2 and 3 }.
 * Grammar, revision 0: preamble, all segments, epilogue { u8 flags, 4 × u32 crc }.
 * The crc of a missing segment is 0, that of an empty segment is the seed.
 * Source:  ceph src/msg/async/frames_v2.cc asm_crc_rev0, asm_crc_rev1, disasm_first_crc_rev1.
 */
import * as E from 'fp-ts/lib/Either.js'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import type { ByteQueue } from '../byte-queue.ts'
import type { Outgoing } from '../outgoing.ts'
import type { FrameError } from './frame-error.ts'
import { HEADER_BYTES } from './message-frame.ts'
import {
  PREAMBLE_BYTES,
  readPreamble,
  SEGMENTS_MAX,
  trimSegments,
  writePreamble,
  type Preamble,
} from './preamble.ts'
import { MessageSkipper } from './skipping.ts'
import {
  COPY_BYTES_MAX,
  isAbortedRevision0,
  validateLateStatus,
  LATE_STATUS_COMPLETE,
  type Deframer,
  type Framer,
  type Revision,
  type WireFrame,
} from './wire-frame.ts'

const CRC_BYTES = 4
const EPILOGUE_BYTES = 1 + (SEGMENTS_MAX - 1) * CRC_BYTES
const EPILOGUE_BYTES_REVISION_0 = 1 + SEGMENTS_MAX * CRC_BYTES

/** Returns the function that writes the frames of one direction; it never fails. */
export const crcFramer = (revision: Revision): Framer => (revision === 1 ? frameRevision1 : frameRevision0)

/** Returns the function that reads the frames of one direction. Errors: those of `readPreamble`, BadSegmentCrc, BadLateStatus. */
export const crcDeframer = (revision: Revision, isCrcOptional = false): Deframer => {
  const crcMatches: CrcCheck = (crc, segment) => (isCrcOptional && crc === 0) || crc === segmentCrc(segment)
  let preamble: Preamble | undefined
  let skipper: MessageSkipper | undefined
  const layout = revision === 1 ? REVISION_1_LAYOUT : REVISION_0_LAYOUT
  return (bytes, frameBytesMax, skippedBytesMax) => {
    for (;;) {
      if (preamble === undefined) {
        if (bytes.length < PREAMBLE_BYTES) return E.right(undefined)
        const read = readPreamble(bytes.take(PREAMBLE_BYTES), frameBytesMax, skippedBytesMax)
        if (E.isLeft(read)) return read
        preamble = read.right
      }
      if (revision === 0 && preamble.skippedBytes !== undefined) {
        skipper ??= new MessageSkipper(preamble.skippedBytes, preamble.skippedBytes)
        if (!skipper.isDone(bytes) || bytes.length < EPILOGUE_BYTES_REVISION_0) return E.right(undefined)
      } else if (bytes.length < layout.bodyBytes(preamble)) return E.right(undefined)
      const body =
        skipper === undefined
          ? layout.readBody(bytes, preamble, crcMatches)
          : finishSkippedFrame(bytes, skipper.frame, crcMatches)
      preamble = skipper = undefined
      if (E.isLeft(body) || body.right !== undefined) return body
    }
  }
}

type CrcCheck = (crc: number, segment: Buffer | undefined) => boolean

interface Layout {
  readonly bodyBytes: (preamble: Preamble) => number
  /** Reads and checks the segments. Returns undefined for a frame that its sender aborted. */
  readonly readBody: (
    bytes: ByteQueue,
    preamble: Preamble,
    crcMatches: CrcCheck,
  ) => E.Either<FrameError, WireFrame | undefined>
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)
const SUCCESS: E.Either<never, void> = E.right(undefined)
const ABORTED: E.Either<never, undefined> = E.right(undefined)

const REVISION_1_LAYOUT: Layout = {
  bodyBytes: ({ segmentBytes, skippedBytes }) =>
    skippedBytes !== undefined
      ? HEADER_BYTES + CRC_BYTES
      : sum(segmentBytes) +
        (segmentBytes[0] === 0 ? 0 : CRC_BYTES) +
        (segmentBytes.length > 1 ? EPILOGUE_BYTES : 0),
  readBody: (bytes, { tag, segmentBytes, skippedBytes }, crcMatches) => {
    const segments = [bytes.take(segmentBytes[0] ?? 0)]
    if (segmentBytes[0] !== 0 && !crcMatches(bytes.take(CRC_BYTES).readUInt32LE(0), segments[0]))
      return E.left({ _tag: 'BadSegmentCrc', segment: 0 })
    if (segmentBytes.length === 1) return E.right({ tag, segments })
    if (skippedBytes !== undefined) {
      const restBytes = skippedBytes - HEADER_BYTES + EPILOGUE_BYTES
      return E.right({ tag, segments, skipped: { frameBytes: skippedBytes, restBytes } })
    }
    for (const length of segmentBytes.slice(1)) segments.push(bytes.take(length))
    const epilogue = bytes.take(EPILOGUE_BYTES)
    const status = epilogue.readUInt8(0)
    const lateStatus = validateLateStatus(status)
    if (lateStatus === 'bad') return E.left({ _tag: 'BadLateStatus', status })
    if (lateStatus === 'aborted') return ABORTED
    for (let i = 1; i < segments.length; i++)
      if (!crcMatches(epilogue.readUInt32LE(1 + (i - 1) * CRC_BYTES), segments[i]))
        return E.left({ _tag: 'BadSegmentCrc', segment: i })
    return E.right({ tag, segments })
  },
}

const REVISION_0_LAYOUT: Layout = {
  bodyBytes: ({ segmentBytes }) => sum(segmentBytes) + EPILOGUE_BYTES_REVISION_0,
  readBody: (bytes, { tag, segmentBytes }, crcMatches) => {
    const segments = segmentBytes.map((length) => bytes.take(length))
    const epilogue = bytes.take(EPILOGUE_BYTES_REVISION_0)
    if (isAbortedRevision0(epilogue.readUInt8(0))) return ABORTED
    for (let i = 0; i < segments.length; i++)
      if (!crcMatches(epilogue.readUInt32LE(1 + i * CRC_BYTES), segments[i]))
        return E.left({ _tag: 'BadSegmentCrc', segment: i })
    return E.right({ tag, segments })
  },
}

const finishSkippedFrame = (
  bytes: ByteQueue,
  frame: WireFrame,
  crcMatches: CrcCheck,
): E.Either<FrameError, WireFrame | undefined> => {
  const epilogue = bytes.take(EPILOGUE_BYTES_REVISION_0)
  if (isAbortedRevision0(epilogue.readUInt8(0))) return ABORTED
  return crcMatches(epilogue.readUInt32LE(1), frame.segments[0])
    ? E.right(frame)
    : E.left({ _tag: 'BadSegmentCrc', segment: 0 })
}

const segmentCrc = (segment: Buffer | undefined): number =>
  segment === undefined ? 0 : crc32c(CRC_SEED, segment)

const frameRevision1: Framer = ({ tag, segments: allSegments }, out) => {
  const segments = trimSegments(allSegments)
  const first = segments[0] ?? Buffer.alloc(0)
  const sink = new CoalescingWriter(out, PREAMBLE_BYTES + CRC_BYTES + EPILOGUE_BYTES, segments)
  writePreamble(sink.reserve(PREAMBLE_BYTES), tag, segments)
  sink.put(first)
  if (first.length > 0) sink.reserve(CRC_BYTES).writeUInt32LE(segmentCrc(first), 0)
  if (segments.length > 1) {
    for (let i = 1; i < segments.length; i++) sink.put(segments[i])
    const epilogue = sink.reserve(EPILOGUE_BYTES)
    epilogue.writeUInt8(LATE_STATUS_COMPLETE, 0)
    for (let i = 1; i < SEGMENTS_MAX; i++)
      epilogue.writeUInt32LE(segmentCrc(segments[i]), 1 + (i - 1) * CRC_BYTES)
  }
  sink.end()
  return SUCCESS
}

const frameRevision0: Framer = ({ tag, segments: allSegments }, out) => {
  const segments = trimSegments(allSegments)
  const sink = new CoalescingWriter(out, PREAMBLE_BYTES + EPILOGUE_BYTES_REVISION_0, segments)
  writePreamble(sink.reserve(PREAMBLE_BYTES), tag, segments)
  for (const segment of segments) sink.put(segment)
  const epilogue = sink.reserve(EPILOGUE_BYTES_REVISION_0)
  epilogue.writeUInt8(0, 0)
  for (let i = 0; i < SEGMENTS_MAX; i++) epilogue.writeUInt32LE(segmentCrc(segments[i]), 1 + i * CRC_BYTES)
  sink.end()
  return SUCCESS
}

// Copies all small parts into one buffer, and passes large segments on without a copy. The order is kept.
class CoalescingWriter {
  private readonly out: Outgoing[]
  private readonly buffer: Buffer
  private flushedOffset = 0
  private offset = 0

  constructor(out: Outgoing[], framingBytes: number, segments: readonly Buffer[]) {
    const copiedBytes = sum(segments.map(({ length }) => (length < COPY_BYTES_MAX ? length : 0)))
    this.out = out
    this.buffer = Buffer.allocUnsafe(framingBytes + copiedBytes)
  }

  reserve(count: number): Buffer {
    this.offset += count
    return this.buffer.subarray(this.offset - count, this.offset)
  }

  put(segment: Buffer | undefined): void {
    if (segment === undefined) return
    if (segment.length < COPY_BYTES_MAX) {
      segment.copy(this.buffer, this.offset)
      this.offset += segment.length
      return
    }
    this.end()
    this.out.push(segment)
  }

  end(): void {
    if (this.offset > this.flushedOffset) this.out.push(this.buffer.subarray(this.flushedOffset, this.offset))
    this.flushedOffset = this.offset
  }
}
