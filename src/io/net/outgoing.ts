/** The output of a framer, which a socket sends. */

/** From this size on, bytes are passed to the socket in chunks, as fast as the peer reads them. */
export const BULK_BYTES_MIN = 64 * 1024

/**
 * A large part of a frame, which is produced only when the socket has space for it. So a map that thousands of peers wait for is in memory
 * once, instead of once per peer in encrypted form.
 */
export interface Bulk {
  /** Bytes that are left. */
  readonly length: number
  /** The buffers from which it is produced, which other sockets may be sending too. */
  readonly sources: readonly Buffer[]
  /** Returns the next bytes, at most `buffer.length`. The result may or may not be a view of `buffer`. */
  readonly take: (buffer: Buffer) => Buffer
  /** Discards the remaining bytes. */
  readonly drop: () => void
}

export type Outgoing = Buffer | Bulk

/** Bytes that are sent as they are. */
export class PlainBulk implements Bulk {
  readonly sources: readonly Buffer[]
  private rest: Buffer

  constructor(bytes: Buffer) {
    this.sources = [bytes]
    this.rest = bytes
  }

  get length(): number {
    return this.rest.length
  }

  take(buffer: Buffer): Buffer {
    const chunk = this.rest.subarray(0, buffer.length)
    this.rest = this.rest.subarray(chunk.length)
    return chunk
  }

  drop(): void {
    this.rest = this.rest.subarray(0, 0)
  }
}
