/**
 * Little-endian cursor over bytes that a peer sent.
 *
 * After the first failure every read returns a zero value and `done` returns that failure, so a decoder reads field after
 * field without an Either for each. Every count is checked against the remaining bytes before memory is allocated for it: an
 * element takes at least one byte.
 */
import * as E from 'fp-ts/lib/Either.js'
import { textOf } from '#base/text.ts'
import type { DecodeError } from './error.ts'
import { int32At, readU64 } from './int64.ts'

const EMPTY_BUFFER = Buffer.alloc(0)
const SHORT_ARRAY_MAX = 16

export class Reader {
  private at = 0
  private end: number
  private failure: DecodeError | undefined
  private skips = 0
  private readonly bytes: Buffer

  constructor(bytes: Buffer) {
    this.bytes = bytes
    this.end = bytes.length
  }

  /** Bytes left in the current envelope: the innermost `versioned` struct, or else the whole input. */
  get remaining(): number {
    return this.end - this.at
  }

  /** Offset of the next byte. */
  get offset(): number {
    return this.at
  }

  get failed(): boolean {
    return this.failure !== undefined
  }

  /** How often a newer version, or bytes that no decoder knows, have been passed over; see unknown-fields.ts. */
  get skipCount(): number {
    return this.skips
  }

  /** Fails the whole decode; only the first failure is kept. */
  fail(error: DecodeError): void {
    this.failure ??= error
  }

  /** Fails the decode with a BadValue error; `what` should name the field and its value. */
  bad(what: string): void {
    this.fail({ _tag: 'BadValue', at: this.at, what })
  }

  private consumeBytes(need: number): number {
    if (this.failure !== undefined) return -1
    if (this.remaining < need) {
      this.fail({ _tag: 'Truncated', at: this.at, need, have: this.remaining })
      return -1
    }
    const at = this.at
    this.at += need
    return at
  }

  readonly u8 = (): number => {
    const at = this.consumeBytes(1)
    return at < 0 ? 0 : (this.bytes[at] ?? 0)
  }
  readonly u16 = (): number => {
    const at = this.consumeBytes(2)
    return at < 0 ? 0 : this.bytes.readUInt16LE(at)
  }
  readonly u32 = (): number => this.i32() >>> 0
  readonly u64 = (): bigint => {
    const at = this.consumeBytes(8)
    return at < 0 ? 0n : readU64(this.bytes, at)
  }
  readonly i8 = (): number => {
    const at = this.consumeBytes(1)
    return at < 0 ? 0 : this.bytes.readInt8(at)
  }
  readonly i16 = (): number => {
    const at = this.consumeBytes(2)
    return at < 0 ? 0 : this.bytes.readInt16LE(at)
  }
  readonly i32 = (): number => {
    const at = this.consumeBytes(4)
    return at < 0 ? 0 : int32At(this.bytes, at)
  }
  readonly i64 = (): bigint => {
    const at = this.consumeBytes(8)
    return at < 0 ? 0n : this.bytes.readBigInt64LE(at)
  }
  readonly f32 = (): number => {
    const at = this.consumeBytes(4)
    return at < 0 ? 0 : this.bytes.readFloatLE(at)
  }
  readonly f64 = (): number => {
    const at = this.consumeBytes(8)
    return at < 0 ? 0 : this.bytes.readDoubleLE(at)
  }
  readonly bool = (): boolean => this.u8() !== 0

  /** Reads `count` raw bytes; returns a view of the input, not a copy. */
  raw(count: number): Buffer {
    const at = this.consumeBytes(count)
    return at < 0 ? EMPTY_BUFFER : this.bytes.subarray(at, at + count)
  }

  /** Calls `measure` for the length of the next value, and reads that many bytes as Latin-1 text; undefined if the length is 0. */
  latin1(measure: (bytes: Buffer, from: number, end: number) => number): string | undefined {
    const length = this.failure === undefined ? measure(this.bytes, this.at, this.end) : 0
    if (length === 0) return undefined
    const at = this.consumeBytes(length)
    return at < 0 ? undefined : this.bytes.toString('latin1', at, at + length)
  }

  /** Returns a view of the remaining bytes in the current envelope, without consuming them. */
  peekRest(): Buffer {
    return this.failure === undefined ? this.bytes.subarray(this.at, this.end) : EMPTY_BUFFER
  }

  skip(count: number): void {
    this.consumeBytes(count)
  }

  /** Reads a string and returns it if it is one of `names`, which must be ASCII. Any other string is skipped without being decoded. */
  oneOf(names: readonly string[]): string | undefined {
    const length = this.u32()
    const at = this.consumeBytes(length)
    for (const name of at < 0 ? [] : names) {
      if (name.length !== length) continue
      let i = 0
      while (i < length && name.charCodeAt(i) === this.bytes[at + i]) i++
      if (i === length) return name
    }
    return undefined
  }

  /** Consumes the remaining bytes in the current envelope. */
  rest(): Buffer {
    return this.raw(this.remaining)
  }

  /** Passes over the remaining bytes in the current envelope, as fields of a newer version. */
  skipUnknown(): void {
    if (this.rest().length > 0) this.skips++
  }

  /** Reads a Ceph bufferlist: u32 length, then the bytes. Returns a view of the input. */
  readonly blob = (): Buffer => this.raw(this.u32())

  /** Reads a u32 length, then the text; see base/text.ts for bytes that are not UTF-8. */
  readonly string = (): string => {
    const length = this.u32()
    const at = this.consumeBytes(length)
    if (at < 0 || length === 0) return ''
    const text = this.bytes.toString('utf8', at, at + length)
    return text.includes('\ufffd') ? textOf(this.bytes.subarray(at, at + length)) : text
  }

  /** Reads a u32 element count, and fails if fewer than `bytesMin` bytes per element remain. */
  count(bytesMin = 1): number {
    const count = this.u32()
    if (count * bytesMin > this.remaining) {
      this.fail({ _tag: 'TooManyElements', at: this.at, count, have: this.remaining })
      return 0
    }
    return count
  }

  /** Reads a u32 count, then the elements: Ceph's vector, list, deque and set. */
  array<A>(item: (r: Reader) => A): A[] {
    const count = this.count()
    // Preallocate short arrays: V8 reserves at least 17 slots for an array that grows, and a cluster map has tens of thousands of them.
    const out = count <= SHORT_ARRAY_MAX ? new Array<A>(count) : []
    let length = 0
    while (length < count && this.failure === undefined) out[length++] = item(this)
    return length < out.length ? out.slice(0, length) : out
  }

  set<A>(item: (r: Reader) => A): Set<A> {
    return new Set(this.array(item))
  }

  /** Reads a u32 count, then a key and a value per entry. */
  map<K, V>(key: (r: Reader) => K, value: (r: Reader) => V): Map<K, V> {
    const out = new Map<K, V>()
    for (let left = this.count(); left > 0 && this.failure === undefined; left--) {
      const k = key(this)
      out.set(k, value(this))
    }
    return out
  }

  /** Reads a u8 presence flag, then the value if the flag is set. */
  optional<A>(item: (r: Reader) => A): A | undefined {
    return this.bool() ? item(this) : undefined
  }

  /**
   * Reads a versioned envelope: u8 struct_v, u8 struct_compat, u32 length, body. Bytes that `body` leaves unread are from a newer
   * writer and are skipped.
   *
   * Errors: Incompatible when struct_compat > `supported`; Truncated when the length exceeds what is left, or
   *         the body reads past it.
   * Source: ceph src/include/encoding.h DECODE_START.
   */
  versioned<A>(supported: number, body: (structV: number) => A): A {
    const structV = this.u8()
    const compat = this.u8()
    const length = this.u32()
    if (this.failure === undefined && compat > supported)
      this.fail({ _tag: 'Incompatible', at: this.at, compat, supported })
    if (this.failure === undefined && length > this.remaining)
      this.fail({ _tag: 'Truncated', at: this.at, need: length, have: this.remaining })
    const outerEnd = this.end
    if (this.failure === undefined) this.end = this.at + length
    const value = body(structV)
    if (structV > supported || this.at < this.end) this.skips++
    if (this.failure === undefined) this.at = this.end
    this.end = outerEnd
    return value
  }

  /** Reads a blob that contains an encoded value. Returns undefined, and fails, if that value is invalid. */
  embedded<A>(decode: (r: Reader) => A): A | undefined {
    const inner = new Reader(this.blob())
    const value = decode(inner)
    this.skips += inner.skips
    if (inner.failure === undefined) return value
    this.fail(inner.failure)
    return undefined
  }

  /** Finishes decoding: returns `value`, or the first failure. Leftover bytes are not an error: Ceph's decoders ignore them too. */
  done<A>(value: A): E.Either<DecodeError, A> {
    return this.failure === undefined ? E.right(value) : E.left(this.failure)
  }

  /** Like `done`, but leftover bytes are an error. */
  doneWhole<A>(value: A): E.Either<DecodeError, A> {
    if (this.failure === undefined && this.remaining > 0)
      this.fail({ _tag: 'TrailingBytes', at: this.at, have: this.remaining })
    return this.done(value)
  }
}

/** Runs `decode` over all of `bytes`; leftover bytes are an error. */
export const decodeWhole = <A>(decode: (r: Reader) => A, bytes: Buffer): E.Either<DecodeError, A> => {
  const r = new Reader(bytes)
  return r.doneWhole(decode(r))
}

/** Runs `decode` at the start of `bytes`; leftover bytes are ignored. */
export const decodeFrom = <A>(decode: (r: Reader) => A, bytes: Buffer): E.Either<DecodeError, A> => {
  const r = new Reader(bytes)
  return r.done(decode(r))
}
