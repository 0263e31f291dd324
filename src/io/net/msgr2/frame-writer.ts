/** Serializes the outgoing frames, and records the transcript that AUTH_SIGNATURE covers. */
import type * as E from 'fp-ts/lib/Either.js'
import { append } from '#base/append.ts'
import type { Outgoing } from '../outgoing.ts'
import { encodeBanner, type Banner } from './banner.ts'
import { crcFramer } from './crc-framing.ts'
import { encodeFrame, type Frame } from './frame.ts'
import type { FrameError } from './frame-error.ts'
import type { Gcm } from './gcm.ts'
import { secureFramer, type StreamKey } from './secure.ts'
import type { Framer, Revision } from './wire-frame.ts'

export class FrameWriter {
  private framer: Framer = crcFramer(1)
  private record: Buffer[] | undefined = []

  writeBanner(banner: Banner, out: Outgoing[]): void {
    const bytes = encodeBanner(banner)
    this.record?.push(bytes)
    out.push(bytes)
  }

  /** Appends the frame's bytes to `out`. Errors: NonceExhausted. */
  write(frame: Frame, out: Outgoing[]): E.Either<FrameError, void> {
    const startIndex = out.length
    const written = this.framer(encodeFrame(frame), out)
    // Only encrypted frames have parts that are not buffers, and the transcript ends before the first such frame.
    if (this.record !== undefined)
      append(
        this.record,
        out.slice(startIndex).filter((part) => Buffer.isBuffer(part)),
      )
    return written
  }

  useRevision(revision: Revision): void {
    this.framer = crcFramer(revision)
  }

  /** From the next frame on, frames are encrypted with this key. */
  useKey(key: StreamKey, revision: Revision, gcm: Gcm): void {
    this.framer = secureFramer(key, revision, gcm)
  }

  transcript(): readonly Buffer[] {
    return this.record ?? []
  }

  endTranscript(): void {
    this.record = undefined
  }
}
