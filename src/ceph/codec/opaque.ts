/** A versioned struct that is passed on without being decoded: its bytes, including the ENCODE_START header. */
import type { Reader } from './reader.ts'

const HEADER_BYTES = 6
const LENGTH_AT = 2

/** Reads the next versioned struct as raw bytes, without checking its version. */
export const decodeOpaque = (r: Reader): Buffer => {
  const header = r.raw(HEADER_BYTES)
  return r.failed ? header : Buffer.concat([header, r.raw(header.readUInt32LE(LENGTH_AT))])
}
