/**
 * Random bytes for events, generated in bulk: most events use none, and one system call per event would cost as much as handling a message.
 */

const ENTROPY_BYTES = 32
const DRAWN_BYTES = 8192

export class EntropyPool {
  private readonly randomBytes: (count: number) => Buffer
  private drawn: Buffer = Buffer.alloc(0)

  constructor(randomBytes: EntropyPool['randomBytes']) {
    this.randomBytes = randomBytes
  }

  /** Returns 32 fresh random bytes. */
  next(): Buffer {
    if (this.drawn.length === 0) this.drawn = this.randomBytes(DRAWN_BYTES)
    const next = this.drawn.subarray(0, ENTROPY_BYTES)
    this.drawn = this.drawn.subarray(ENTROPY_BYTES)
    return next
  }
}
