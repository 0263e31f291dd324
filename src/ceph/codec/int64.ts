/** 64-bit integers, little endian. Buffer's own methods compute with bigints, which takes several times as long. */
const scratch = new DataView(new ArrayBuffer(8))

/** Reads an i32 without a bounds check. Buffer's `readInt32LE` validates its arguments, which is slow until V8 has optimized it. */
export const int32At = (bytes: Buffer, at: number): number =>
  (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)

export const readU64 = (bytes: Buffer, at: number): bigint => {
  scratch.setInt32(0, bytes.readInt32LE(at), true)
  scratch.setInt32(4, bytes.readInt32LE(at + 4), true)
  return scratch.getBigUint64(0, true)
}

const U64_MAX = 2n ** 64n - 1n

/** Writes a little-endian u64. Throws Buffer's RangeError if `n` is out of range. */
export const writeU64 = (bytes: Buffer, at: number, n: bigint): void => {
  if (n < 0n || n > U64_MAX) bytes.writeBigUInt64LE(n, at)
  scratch.setBigUint64(0, n, true)
  for (let i = 0; i < 8; i++) bytes[at + i] = scratch.getUint8(i)
}
