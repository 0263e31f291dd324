/**
 * A Map with PGs as keys that is kept in its encoded form. A large cluster has tens of thousands of temporary mappings and
 * upmaps. As objects, they would be copied for each epoch that changes an entry, encoded for its checksum, and visited by every
 * garbage collection.
 *
 * Grammar: map pg_t → value, as in ceph/codec/type/pg.ts.
 */
import { encodePgKey, type PgKey } from '#ceph/codec/type/pg-key.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'

/** The codec of the map's values. */
export interface PgValueCodec<V> {
  /** If the value is an array, the size of one element in bytes; undefined if the value is a single i32. */
  readonly elementBytes: number | undefined
  readonly at: (bytes: Buffer, at: number) => V
  readonly encode: (w: Writer, value: V) => void
}

interface PackedEntries {
  readonly bytes: Buffer
  /** The keys in ascending order, as JavaScript numbers: pool × 2³² + seed. */
  readonly numericKeys: Float64Array
  /** The byte offset of each entry, followed by the end of the last entry. */
  readonly offsets: Uint32Array
}

const WORD_BYTES = 4
const PG_BYTES = 17
const [POOL_AT, SEED_AT, PREFERRED_AT] = [1, 9, 13]
const SEEDS_PER_POOL = 2 ** 32

/** An immutable map keyed by PG, iterated in key order. It extends Map because daemon/replay/value-kinds.ts tests `instanceof Map`. */
export class PackedPgMap<V> extends Map<PgKey, V> {
  private readonly value: PgValueCodec<V>
  private readonly packed: PackedEntries

  private constructor(value: PgValueCodec<V>, packed: PackedEntries) {
    super()
    this.value = value
    this.packed = packed
  }

  /**
   * Copies and indexes the encoded map at the start of `bytes`. Undefined when the encoding is malformed or not canonical, or when a
   * key is not a safe integer.
   */
  static of<V>(codec: PgValueCodec<V>, bytes: Buffer): PackedPgMap<V> | undefined {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    const count = bytes.length < WORD_BYTES ? Infinity : view.getUint32(0, true)
    if (count * PG_BYTES > bytes.length) return undefined
    const [numericKeys, offsets] = [new Float64Array(count), new Uint32Array(count + 1)]
    let at = WORD_BYTES
    let previousKey = -1
    for (let entry = 0; entry < count; entry++) {
      if (at + PG_BYTES + WORD_BYTES > bytes.length) return undefined
      const numericKey =
        view.getUint32(at + POOL_AT, true) * SEEDS_PER_POOL + view.getUint32(at + SEED_AT, true)
      const isCanonical =
        bytes[at] === 1 &&
        view.getUint32(at + POOL_AT + WORD_BYTES) === 0 &&
        view.getInt32(at + PREFERRED_AT) === -1
      if (!isCanonical || numericKey <= previousKey || numericKey > Number.MAX_SAFE_INTEGER) return undefined
      numericKeys[entry] = previousKey = numericKey
      offsets[entry] = at
      at += PG_BYTES + WORD_BYTES + (codec.elementBytes ?? 0) * view.getUint32(at + PG_BYTES, true)
    }
    if (at > bytes.length) return undefined
    offsets[count] = at
    return new PackedPgMap(codec, { bytes: Buffer.from(bytes.subarray(0, at)), numericKeys, offsets })
  }

  get bytes(): Buffer {
    return this.packed.bytes
  }

  override get size(): number {
    return this.packed.numericKeys.length
  }

  override has(key: PgKey): boolean {
    const numericKey = Number(key)
    return this.packed.numericKeys[this.lowerBound(numericKey)] === numericKey
  }

  override get(key: PgKey): V | undefined {
    const numericKey = Number(key)
    const entry = this.lowerBound(numericKey)
    return this.packed.numericKeys[entry] === numericKey ? this.valueAt(entry) : undefined
  }

  /** A new map with `changes` set first and `removed` deleted afterwards. Undefined when a key is not a safe integer. */
  withChanges(changes: ReadonlyMap<PgKey, V>, removed: readonly PgKey[]): PackedPgMap<V> | undefined {
    const values = new Map<number, V | undefined>()
    changes.forEach((value, key) => values.set(Number(key), value))
    for (const key of removed) values.set(Number(key), undefined)
    const changedKeys = new Float64Array([...values.keys()]).sort()
    if ((changedKeys.at(-1) ?? 0) > Number.MAX_SAFE_INTEGER) return undefined
    const old = this.packed
    const capacity = this.size + changes.size
    const [numericKeys, offsets] = [new Float64Array(capacity), new Uint32Array(capacity + 1)]
    let [oldIndex, count] = [0, 0]
    const copyUntil = (w: Writer, end: number): void => {
      if (end <= oldIndex) return
      const from = this.startOf(oldIndex)
      const shift = w.length - from
      w.raw(old.bytes.subarray(from, this.startOf(end)))
      for (; oldIndex < end; oldIndex++) {
        numericKeys[count] = old.numericKeys[oldIndex] ?? 0
        offsets[count++] = this.startOf(oldIndex) + shift
      }
    }
    const bytes = toBytes(
      (w) => {
        w.u32(0)
        changedKeys.forEach((numericKey) => {
          copyUntil(w, this.lowerBound(numericKey))
          if (old.numericKeys[oldIndex] === numericKey) oldIndex++
          const value = values.get(numericKey)
          if (value === undefined) return
          numericKeys[count] = numericKey
          offsets[count++] = w.length
          encodePgKey(w, toPgKey(numericKey))
          this.value.encode(w, value)
        })
        copyUntil(w, this.size)
      },
      old.bytes.length + changes.size * TYPICAL_ENTRY_BYTES,
    )
    bytes.writeUInt32LE(count)
    offsets[count] = bytes.length
    return new PackedPgMap(this.value, {
      bytes,
      numericKeys: numericKeys.subarray(0, count),
      offsets: offsets.subarray(0, count + 1),
    })
  }

  override *keys(): MapIterator<PgKey> {
    for (const numericKey of this.packed.numericKeys) yield toPgKey(numericKey)
  }

  override *values(): MapIterator<V> {
    for (let entry = 0; entry < this.size; entry++) yield this.valueAt(entry)
  }

  override *entries(): MapIterator<[PgKey, V]> {
    let entry = 0
    for (const numericKey of this.packed.numericKeys) yield [toPgKey(numericKey), this.valueAt(entry++)]
  }

  override [Symbol.iterator](): MapIterator<[PgKey, V]> {
    return this.entries()
  }

  override forEach(visit: (value: V, key: PgKey, map: Map<PgKey, V>) => void): void {
    for (const [key, value] of this) visit(value, key, this)
  }

  private startOf(entry: number): number {
    return this.packed.offsets[entry] ?? 0
  }

  private valueAt(entry: number): V {
    return this.value.at(this.packed.bytes, this.startOf(entry) + PG_BYTES)
  }

  /** The index of the first entry whose key is not below `numericKey`, found by binary search. */
  private lowerBound(numericKey: number): number {
    const { numericKeys } = this.packed
    let low = 0
    for (let high = numericKeys.length; low < high;) {
      const middle = (low + high) >>> 1
      if ((numericKeys[middle] ?? 0) < numericKey) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** The size of an entry for a PG with three OSDs. */
const TYPICAL_ENTRY_BYTES = PG_BYTES + 4 * WORD_BYTES

// Converts a numeric key back to a PgKey. The cast is safe: the number was converted from a PgKey without loss.
const toPgKey = (numericKey: number): PgKey => BigInt(numericKey) as PgKey
