/** Skips an oversized message of revision 0. Its header can be verified only at the end of the frame, so the header is kept until then. */
import type { ByteQueue } from '../byte-queue.ts'
import { HEADER_BYTES, MESSAGE_TAG } from './message-frame.ts'
import type { WireFrame } from './wire-frame.ts'

export class MessageSkipper {
  private readonly header = Buffer.alloc(HEADER_BYTES)
  private readBytes = 0
  private readonly streamBytes: number
  /** Contains the header once `isDone` returns true. */
  readonly frame: WireFrame

  /** `frameBytes` is the size of all segments, and `streamBytes` their size with their padding. */
  constructor(frameBytes: number, streamBytes: number) {
    this.streamBytes = streamBytes
    this.frame = { tag: MESSAGE_TAG, segments: [this.header], skipped: { frameBytes, restBytes: 0 } }
  }

  /** Discards the bytes of the segments that have arrived, and returns true after the last byte. `decrypt` gets all bytes, in order. */
  isDone(bytes: ByteQueue, decrypt = (part: Buffer): Buffer => part): boolean {
    for (const part of bytes.takeParts(Math.min(this.streamBytes - this.readBytes, bytes.length))) {
      const plain = decrypt(part)
      if (this.readBytes < HEADER_BYTES) plain.copy(this.header, this.readBytes)
      this.readBytes += part.length
    }
    return this.readBytes === this.streamBytes
  }
}
