/** What a framing gives to a socket. */

/** From this size on, bytes are handed to the socket in chunks, as fast as the peer takes them. */
export const BULK_BYTES_MIN = 64 * 1024

/**
 * A large part of a frame, which is made only when the socket has space for it. So a map that thousands of peers wait for is in
 * memory once, and not once for each of their keys.
 */
export interface Bulk {
  /** Bytes that are left. */
  readonly length: number
  /** What it is made from, which other sockets may be sending too. */
  readonly sources: readonly Buffer[]
  /** The next bytes: at most as many as `buffer` has, in `buffer` or elsewhere. */
  readonly take: (buffer: Buffer) => Buffer
  /** The rest is not needed. */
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
