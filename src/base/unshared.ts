/**
 * A view keeps all the memory behind it alive, even if it is empty: a whole message, a Paxos value, or the pool from which
 * `Buffer.from`, `concat` and `allocUnsafe` take small buffers (`Buffer.poolSize`, up to 64 KiB). So bytes that outlive the step
 * that has read them get memory of their own.
 */
const EMPTY = Buffer.alloc(0)

/** A copy outside the pool. */
export const copyOf = (bytes: Buffer): Buffer => {
  if (bytes.length === 0) return EMPTY
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  copy.set(bytes)
  return copy
}

/** A copy, unless the bytes are at least half of the memory behind them. */
export const unshared = (bytes: Buffer): Buffer =>
  2 * bytes.length < bytes.buffer.byteLength ? copyOf(bytes) : bytes
