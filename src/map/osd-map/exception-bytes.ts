/**
 * The encoded exceptions to CRUSH's placement: temporary mappings and upmaps. A large cluster has tens of thousands, and an epoch
 * changes few or none of them. So their bytes are remembered, and those of the next epoch are made from them.
 */
import { readU64 } from '../../codec/int64.ts'
import { byPgKey, encodePgKey, type PgKey, pgKey } from '../../codec/type/pg-key.ts'
import { encoded, type Writer } from '../../codec/writer.ts'

type Exceptions<V = unknown> = ReadonlyMap<PgKey, V>

interface Encoding {
  readonly bytes: Buffer
  /** Where each entry begins, and where the last one ends. */
  readonly starts: Uint32Array
}

const COUNT_BYTES = 4
const NONE: Encoding = { bytes: Buffer.alloc(COUNT_BYTES), starts: Uint32Array.of(COUNT_BYTES) }

const encodings = new WeakMap<Exceptions, Encoding>()
const origins = new WeakMap<Exceptions, { readonly before: Encoding; readonly changed: readonly PgKey[] }>()

/** Notes that `next` differs from `old` only in these groups. */
export const noteChangedGroups = (old: Exceptions, next: Exceptions, changed: readonly PgKey[]): void => {
  const before = encodings.get(old)
  if (before !== undefined && next !== old) origins.set(next, { before, changed })
}

/** Grammar: map pg_t → value. */
export const exceptionBytes = <V>(map: Exceptions<V>, encodeValue: (w: Writer, value: V) => void): Buffer => {
  const known = map.size === 0 ? NONE : encodings.get(map)
  if (known !== undefined) return known.bytes
  const { before, changed } = origins.get(map) ?? { before: NONE, changed: map.keys() }
  const starts = new Uint32Array(map.size + 1)
  const bytes = encoded((w) => {
    let [taken, count] = [0, 0]
    const keepUntil = (end: number): void => {
      if (end === taken) return
      const from = startOf(before, taken)
      while (taken < end) starts[count++] = w.length + startOf(before, taken++) - from
      w.raw(before.bytes.subarray(from, startOf(before, end)))
    }
    w.u32(map.size)
    for (const pg of [...new Set(changed)].sort(byPgKey)) {
      keepUntil(placeOf(before, pg, taken))
      if (taken < countOf(before) && groupAt(before, taken) === pg) taken++
      const value = map.get(pg)
      if (value === undefined) continue
      starts[count++] = w.length
      encodePgKey(w, pg)
      encodeValue(w, value)
    }
    keepUntil(countOf(before))
    starts[count] = w.length
  }, before.bytes.length)
  encodings.set(map, { bytes, starts })
  origins.delete(map)
  return bytes
}

const countOf = ({ starts }: Encoding): number => starts.length - 1
const startOf = ({ starts }: Encoding, entry: number): number => starts[entry] ?? 0

// See the grammar in codec/type/pg.ts.
const groupAt = (encoding: Encoding, entry: number): PgKey => {
  const at = startOf(encoding, entry)
  return pgKey({ pool: readU64(encoding.bytes, at + 1), seed: encoding.bytes.readUInt32LE(at + 9) })
}

/** The first entry from `first` on that is not below `pg`. It is sought nearby first, where it is when many have changed. */
const placeOf = (encoding: Encoding, pg: PgKey, first: number): number => {
  const isBelow = (entry: number): boolean => entry < countOf(encoding) && groupAt(encoding, entry) < pg
  let [at, stride] = [first, 1]
  for (; isBelow(at + stride - 1); stride *= 2) at += stride
  for (stride >>= 1; stride > 0; stride >>= 1) if (isBelow(at + stride - 1)) at += stride
  return at
}
