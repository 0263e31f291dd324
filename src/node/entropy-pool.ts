/**
 * Random bytes for events, drawn in bulk: most events use none, and a system call for each costs as much as handling a
 * message.
 */

const ENTROPY_BYTES = 32
const DRAWN_BYTES = 8192

export class EntropyPool {
  private readonly randomBytes: (count: number) => Buffer
  private drawn: Buffer = Buffer.alloc(0)

  constructor(randomBytes: EntropyPool['randomBytes']) {
    this.randomBytes = randomBytes
  }

  /** 32 random bytes that were never returned before. */
  next(): Buffer {
    if (this.drawn.length === 0) this.drawn = this.randomBytes(DRAWN_BYTES)
    const next = this.drawn.subarray(0, ENTROPY_BYTES)
    this.drawn = this.drawn.subarray(ENTROPY_BYTES)
    return next
  }
}
