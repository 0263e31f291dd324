/**
 * Robert Jenkins' 32-bit mix, as CRUSH and Ceph's object hash use it. Arguments are taken modulo 2³², results are u32.
 * Source: ceph src/crush/hash.c, src/common/ceph_hash.cc; burtleburtle.net/bob/hash/evahash.html.
 */

const SEED = 1315423911
const X = 231232
const Y = 1232

// The three results of `mix`: returning a new array from each call would cost more than the arithmetic.
// eslint-disable-next-line no-restricted-syntax -- written before each read
let [outA, outB, outC] = [0, 0, 0]

const mix = (p: number, q: number, s: number): void => {
  let a = p
  let b = q
  let c = s
  a = (a - b - c) ^ (c >>> 13)
  b = (b - c - a) ^ (a << 8)
  c = (c - a - b) ^ (b >>> 13)
  a = (a - b - c) ^ (c >>> 12)
  b = (b - c - a) ^ (a << 16)
  c = (c - a - b) ^ (b >>> 5)
  a = (a - b - c) ^ (c >>> 3)
  b = (b - c - a) ^ (a << 10)
  c = (c - a - b) ^ (b >>> 15)
  outA = a
  outB = b
  outC = c
}

/** Hashes two integers, like Ceph's crush_hash32_2. */
export const hash2 = (a: number, b: number): number => {
  mix(a, b, SEED ^ a ^ b)
  const [a1, b1] = [outA, outB]
  mix(X, a1, outC)
  mix(b1, Y, outC)
  return outC >>> 0
}

/** Hashes three integers, like Ceph's crush_hash32_3. */
export const hash3 = (a: number, b: number, c: number): number => {
  mix(a, b, SEED ^ a ^ b ^ c)
  const a1 = outA
  const b1 = outB
  mix(c, X, outC)
  const c1 = outA
  const x1 = outB
  mix(Y, a1, outC)
  const y1 = outA
  mix(b1, x1, outC)
  mix(y1, c1, outC)
  return outC >>> 0
}

/**
 * Writes the low 16 bits of `hash3(first, id, third)` for each of `ids` to `out`. Nearly all of CRUSH's time is spent here, so the
 * five rounds of `mix` are unrolled: their integers then stay in registers.
 */
export const hashEach = (first: number, ids: readonly number[], third: number, out: Uint16Array): void => {
  for (let i = 0; i < ids.length; i++) {
    let a = first | 0
    let b = (ids[i] ?? 0) | 0
    let c = third | 0
    let h = SEED ^ a ^ b ^ c
    let x = X
    let y = Y

    a = (a - b - h) ^ (h >>> 13)
    b = (b - h - a) ^ (a << 8)
    h = (h - a - b) ^ (b >>> 13)
    a = (a - b - h) ^ (h >>> 12)
    b = (b - h - a) ^ (a << 16)
    h = (h - a - b) ^ (b >>> 5)
    a = (a - b - h) ^ (h >>> 3)
    b = (b - h - a) ^ (a << 10)
    h = (h - a - b) ^ (b >>> 15)

    c = (c - x - h) ^ (h >>> 13)
    x = (x - h - c) ^ (c << 8)
    h = (h - c - x) ^ (x >>> 13)
    c = (c - x - h) ^ (h >>> 12)
    x = (x - h - c) ^ (c << 16)
    h = (h - c - x) ^ (x >>> 5)
    c = (c - x - h) ^ (h >>> 3)
    x = (x - h - c) ^ (c << 10)
    h = (h - c - x) ^ (x >>> 15)

    y = (y - a - h) ^ (h >>> 13)
    a = (a - h - y) ^ (y << 8)
    h = (h - y - a) ^ (a >>> 13)
    y = (y - a - h) ^ (h >>> 12)
    a = (a - h - y) ^ (y << 16)
    h = (h - y - a) ^ (a >>> 5)
    y = (y - a - h) ^ (h >>> 3)
    a = (a - h - y) ^ (y << 10)
    h = (h - y - a) ^ (a >>> 15)

    b = (b - x - h) ^ (h >>> 13)
    x = (x - h - b) ^ (b << 8)
    h = (h - b - x) ^ (x >>> 13)
    b = (b - x - h) ^ (h >>> 12)
    x = (x - h - b) ^ (b << 16)
    h = (h - b - x) ^ (x >>> 5)
    b = (b - x - h) ^ (h >>> 3)
    x = (x - h - b) ^ (b << 10)
    h = (h - b - x) ^ (x >>> 15)

    y = (y - c - h) ^ (h >>> 13)
    c = (c - h - y) ^ (y << 8)
    h = (h - y - c) ^ (c >>> 13)
    y = (y - c - h) ^ (h >>> 12)
    c = (c - h - y) ^ (y << 16)
    h = (h - y - c) ^ (c >>> 5)
    y = (y - c - h) ^ (h >>> 3)
    c = (c - h - y) ^ (y << 10)
    h = (h - y - c) ^ (c >>> 15)
    out[i] = h
  }
}

/** Hashes four integers, like Ceph's crush_hash32_4. */
export const hash4 = (a: number, b: number, c: number, d: number): number => {
  mix(a, b, SEED ^ a ^ b ^ c ^ d)
  const a1 = outA
  const b1 = outB
  mix(c, d, outC)
  const c1 = outA
  const d1 = outB
  mix(a1, X, outC)
  const x1 = outB
  mix(Y, b1, outC)
  const y1 = outA
  mix(c1, x1, outC)
  mix(y1, d1, outC)
  return outC >>> 0
}

const GOLDEN_RATIO = 0x9e3779b9
const BLOCK_BYTES = 12

/** Hashes an object name, like Ceph's ceph_str_hash_rjenkins. */
export const hashBytes = (bytes: Buffer): number => {
  let a = GOLDEN_RATIO
  let b = GOLDEN_RATIO
  let c = 0
  const fullBlockBytes = bytes.length - (bytes.length % BLOCK_BYTES)
  for (let at = 0; at < fullBlockBytes; at += BLOCK_BYTES) {
    mix(a + bytes.readUInt32LE(at), b + bytes.readUInt32LE(at + 4), c + bytes.readUInt32LE(at + 8))
    a = outA
    b = outB
    c = outC
  }
  // The lowest byte of c is reserved for the length: the remaining bytes fill a and b from their lowest byte, c from its
  // second.
  const tail = Buffer.alloc(BLOCK_BYTES + 1)
  bytes.copy(tail, 0, fullBlockBytes)
  mix(a + tail.readUInt32LE(0), b + tail.readUInt32LE(4), c + bytes.length + tail.readUIntLE(8, 3) * 256)
  return outC >>> 0
}

/** Hashes an object name like Ceph's ceph_str_hash_linux, for pools that were created before rjenkins became the default. */
export const hashBytesLinux = (bytes: Buffer): number => {
  let hash = 0
  for (const byte of bytes) hash = Math.imul(hash + (byte << 4) + (byte >> 4), 11)
  return hash >>> 0
}
