/** Formats a TLC counterexample as numbered steps. Each step shows its action, and only the values that it changes. */
import { formatValue, parseState, type TlaValue } from './tla-value.ts'
import type { TraceState } from './tlc-output.ts'

/** Formats a value as in TLA+, but with a shorter record syntax: `[op: "BEGIN", pn: 100]`. */
const valueText = (value: TlaValue): string => formatValue(value).replaceAll(' |-> ', ': ')

/** Flattens nested records and functions to their leaf values, each with a path such as `mon[1].store.log`. */
const leavesOf = (path: string, value: TlaValue): readonly (readonly [path: string, text: string])[] => {
  if (value._tag === 'Record')
    return [...value.fields].flatMap(([name, field]) => leavesOf(`${path}.${name}`, field))
  if (value._tag === 'Function')
    return value.entries.flatMap(([key, image]) => leavesOf(`${path}[${formatValue(key)}]`, image))
  return [[path, valueText(value)]]
}

const leavesOfState = (state: string): ReadonlyMap<string, string> =>
  new Map([...parseState(state)].flatMap(([name, value]) => leavesOf(name, value)))

const LINE_CHARS_MAX = 110

const changeLines = (path: string, oldValue = '(none)', newValue = '(none)'): readonly string[] => {
  const line = `${path}: ${oldValue} → ${newValue}`
  return line.length <= LINE_CHARS_MAX ? [line] : [`${path}: ${oldValue}`, `  → ${newValue}`]
}

/** Returns a line for each value that differs between two states. */
export const changesText = (
  oldFields: ReadonlyMap<string, string>,
  newFields: ReadonlyMap<string, string>,
): readonly string[] =>
  [...new Set([...oldFields.keys(), ...newFields.keys()])]
    .filter((path) => oldFields.get(path) !== newFields.get(path))
    .flatMap((path) => changeLines(path, oldFields.get(path), newFields.get(path)))

const changesOf = (before: string, after: string): readonly string[] =>
  changesText(leavesOfState(before), leavesOfState(after))

/** Formats a numbered step, with its details indented below. */
export const stepText = (number: number, action: string, details: readonly string[]): string =>
  [`${String(number).padStart(4)}. ${action}`, ...details.map((line) => `        ${line}`)].join('\n')

/** Formats the steps after the initial state. A liveness counterexample ends with a line that describes its loop. */
export const stepsText = (trace: readonly TraceState[]): string =>
  trace.length < 2
    ? '      already in the initial state'
    : trace
        .slice(1)
        .map(({ action, state }, at) =>
          stepText(at + 1, action, state === '' ? [] : changesOf(trace[at]?.state ?? state, state)),
        )
        .join('\n')
