/**
 * Random bytes for events, generated in bulk: most events use none, and one system call per event would cost as much as handling a message.
 */

const ENTROPY_BYTES = 32
const POOL_BYTES = 8192

export class EntropyPool {
  private readonly randomBytes: (count: number) => Buffer
  private pool: Buffer = Buffer.alloc(0)

  constructor(randomBytes: EntropyPool['randomBytes']) {
    this.randomBytes = randomBytes
  }

  /** Returns 32 fresh random bytes. */
  next(): Buffer {
    if (this.pool.length === 0) this.pool = this.randomBytes(POOL_BYTES)
    const next = this.pool.subarray(0, ENTROPY_BYTES)
    this.pool = this.pool.subarray(ENTROPY_BYTES)
    return next
  }
}
