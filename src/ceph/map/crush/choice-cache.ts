/**
 * Remembers the choices of buckets. They do not depend on which OSDs are out, so mapping a PG again for another failure repeats most of them.
 * The cache is direct-mapped: it has a fixed size, and a new choice replaces the one in its slot.
 */
import { chooseFromBucket } from './choose-bucket.ts'

const SLOT_BITS_MAX = 22
/** A slot has `x`, the bucket's id, `r` with the position, and the chosen item. */
const SLOT_WORDS = 4
const [R_LIMIT, POSITION_LIMIT] = [1 << 23, 1 << 8]
/** The odd number next to 2³² divided by the golden ratio, for multiplicative hashing. */
const GOLDEN = 0x9e3779b1

/** Returns `chooseFromBucket` with a cache of about `slots` choices. It is valid for one CRUSH map and one weight set. */
export const cachingChooser = (slots: number): typeof chooseFromBucket => {
  const bits = Math.min(SLOT_BITS_MAX, 32 - Math.clz32(slots | 1))
  const table = new Int32Array(SLOT_WORDS << bits)
  return (bucket, x, r, arg, position) => {
    if (r >= R_LIMIT || position >= POSITION_LIMIT) return chooseFromBucket(bucket, x, r, arg, position)
    const draw = r * POSITION_LIMIT + (arg === undefined ? 0 : position)
    const at = SLOT_WORDS * (Math.imul(x ^ Math.imul((bucket.id << 16) + r, GOLDEN), GOLDEN) >>> (32 - bits))
    if (table[at] === (x | 0) && table[at + 1] === bucket.id && table[at + 2] === draw)
      return table[at + 3] ?? 0
    const item = chooseFromBucket(bucket, x, r, arg, position)
    table[at] = x
    table[at + 1] = bucket.id
    table[at + 2] = draw
    table[at + 3] = item
    return item
  }
}
