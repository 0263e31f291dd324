/**
 * Little-endian encoder with a growing buffer. Maps and sets are written in the order of Ceph's std::map, whatever order the
 * JavaScript collection has, so equal values give equal bytes.
 */
import { type Compare, sortedEntries } from '#base/ordered.ts'
import { wireBytes } from '#base/text.ts'
import { writeU64 } from './int64.ts'

const INITIAL_CAPACITY = 256
/** Unused buffer space that a result may keep in memory, as a fraction of its length. Above that, the result is copied. */
const SLACK_MAX = 1 / 8
/** Up to this length, a loop copies an ASCII string faster than `Buffer.write` does. */
const SHORT_TEXT_MAX = 48
const ASCII_MAX = 0x7f
/** The largest buffer that `toBytes` keeps for reuse. */
const REUSED_BYTES_MAX = 1 << 16

export class Writer {
  private bytes: Buffer
  private at = 0

  /** `capacity` bytes can be written before the buffer must grow. */
  constructor(capacity = INITIAL_CAPACITY) {
    this.bytes = Buffer.allocUnsafe(capacity)
  }

  /** Bytes written so far. */
  get length(): number {
    return this.at
  }

  private grow(need: number): number {
    const at = this.at
    if (at + need > this.bytes.length) {
      // More data usually follows a large value: a little extra capacity avoids another copy.
      const bigger = Buffer.allocUnsafe(Math.max(at + need + (need >> 4), this.bytes.length * 2))
      this.bytes.copy(bigger, 0, 0, at)
      this.bytes = bigger
    }
    this.at = at + need
    return at
  }

  readonly u8 = (n: number): void => void this.reserve(1).writeUInt8(n, this.at - 1)
  readonly u16 = (n: number): void => void this.reserve(2).writeUInt16LE(n, this.at - 2)
  readonly u32 = (n: number): void => void this.reserve(4).writeUInt32LE(n, this.at - 4)
  readonly u64 = (n: bigint): void => writeU64(this.reserve(8), this.at - 8, n)
  readonly i8 = (n: number): void => void this.reserve(1).writeInt8(n, this.at - 1)
  readonly i16 = (n: number): void => void this.reserve(2).writeInt16LE(n, this.at - 2)
  readonly i32 = (n: number): void => void this.reserve(4).writeInt32LE(n, this.at - 4)
  readonly i64 = (n: bigint): void => void this.reserve(8).writeBigInt64LE(n, this.at - 8)
  readonly f32 = (n: number): void => void this.reserve(4).writeFloatLE(n, this.at - 4)
  readonly f64 = (n: number): void => void this.reserve(8).writeDoubleLE(n, this.at - 8)
  readonly bool = (b: boolean): void => this.u8(b ? 1 : 0)

  /** Reserves `need` bytes for the caller to fill in, and returns the underlying buffer, in which they end at offset `length`. */
  reserve(need: number): Buffer {
    this.grow(need)
    return this.bytes
  }

  readonly raw = (bytes: Buffer): void => {
    const at = this.grow(bytes.length)
    bytes.copy(this.bytes, at)
  }

  /** Reserves `length` bytes, and calls `write` with the buffer and their offset to fill them in. */
  fixed(length: number, write: (bytes: Buffer, at: number) => void): void {
    const at = this.grow(length)
    write(this.bytes, at)
  }

  /** Writes one byte per character; no character may be above 255. */
  readonly latin1 = (text: string): void => {
    const at = this.grow(text.length)
    this.bytes.write(text, at, 'latin1')
  }

  /** Writes a u32 length, then the bytes: Ceph's bufferlist. */
  readonly blob = (bytes: Buffer): void => {
    this.u32(bytes.length)
    this.raw(bytes)
  }

  readonly string = (text: string): void => {
    if (text.length <= SHORT_TEXT_MAX && this.tryWriteAscii(text)) return
    if (!text.isWellFormed()) {
      this.blob(wireBytes(text))
      return
    }
    const length = Buffer.byteLength(text, 'utf8')
    this.u32(length)
    // `grow` may replace `this.bytes`, so it must run first.
    const at = this.grow(length)
    this.bytes.write(text, at, 'utf8')
  }

  /** Writes `text` if it is ASCII, as a fast path. For any other text, writes nothing and returns false. */
  private tryWriteAscii(text: string): boolean {
    const start = this.at
    this.u32(text.length)
    const at = this.grow(text.length)
    const { bytes } = this
    let codes = 0
    for (let i = 0; i < text.length; i++) codes |= bytes[at + i] = text.charCodeAt(i)
    if (codes > ASCII_MAX) this.at = start
    return codes <= ASCII_MAX
  }

  /** Writes a u32 count, then the elements in the order given: Ceph's vector, list and deque. */
  array<A>(items: Iterable<A> & { readonly length: number }, item: (w: Writer, a: A) => void): void {
    this.u32(items.length)
    for (const a of items) item(this, a)
  }

  /** Writes a u32 count, then the elements in `compare` order: std::set. */
  set<A>(items: ReadonlySet<A>, compare: Compare<A>, item: (w: Writer, a: A) => void): void {
    this.array([...items].sort(compare), item)
  }

  /** Writes a u32 count, then each key and value in `compare` order of the keys: std::map. */
  map<K, V>(
    map: ReadonlyMap<K, V>,
    compare: Compare<K>,
    key: (w: Writer, k: K) => void,
    value: (w: Writer, v: V) => void,
  ): void {
    this.u32(map.size)
    for (const entry of sortedEntries(map, compare)) {
      key(this, entry[0])
      value(this, entry[1])
    }
  }

  /** Writes a u8 presence flag, then the value if it is defined. */
  optional<A>(value: A | undefined, item: (w: Writer, a: A) => void): void {
    this.bool(value !== undefined)
    if (value !== undefined) item(this, value)
  }

  /** Writes a versioned envelope; the length is filled in after `body` has run. Source: ceph src/include/encoding.h ENCODE_START. */
  versioned(structV: number, compat: number, body: () => void): void {
    this.u8(structV)
    this.u8(compat)
    const lengthAt = this.grow(4)
    body()
    this.bytes.writeUInt32LE(this.at - lengthAt - 4, lengthAt)
  }

  /** Returns a view of the written bytes and resets the writer. Later writes reuse the same memory, and so overwrite the view. */
  rewind(): Buffer {
    const written = this.bytes.subarray(0, this.at)
    this.at = 0
    return written
  }

  /** Returns the written bytes; the writer must not be used afterwards. */
  done(): Buffer {
    const written = this.bytes.subarray(0, this.at)
    // Copying a small buffer saves nothing: both it and the copy would be slices of Node's pool.
    const slack = this.bytes.length - this.at
    return slack <= Math.max(this.at * SLACK_MAX, INITIAL_CAPACITY) ? written : Buffer.from(written)
  }

  /**
   * Returns a copy of the written bytes and resets the writer; undefined, without a reset, if its buffer is too large to keep for reuse.
   */
  copyAndReset(): Buffer | undefined {
    if (this.bytes.length > REUSED_BYTES_MAX) return undefined
    const copy = Buffer.allocUnsafe(this.at)
    this.bytes.copy(copy, 0, 0, this.at)
    this.at = 0
    return copy
  }
}

// A pool of empty writers. A new writer discards a buffer each time it grows, which adds up to several times the result's size in garbage.
// eslint-disable-next-line no-restricted-syntax -- the pooled writers are reset, so this module state affects no result
const spareWriters: Writer[] = []

/** Runs `write` and returns the bytes that it wrote. `capacity` is the expected size, if known. */
export const toBytes = (write: (w: Writer) => void, capacity?: number): Buffer => {
  const w = (capacity === undefined ? spareWriters.pop() : undefined) ?? new Writer(capacity)
  write(w)
  const copy = capacity === undefined ? w.copyAndReset() : undefined
  if (copy === undefined) return w.done()
  spareWriters.push(w)
  return copy
}

/** Memoizes `encode` for values that are sent to many peers: each value is encoded once, and its bytes are shared. */
export const memoizeEncoder = <A extends object>(
  encode: (w: Writer, value: A) => void,
): ((value: A) => Buffer) => {
  const cache = new WeakMap<A, Buffer>()
  return (value) => {
    const bytes = cache.get(value) ?? toBytes((w) => encode(w, value))
    cache.set(value, bytes)
    return bytes
  }
}

/** Wraps a list of chunks in a versioned envelope, whose length also covers `trailingBytes` bytes that the caller appends. */
export const wrapVersionedChunks = (
  structV: number,
  compat: number,
  chunks: readonly Buffer[],
  trailingBytes = 0,
): readonly Buffer[] => {
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, trailingBytes)
  const head = toBytes((w) => {
    w.u8(structV)
    w.u8(compat)
    w.u32(length)
  })
  return [head, ...chunks]
}
