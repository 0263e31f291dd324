/** Random bytes without a random source: each event carries 32, and all bytes drawn while handling it derive from them. */
import { createHmac } from 'node:crypto'
import { memoize } from '../base/memo.ts'

const HASH = 'sha256'
const HASH_BYTES = 32
const NO_SALT = Buffer.alloc(0)

/** Records the result of `compute`; in a replay, gives the recorded one. */
export type Tap = <A>(label: string, compute: () => A) => A

/** The random bytes of one event. Only an event that is being recorded or replayed has a tap. */
export interface Entropy extends Buffer {
  readonly tap?: Tap
}

/**
 * A result that is computed from secrets or random bytes, neither of which a recording has. It must be plain data; keys in it are
 * redacted. Within a step, results with the same label are told apart by their order.
 */
export const tapped = <A>({ tap }: Entropy, label: string, compute: () => A): A =>
  tap === undefined ? compute() : tap(label, compute)

/** The first half of HKDF: one event draws up to ten times. */
const keyFrom = memoize((entropy: Buffer) => createHmac(HASH, NO_SALT).update(entropy).digest())

/**
 * `count` bytes for the purpose that `label` names.
 *
 * Shape: HKDF-SHA256 with `entropy` as key material and `label` as info: distinct labels give independent bytes,
 *        the same label the same bytes. A handler therefore uses a distinct label for each draw. Node.js's own hkdfSync is
 *        five times as slow, because it makes a job of each call.
 */
export const entropyBytes = (entropy: Buffer, label: string, count: number): Buffer => {
  if (count === 0) return Buffer.alloc(0)
  const key = keyFrom(entropy)
  const blocks: Buffer[] = []
  let block: Buffer = Buffer.alloc(0)
  for (let i = 1; (i - 1) * HASH_BYTES < count; i++) {
    block = createHmac(HASH, key).update(block).update(label).update(Buffer.of(i)).digest()
    blocks.push(block)
  }
  return Buffer.concat(blocks, count)
}

/** The same for bytes that are no secret, such as a challenge: a recording keeps them. */
export const publicBytes = (entropy: Buffer, label: string, count: number): Buffer =>
  tapped(entropy, label, () => entropyBytes(entropy, label, count))

/** A public u64 drawn from `entropy`; never 0, which Ceph's protocols read as "none". */
export const entropyU64 = (entropy: Buffer, label: string): bigint => {
  const drawn = publicBytes(entropy, label, 8).readBigUInt64LE()
  return drawn === 0n ? 1n : drawn
}
