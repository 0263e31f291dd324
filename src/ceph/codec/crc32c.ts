/**
 * crc32c as Ceph uses it: Castagnoli, no initial or final inversion, a pure continuation of `seed`.
 *
 * Result: (seed, bytes) → u32; crc32c(crc32c(s, a), b) = crc32c(s, a ++ b); empty input returns the seed.
 * Source: ceph src/common/crc32c.cc ceph_crc32c; test vectors from src/test/common/test_crc32c.cc.
 */
import { crc32c as standard } from 'node:zlib'

declare module 'node:zlib' {
  /** Node.js has it from 26.15 on, but @types/node lacks it. */
  function crc32c(data: Buffer, value: number): number
}

/** The CRC seed for msgr v2 frame segments, and for full and incremental osdmaps. */
export const CRC_SEED = 0xffffffff

export const crc32c = (seed: number, bytes: Buffer): number => ~standard(bytes, ~seed >>> 0) >>> 0
