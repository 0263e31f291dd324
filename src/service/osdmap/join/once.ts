/**
 * No value of the osdmap changes twice in one epoch. So whatever a step was granted is in a published map. Daemons depend on that: an OSD
 * sends a request once and waits for a map that shows it, and OSDs and clients act on the differences between successive maps.
 *
 * A value is the smallest part that can change alone: an entry of a table, a field of an OSD or pool, or a bit of their flags. For example,
 * an OSD may boot and become full in one epoch, but not boot and be marked down.
 * Source: `ChangesTwice` in spec/MonOsd.tla; ceph src/osd/OSD.cc OSDService::queue_want_pg_temp, OSD::_committed_osd_maps.
 */

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null

/** Maps and sets are the same only if they are identical. */
const isPlain = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isObject(value) && (Array.isArray(value) || !(Symbol.iterator in value))

export const isSameData = (a: unknown, b: unknown): boolean =>
  Object.is(a, b) ||
  (isPlain(a) && isPlain(b) && Object.keys({ ...a, ...b }).every((key) => isSameData(a[key], b[key])))

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isPlain(value) && !Array.isArray(value)

/** A later value of these includes the earlier ones. */
const CUMULATIVE: ReadonlySet<string> = new Set(['upThru', 'snapSeq', 'poolMax', 'removedSnapsQueue'])
const BITS: ReadonlySet<string> = new Set(['state', 'flags', 'crushNodeFlags', 'deviceClassFlags'])

const bitsOf = (value: unknown): bigint =>
  typeof value === 'number' || typeof value === 'bigint' ? BigInt(value) : 0n

/** Whether a value in the part of the map called `name` differs between `first` and `second`, and again between `second` and `third`. */
export const changesTwice = (first: unknown, second: unknown, third: unknown, name = ''): boolean => {
  if (first === second || second === third || CUMULATIVE.has(name)) return false
  if (BITS.has(name)) return ((bitsOf(first) ^ bitsOf(second)) & (bitsOf(second) ^ bitsOf(third))) !== 0n
  return isRecord(first) && isRecord(second) && isRecord(third)
    ? Object.keys(second).some((key) => changesTwice(first[key], second[key], third[key], key))
    : !isSameData(first, second) && !isSameData(second, third)
}
