/**
 * A map by placement group that is kept in its encoded form. A large cluster has tens of thousands of temporary mappings and
 * upmaps. As objects, they would be copied for each epoch that changes one, encoded for its checksum, and visited by every
 * garbage collection.
 *
 * Grammar: map pg_t → value, as in codec/type/pg.ts.
 */
import { encodePgKey, type PgKey } from '../../codec/type/pg-key.ts'
import { encoded, type Writer } from '../../codec/writer.ts'

/** The values of such a map. */
export interface GroupValue<V> {
  /** The bytes of an element, of a value that is an array; undefined for a single i32. */
  readonly elementBytes: number | undefined
  readonly at: (bytes: Buffer, at: number) => V
  readonly encode: (w: Writer, value: V) => void
}

interface Packed {
  readonly bytes: Buffer
  /** The keys in order, as numbers. */
  readonly numbers: Float64Array
  /** Where each entry begins, and where the last one ends. */
  readonly starts: Uint32Array
}

const WORD_BYTES = 4
const PG_BYTES = 17
const [POOL_AT, SEED_AT, PREFERRED_AT] = [1, 9, 13]
const SEEDS = 2 ** 32

/** It is a Map for code that tests for one, such as the recorder, but it cannot be changed. Its keys come in their order. */
export class PackedGroups<V> extends Map<PgKey, V> {
  private readonly value: GroupValue<V>
  private readonly packed: Packed

  private constructor(value: GroupValue<V>, packed: Packed) {
    super()
    this.value = value
    this.packed = packed
  }

  /**
   * The map that `bytes` begin with, in a copy of them. Undefined when they are malformed or not as an encoder writes them, or
   * when a key is too large for a number.
   */
  static of<V>(value: GroupValue<V>, bytes: Buffer): PackedGroups<V> | undefined {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    const count = bytes.length < WORD_BYTES ? Infinity : view.getUint32(0, true)
    if (count * PG_BYTES > bytes.length) return undefined
    const [numbers, starts] = [new Float64Array(count), new Uint32Array(count + 1)]
    let at = WORD_BYTES
    let last = -1
    for (let entry = 0; entry < count; entry++) {
      if (at + PG_BYTES + WORD_BYTES > bytes.length) return undefined
      const number = view.getUint32(at + POOL_AT, true) * SEEDS + view.getUint32(at + SEED_AT, true)
      const isPlain =
        bytes[at] === 1 &&
        view.getUint32(at + POOL_AT + WORD_BYTES) === 0 &&
        view.getInt32(at + PREFERRED_AT) === -1
      if (!isPlain || number <= last || number > Number.MAX_SAFE_INTEGER) return undefined
      numbers[entry] = last = number
      starts[entry] = at
      at += PG_BYTES + WORD_BYTES + (value.elementBytes ?? 0) * view.getUint32(at + PG_BYTES, true)
    }
    if (at > bytes.length) return undefined
    starts[count] = at
    return new PackedGroups(value, { bytes: Buffer.from(bytes.subarray(0, at)), numbers, starts })
  }

  get bytes(): Buffer {
    return this.packed.bytes
  }

  override get size(): number {
    return this.packed.numbers.length
  }

  override has(key: PgKey): boolean {
    const number = Number(key)
    return this.packed.numbers[this.placeOf(number)] === number
  }

  override get(key: PgKey): V | undefined {
    const number = Number(key)
    const entry = this.placeOf(number)
    return this.packed.numbers[entry] === number ? this.valueAt(entry) : undefined
  }

  /** With `changes` set first and `removed` deleted afterwards. Undefined when a key is too large for a number. */
  updated(changes: ReadonlyMap<PgKey, V>, removed: readonly PgKey[]): PackedGroups<V> | undefined {
    const values = new Map<number, V | undefined>()
    changes.forEach((value, key) => values.set(Number(key), value))
    for (const key of removed) values.set(Number(key), undefined)
    const changed = new Float64Array([...values.keys()]).sort()
    if ((changed.at(-1) ?? 0) > Number.MAX_SAFE_INTEGER) return undefined
    const old = this.packed
    const capacity = this.size + changes.size
    const [numbers, starts] = [new Float64Array(capacity), new Uint32Array(capacity + 1)]
    let [taken, count] = [0, 0]
    const keepUntil = (w: Writer, end: number): void => {
      if (end <= taken) return
      const from = this.startOf(taken)
      const shift = w.length - from
      w.raw(old.bytes.subarray(from, this.startOf(end)))
      for (; taken < end; taken++) {
        numbers[count] = old.numbers[taken] ?? 0
        starts[count++] = this.startOf(taken) + shift
      }
    }
    const bytes = encoded(
      (w) => {
        w.u32(0)
        changed.forEach((number) => {
          keepUntil(w, this.placeOf(number))
          if (old.numbers[taken] === number) taken++
          const value = values.get(number)
          if (value === undefined) return
          numbers[count] = number
          starts[count++] = w.length
          encodePgKey(w, keyOf(number))
          this.value.encode(w, value)
        })
        keepUntil(w, this.size)
      },
      old.bytes.length + changes.size * USUAL_ENTRY_BYTES,
    )
    bytes.writeUInt32LE(count)
    starts[count] = bytes.length
    return new PackedGroups(this.value, {
      bytes,
      numbers: numbers.subarray(0, count),
      starts: starts.subarray(0, count + 1),
    })
  }

  override *keys(): MapIterator<PgKey> {
    for (const number of this.packed.numbers) yield keyOf(number)
  }

  override *values(): MapIterator<V> {
    for (let entry = 0; entry < this.size; entry++) yield this.valueAt(entry)
  }

  override *entries(): MapIterator<[PgKey, V]> {
    let entry = 0
    for (const number of this.packed.numbers) yield [keyOf(number), this.valueAt(entry++)]
  }

  override [Symbol.iterator](): MapIterator<[PgKey, V]> {
    return this.entries()
  }

  override forEach(visit: (value: V, key: PgKey, map: Map<PgKey, V>) => void): void {
    for (const [key, value] of this) visit(value, key, this)
  }

  private startOf(entry: number): number {
    return this.packed.starts[entry] ?? 0
  }

  private valueAt(entry: number): V {
    return this.value.at(this.packed.bytes, this.startOf(entry) + PG_BYTES)
  }

  /** The first entry whose key is not below `number`. */
  private placeOf(number: number): number {
    const { numbers } = this.packed
    let low = 0
    for (let high = numbers.length; low < high;) {
      const middle = (low + high) >>> 1
      if ((numbers[middle] ?? 0) < number) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** A group with three OSDs. */
const USUAL_ENTRY_BYTES = PG_BYTES + 4 * WORD_BYTES

// The number was made of a key, and is exact.
const keyOf = (number: number): PgKey => BigInt(number) as PgKey
