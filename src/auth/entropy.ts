/** Random bytes without a random source: each event carries 32, and all bytes drawn while handling it derive from them. */
import { createHmac } from 'node:crypto'
import { witnessed } from '../base/witness.ts'

const HASH = 'sha256'
const HASH_BYTES = 32
const NO_SALT = Buffer.alloc(0)

/** The first half of HKDF for the entropy that was used last: one event draws up to ten times. */
let extracted: { readonly entropy: Buffer; readonly key: Buffer } | undefined

const keyFrom = (entropy: Buffer): Buffer => {
  if (extracted?.entropy !== entropy)
    extracted = { entropy, key: createHmac(HASH, NO_SALT).update(entropy).digest() }
  return extracted.key
}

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
  witnessed(label, () => entropyBytes(entropy, label, count))

/** A public u64 drawn from `entropy`; never 0, which Ceph's protocols read as "none". */
export const entropyU64 = (entropy: Buffer, label: string): bigint => {
  const drawn = publicBytes(entropy, label, 8).readBigUInt64LE()
  return drawn === 0n ? 1n : drawn
}
