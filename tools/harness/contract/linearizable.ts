/**
 * Checks whether the reads and writes of a key could have happened one after another, each at some moment between its request and its
 * reply. Every write must have a value of its own.
 *
 * A value is the current one from its write to its last read, without a gap. All requests with a value have such a moment; from
 * the earliest end of one of them to the latest beginning of one, the value must have been current. Two values cannot both be
 * current. If all requests with a value are open at the same time, any moment between their latest beginning and their earliest
 * end will do, as long as no other value is current all that time.
 */
import type { Line, Read, Write } from './register-history.ts'

/** `isCurrent`: the value is current in all of the time from `from` to `to`; otherwise in one moment of it at least. */
interface Zone {
  readonly value: string | null
  readonly from: number
  readonly to: number
  readonly isCurrent: boolean
}

/** Two values of a key of which one must have been current twice. */
export interface Conflict {
  readonly key: string
  readonly values: readonly [string | null, string | null]
  /** Seconds on the history's clock. */
  readonly at: number
}

type Access = Read | Write

/**
 * Empty when the history has an order. Requests without a reply end at Infinity; refused ones are left out. `inventedReads`
 * must be empty.
 */
export const conflicts = (lines: readonly Line[]): readonly Conflict[] => {
  const accesses = lines.filter((line): line is Access => 'value' in line && line.code === 0)
  return [...grouped(accesses, ({ key }) => key)].flatMap(([key, ones]) => conflictsOf(key, zonesOf(ones)))
}

const grouped = <K>(
  accesses: readonly Access[],
  by: (access: Access) => K,
): ReadonlyMap<K, readonly Access[]> => {
  const groups = new Map<K, Access[]>()
  for (const access of accesses) {
    const group = groups.get(by(access))
    if (group === undefined) groups.set(by(access), [access])
    else group.push(access)
  }
  return groups
}

// Before its first write, a key has no value.
const endOf = (value: string | null, accesses: readonly Access[]): number =>
  value === null ? -Infinity : accesses.reduce((first, { to }) => Math.min(first, to), Infinity)

const zonesOf = (accesses: readonly Access[]): readonly Zone[] =>
  [...grouped(accesses, ({ value }) => value)].map(([value, ones]) => {
    const end = endOf(value, ones)
    const beginning = ones.reduce((last, { from }) => Math.max(last, from), -Infinity)
    const isCurrent = end < beginning
    return { value, isCurrent, from: isCurrent ? end : beginning, to: isCurrent ? beginning : end }
  })

const conflictsOf = (key: string, zones: readonly Zone[]): readonly Conflict[] => {
  const current = zones.filter(({ isCurrent }) => isCurrent).sort((a, b) => a.from - b.from)
  const overlaps = current.flatMap((zone, i) => {
    const before = current[i - 1]
    return before !== undefined && zone.from < before.to ? [conflict(key, before, zone)] : []
  })
  if (overlaps.length > 0) return overlaps
  // No two of `current` overlap now, so only the last one that begins before a zone can cover it.
  return zones.flatMap((zone) => {
    const around = zone.isCurrent ? undefined : current[countBefore(current, zone.from) - 1]
    return around !== undefined && zone.to < around.to ? [conflict(key, around, zone)] : []
  })
}

const conflict = (key: string, a: Zone, b: Zone): Conflict => ({
  key,
  values: [a.value, b.value],
  at: b.from,
})

/** How many zones begin before `time`. */
const countBefore = (ascending: readonly Zone[], time: number): number => {
  let [low, high] = [0, ascending.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((ascending[middle]?.from ?? Infinity) < time) low = middle + 1
    else high = middle
  }
  return low
}
