/**
 * A set of shard ids of an erasure-coded pool, as a 128-bit mask.
 *
 * Grammar: two 64-bit varints, the lower half first. A varint has 7 bits per byte, lowest first; bit 7 is the continuation bit.
 * Source: ceph src/osd/osd_types.cc pg_pool_t::encode of release 20; src/include/denc.h denc_varint.
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'

const HALF_BITS = 64

export const decodeShardSet = (r: Reader): bigint => {
  const low = decodeVarint(r)
  return low | (decodeVarint(r) << BigInt(HALF_BITS))
}

export const encodeShardSet = (w: Writer, shards: bigint): void => {
  encodeVarint(w, BigInt.asUintN(HALF_BITS, shards))
  encodeVarint(w, shards >> BigInt(HALF_BITS))
}

const decodeVarint = (r: Reader): bigint => {
  let n = 0n
  for (let shift = 0; shift < HALF_BITS; shift += 7) {
    const byte = r.u8()
    n |= BigInt(byte & 0x7f) << BigInt(shift)
    if (byte < 0x80) break
  }
  return BigInt.asUintN(HALF_BITS, n)
}

const encodeVarint = (w: Writer, value: bigint): void => {
  let n = value
  for (; n >= 0x80n; n >>= 7n) w.u8(Number(n & 0x7fn) | 0x80)
  w.u8(Number(n))
}
