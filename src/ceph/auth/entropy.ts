/** Random bytes for the deterministic core: each event carries 32 random bytes, and its handlers derive any further bytes from these 32. */
import { createHmac } from 'node:crypto'
import { memoize } from '#base/memo.ts'

const HASH = 'sha256'
const HASH_BYTES = 32
const NO_SALT = Buffer.alloc(0)

/** While recording, calls `compute` and records its result; during a replay, returns the recorded result instead. */
export type ResultRecorder = <A>(label: string, compute: () => A) => A

/** The random bytes of one event. Only an event that is being recorded or replayed has `tap`. */
export interface Entropy extends Buffer {
  readonly tap?: ResultRecorder
}

/**
 * Computes a result that depends on secrets or random bytes. A recording contains neither, so it stores the result for the replay.
 * The result must be plain data; keys in it are redacted. Within a step, results with the same label are distinguished by their order.
 */
export const recordedResult = <A>({ tap }: Entropy, label: string, compute: () => A): A =>
  tap === undefined ? compute() : tap(label, compute)

/** Performs the extract step of HKDF. Memoized because one event derives bytes up to ten times. */
const extractKey = memoize((entropy: Buffer) => createHmac(HASH, NO_SALT).update(entropy).digest())

/**
 * Derives `count` bytes for the purpose that `label` identifies.
 *
 * Result: HKDF-SHA256 with `entropy` as key material and `label` as info: distinct labels give independent bytes,
 *        the same label the same bytes. A handler therefore uses a distinct label for each draw. Node.js's own hkdfSync is
 *        five times as slow, because it creates a crypto job object for each call.
 */
export const entropyBytes = (entropy: Buffer, label: string, count: number): Buffer => {
  if (count === 0) return Buffer.alloc(0)
  const key = extractKey(entropy)
  const blocks: Buffer[] = []
  let block: Buffer = Buffer.alloc(0)
  for (let i = 1; (i - 1) * HASH_BYTES < count; i++) {
    block = createHmac(HASH, key).update(block).update(label).update(Buffer.of(i)).digest()
    blocks.push(block)
  }
  return Buffer.concat(blocks, count)
}

/** Like `entropyBytes`, for bytes that are not secret, such as a challenge. Recordings store these bytes. */
export const publicBytes = (entropy: Buffer, label: string, count: number): Buffer =>
  recordedResult(entropy, label, () => entropyBytes(entropy, label, count))

/** Derives a non-secret u64 from `entropy`. The result is never 0, which means "none" in Ceph's protocols. */
export const entropyU64 = (entropy: Buffer, label: string): bigint => {
  const value = publicBytes(entropy, label, 8).readBigUInt64LE()
  return value === 0n ? 1n : value
}
