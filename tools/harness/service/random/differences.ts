/** Lists where two values differ. */
import { inspect } from 'node:util'

export interface Difference {
  /** Such as `osdmap.map.osds.2.info.upThru`. */
  readonly path: string
  readonly before: unknown
  readonly after: unknown
}

const isIterable = (value: object): value is Iterable<unknown> => Symbol.iterator in value

/** The parts of a record, array, map or set by their names; undefined for any other value. */
const partsOf = (value: unknown): ReadonlyMap<string, unknown> | undefined => {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return undefined
  if (value instanceof Set) return new Map([...value].map((item) => [String(item), true]))
  if (Array.isArray(value) || !isIterable(value)) return new Map(Object.entries(value))
  return new Map(
    [...value].map((entry, at) => (Array.isArray(entry) ? [String(entry[0]), entry[1]] : [`${at}`, entry])),
  )
}

export const differences = (before: unknown, after: unknown, path = ''): readonly Difference[] => {
  if (Object.is(before, after)) return []
  if (before instanceof Uint8Array && after instanceof Uint8Array && Buffer.compare(before, after) === 0)
    return []
  const [old, changed] = [partsOf(before), partsOf(after)]
  if (old === undefined || changed === undefined) return [{ path, before, after }]
  return [...new Set([...old.keys(), ...changed.keys()])].flatMap((name) =>
    differences(old.get(name), changed.get(name), path === '' ? name : `${path}.${name}`),
  )
}

const VALUE_CHARS_MAX = 120

const valueText = (value: unknown): string =>
  inspect(value, { breakLength: Infinity }).slice(0, VALUE_CHARS_MAX)

export const differenceText = ({ path, before, after }: Difference): string =>
  `${path}: ${valueText(before)} → ${valueText(after)}`
