/**
 * Compares JSON from a trace with JSON from the model, allowing for different names of Paxos values.
 *
 * In a trace, a value's name is its length and checksum. The checker does not have the bytes of the real values and uses
 * placeholders. So a name in the trace is matched to one name in the model when it first appears, and stays matched.
 */

import { BTree } from '#base/btree.ts'

/** A persistent map: a modified copy shares almost all memory, so that a step costs the same in a trace of any length. */
export type SharedMap<Key, Value> = InstanceType<typeof BTree<Key, Value>>

/** Matched names, in both directions. */
export interface Names {
  readonly modelOf: SharedMap<string, string>
  readonly traceOf: SharedMap<string, string>
}

export const NO_NAMES: Names = { modelOf: new BTree(), traceOf: new BTree() }

const NAME = /^\d+:\d+$/

const isName = (value: unknown): value is string => typeof value === 'string' && NAME.test(value)

/** Matches the name `trace` to the name `model`; null when either is already matched to another name. */
export const matchNames = (names: Names, model: string, trace: string): Names | null => {
  const matchedName = names.modelOf.get(trace)
  if (matchedName === model) return names
  if (matchedName !== undefined || names.traceOf.has(model)) return null
  return { modelOf: names.modelOf.with(trace, model), traceOf: names.traceOf.with(model, trace) }
}

/** Removes the match of a name of the model. */
export const withoutName = (names: Names, model: string): Names => ({
  modelOf: names.modelOf.without(names.traceOf.get(model) ?? ''),
  traceOf: names.traceOf.without(model),
})

/** The result of a comparison so far: the matched names, the differences, and how many fields were compared. */
export interface Comparison {
  readonly names: Names
  readonly problems: readonly string[]
  readonly fieldCount: number
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null

/** The model's values are shown by their names in the trace. */
const withDifference = (
  comparison: Comparison,
  path: string,
  model: unknown,
  trace: unknown,
): Comparison => ({
  ...comparison,
  problems: [
    ...comparison.problems,
    `${path} is ${JSON.stringify(trace)}, the model has ${JSON.stringify(model, (_, value: unknown) => (isName(value) ? (comparison.names.traceOf.get(value) ?? 'a new value') : value))}`,
  ],
})

/**
 * Returns the number of fields if `model` and `trace` are equal under the names matched so far, else NaN. This fast path builds no paths or
 * messages.
 */
const countEqualFields = (names: Names, model: unknown, trace: unknown): number => {
  if (!isObject(model) || !isObject(trace))
    return (isName(model) ? names.traceOf.get(model) : model) === trace ? 1 : NaN
  if (Array.isArray(model) !== Array.isArray(trace)) return NaN
  const keys = Object.keys(model)
  let count = keys.length === Object.keys(trace).length ? 0 : NaN
  for (const key of keys) count += key in trace ? countEqualFields(names, model[key], trace[key]) : NaN
  return count
}

/** Compares `trace` with `model`; `comparison` holds what earlier comparisons found. */
export const unify = (comparison: Comparison, path: string, model: unknown, trace: unknown): Comparison => {
  const equalCount = isObject(model) ? countEqualFields(comparison.names, model, trace) : NaN
  if (equalCount >= 0) return { ...comparison, fieldCount: comparison.fieldCount + equalCount }
  if (isName(model) && isName(trace)) {
    const names = matchNames(comparison.names, model, trace)
    const counted = { ...comparison, fieldCount: comparison.fieldCount + 1 }
    return names === null ? withDifference(counted, path, model, trace) : { ...counted, names }
  }
  if (!isObject(model) || !isObject(trace)) {
    const counted = { ...comparison, fieldCount: comparison.fieldCount + 1 }
    return model === trace ? counted : withDifference(counted, path, model, trace)
  }
  const keys = [...new Set([...Object.keys(model), ...Object.keys(trace)])]
  if (Array.isArray(model) !== Array.isArray(trace)) return withDifference(comparison, path, model, trace)
  return keys.reduce((seen, key) => unify(seen, `${path}.${key}`, model[key], trace[key]), comparison)
}
