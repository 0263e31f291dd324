/**
 * Parses the incoming bytes, in chunks of any size, into a banner and then frames. The caller reads one frame at a time, because a frame
 * may change how the next frame is read: after AUTH_DONE the rest of the same chunk can be ciphertext.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ByteQueue } from '../byte-queue.ts'
import {
  FRAME_BYTES_MAX,
  FRAME_BYTES_MAX_BEFORE_READY,
  MON_FRAME_BYTES_MAX,
  TRANSCRIPT_BYTES_MAX,
} from '../limit.ts'
import { takeBanner, type Banner } from './banner.ts'
import { crcDeframer } from './crc-framing.ts'
import { decodeFrame, type Frame } from './frame.ts'
import type { FrameError } from './frame-error.ts'
import type { Gcm } from './gcm.ts'
import { secureDeframer, type StreamKey } from './secure.ts'
import type { Deframer, Revision, WireFrame } from './wire-frame.ts'

export class FrameReader {
  private readonly bytes = new ByteQueue()
  private deframe: Deframer = crcDeframer(1)
  private frameBytesMax = FRAME_BYTES_MAX_BEFORE_READY
  private skippedBytesMax = 0
  /** The number of bytes left in a skipped message; they are discarded as they arrive. */
  private restBytes = 0

  private readonly isCrcOptional: boolean

  constructor(isCrcOptional = false) {
    this.isCrcOptional = isCrcOptional
    this.bytes.startRecord()
  }

  push(chunk: Buffer): void {
    this.bytes.push(chunk)
  }

  /** Bytes that have arrived and are not read. */
  get pendingBytes(): number {
    return this.bytes.length
  }

  /** Reads the banner, or returns undefined while it is incomplete. Must succeed before the first call of `next`. */
  banner(): E.Either<FrameError, Banner | undefined> {
    return takeBanner(this.bytes)
  }

  /** Reads the next frame, or returns undefined while it is incomplete. After an error the stream cannot be read any further. */
  next(): E.Either<FrameError, Frame | undefined> {
    const wire = this.nextWire()
    if (E.isLeft(wire)) return wire
    return wire.right === undefined ? E.right(undefined) : decodeFrame(wire.right)
  }

  /** Like `next`, but returns the frame's segments without decoding them. */
  nextWire(): E.Either<FrameError, WireFrame | undefined> {
    if (this.bytes.recordedBytes > TRANSCRIPT_BYTES_MAX)
      return E.left({ _tag: 'TranscriptTooLong', bytesMax: TRANSCRIPT_BYTES_MAX })
    if (this.restBytes > 0) {
      this.restBytes -= this.bytes.discard(this.restBytes)
      if (this.restBytes > 0) return E.right(undefined)
    }
    const wire = this.deframe(this.bytes, this.frameBytesMax, this.skippedBytesMax)
    if (E.isRight(wire)) this.restBytes = wire.right?.skipped?.restBytes ?? 0
    return wire
  }

  /** Sets the layout of frames. Must be called between the banner and the first frame. */
  useRevision(revision: Revision): void {
    this.deframe = crcDeframer(revision, this.isCrcOptional)
  }

  /** From the next frame on, frames are decrypted with this key. */
  useKey(key: StreamKey, revision: Revision, gcm: Gcm): void {
    this.deframe = secureDeframer(key, revision, gcm)
  }

  /** All bytes read so far, until `endTranscript`: AUTH_SIGNATURE covers them. */
  transcript(): readonly Buffer[] {
    return this.bytes.recorded()
  }

  /** Stops recording the transcript, after authentication. */
  endTranscript(): void {
    this.bytes.stopRecord()
  }

  /** Raises the frame limit once the connection is established. Messages above the new limit are skipped. */
  acceptMessages(frameBytesMax = FRAME_BYTES_MAX): void {
    this.frameBytesMax = frameBytesMax
    this.skippedBytesMax = MON_FRAME_BYTES_MAX
  }
}
