/**
 * A Buffer that is a view, even an empty one, keeps its whole backing memory alive: a whole message, a Paxos value, or the pool from which
 * `Buffer.from`, `concat` and `allocUnsafe` take small buffers (`Buffer.poolSize`, up to 64 KiB). So bytes that outlive the step
 * that has read them are copied into memory of their own.
 */
const EMPTY = Buffer.alloc(0)

/** Returns a copy of `bytes` that is not allocated from Buffer's pool. */
export const copyOf = (bytes: Buffer): Buffer => {
  if (bytes.length === 0) return EMPTY
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  copy.set(bytes)
  return copy
}

/** Returns a copy of `bytes`, or `bytes` itself if it covers at least half of its backing memory. */
export const unshare = (bytes: Buffer): Buffer =>
  2 * bytes.length < bytes.buffer.byteLength ? copyOf(bytes) : bytes
