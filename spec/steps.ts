/** Prints a counterexample of TLC as numbered steps. Each step has its action, and only the values that it changes. */
import { formatValue, parseState, type TlaValue } from './tla-value.ts'
import type { TraceState } from './tlc-output.ts'

/** Like TLA+, with shorter records: `[op: "BEGIN", pn: 100]`. */
const valueText = (value: TlaValue): string => formatValue(value).replaceAll(' |-> ', ': ')

/** The fields of records and the images of functions, by paths such as `mon[1].store.log`. */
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

const changeLines = (path: string, was = '(none)', is = '(none)'): readonly string[] => {
  const line = `${path}: ${was} → ${is}`
  return line.length <= LINE_CHARS_MAX ? [line] : [`${path}: ${was}`, `  → ${is}`]
}

/** A line for each value that differs between two states. */
export const changesText = (
  was: ReadonlyMap<string, string>,
  is: ReadonlyMap<string, string>,
): readonly string[] =>
  [...new Set([...was.keys(), ...is.keys()])]
    .filter((path) => was.get(path) !== is.get(path))
    .flatMap((path) => changeLines(path, was.get(path), is.get(path)))

const changesOf = (before: string, after: string): readonly string[] =>
  changesText(leavesOfState(before), leavesOfState(after))

/** A step with its number, and its details below it. */
export const stepText = (number: number, action: string, details: readonly string[]): string =>
  [`${String(number).padStart(4)}. ${action}`, ...details.map((line) => `        ${line}`)].join('\n')

/** The steps after the initial state. A counterexample of liveness ends with a line that names its loop. */
export const stepsText = (trace: readonly TraceState[]): string =>
  trace.length < 2
    ? '      already in the initial state'
    : trace
        .slice(1)
        .map(({ action, state }, at) =>
          stepText(at + 1, action, state === '' ? [] : changesOf(trace[at]?.state ?? state, state)),
        )
        .join('\n')
