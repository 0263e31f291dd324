/**
 * The addresses of a daemon as one string, for maps that have thousands of them: one heap object instead of a dozen that
 * every garbage collection would visit.
 */
import { expectDefined } from '#base/assert.ts'
import { Reader } from '../reader.ts'
import { toBytes, type Writer } from '../writer.ts'
import { decodeEntityAddrvec, encodeEntityAddrvec, type EntityAddrvec } from './entity-addr.ts'

declare const brand: unique symbol
/** The bytes of an entity_addrvec_t, one character per byte. Equal addresses are equal strings. */
export type PackedAddrs = string & { readonly [brand]: 'PackedAddrs' }

export const packAddrs = (addrs: EntityAddrvec): PackedAddrs =>
  toBytes((w) => {
    encodeEntityAddrvec(w, addrs)
  }).toString('latin1') as PackedAddrs

/** Inverse of `packAddrs`. */
export const unpackAddrs = (packed: PackedAddrs): EntityAddrvec => {
  const r = new Reader(Buffer.from(packed, 'latin1'))
  const addrs = decodeEntityAddrvec(r)
  expectDefined(r.failed ? undefined : true, 'packed addresses')
  return addrs
}

export const NO_ADDRS = packAddrs([])

/** Reads an addrvec in packed form. Ceph's usual encoding is copied verbatim; other encodings are decoded and then packed. */
export const decodePackedAddrs = (r: Reader): PackedAddrs =>
  (r.latin1(packedLength) as PackedAddrs | undefined) ?? packAddrs(decodeEntityAddrvec(r))

/** Decodes an array of addrvecs. The results are slices of one string, which are cheaper to allocate and collect than separate strings. */
export const decodePackedAddrsArray = (r: Reader): readonly PackedAddrs[] => {
  const bytes = r.peekRest()
  const ends = findElementEnds(bytes)
  if (ends === undefined) return r.array(decodePackedAddrs)
  const text = r.raw(ends.at(-1) ?? COUNT_BYTES).toString('latin1')
  return ends.map((end, i) => text.slice(ends[i - 1] ?? COUNT_BYTES, end) as PackedAddrs)
}

/** Returns the end offset of each element; undefined unless all are encoded as `packAddrs` would write them. */
const findElementEnds = (bytes: Buffer): readonly number[] | undefined => {
  if (bytes.length < COUNT_BYTES) return undefined
  const ends: number[] = []
  for (let [left, at] = [bytes.readUInt32LE(0), COUNT_BYTES]; left > 0; left--) {
    const length = packedLength(bytes, at, bytes.length)
    if (length === 0) return undefined
    ends.push((at += length))
  }
  return ends
}

const COUNT_BYTES = 4
const ADDRVEC_MARKER = 2
const ADDRVEC_HEADER_BYTES = 5
/** An address starts with its marker, version and compat version, all 1. Four u32 follow: length, type, nonce and sockaddr length. */
const ADDR_HEAD = 0x010101
const ADDR_HEAD_BYTES = 3
const LENGTH_AT = 3
const SOCKADDR_LENGTH_AT = 15
const SOCKADDR_AT = 19
/** Bytes that the length covers before the sockaddr. */
const FIELDS_BYTES = 12

// Returns the length in bytes of the entity_addrvec_t at `from`, if `packAddrs` would encode it in the same way; otherwise 0.
const packedLength = (bytes: Buffer, from: number, end: number): number => {
  if (from + ADDRVEC_HEADER_BYTES > end || bytes[from] !== ADDRVEC_MARKER) return 0
  let at = from + ADDRVEC_HEADER_BYTES
  for (let left = bytes.readUInt32LE(from + 1); left > 0; left--) {
    if (at + SOCKADDR_AT > end || bytes.readUIntLE(at, ADDR_HEAD_BYTES) !== ADDR_HEAD) return 0
    const length = bytes.readUInt32LE(at + SOCKADDR_LENGTH_AT)
    if (bytes.readUInt32LE(at + LENGTH_AT) !== FIELDS_BYTES + length) return 0
    at += SOCKADDR_AT + length
  }
  return at <= end ? at - from : 0
}

export const encodePackedAddrs = (w: Writer, packed: PackedAddrs): void => {
  w.latin1(packed)
}
