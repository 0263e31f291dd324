/**
 * JSON values in the order they were dumped, and their text as Ceph's JSONFormatter prints it.
 *
 * An object is a Map, whose keys keep their order even when they look like integers, or a plain record for fixed
 * names; a record's `undefined` fields are left out. A plain number is a safe integer, or has a
 * fraction and is printed as by `jsonFloat`; use `jsonFixed` for a fixed number of decimals.
 */
import { invariant } from './assert.ts'
import { isMap } from './shared-map.ts'

/** A preformatted number, or any value from `preformattedJson`; its text is printed verbatim. */
export class JsonNumber {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

/** An object whose fields all have the same name: Ceph prints some lists in this form. */
export class JsonSections {
  readonly name: string
  readonly items: readonly Json[]
  constructor(name: string, items: readonly Json[]) {
    this.name = name
    this.items = items
  }
}

/** An object that may have duplicate field names. */
export class JsonFields {
  readonly entries: readonly (readonly [name: string, value: Json])[]
  constructor(entries: JsonFields['entries']) {
    this.entries = entries
  }
}

export type Json =
  boolean | number | bigint | string | JsonNumber | JsonSections | JsonFields | readonly Json[] | JsonObject
export type JsonRecord = { readonly [name: string]: Json | undefined }
type JsonObject = ReadonlyMap<string, Json> | JsonRecord

const FLOAT_DIGITS = 17

/**
 * Formats a double like Ceph's dump_float: 17 significant digits, no trailing zeros.
 * Source: ceph src/common/Formatter.cc JSONFormatter::add_value.
 */
export const jsonFloat = (value: number): JsonNumber => new JsonNumber(printGeneral(value, FLOAT_DIGITS))

/** Formats a double like printf's %.nf. The default of six decimals matches Ceph's dump_format_unquoted("%lf"). */
export const jsonFixed = (value: number, decimals = 6): JsonNumber => new JsonNumber(value.toFixed(decimals))

/**
 * Formats `value` like C's %.*g. The default of six digits matches a C++ stream.
 *
 * Format: at most `digits` significant digits, no trailing zeros, an exponent of two or more digits below 1e-4 and
 *        from 1e`digits` on.
 */
export const printGeneral = (value: number, digits = 6): string => {
  if (Number.isNaN(value)) return 'nan'
  if (!Number.isFinite(value)) return value < 0 ? '-inf' : 'inf'
  if (value === 0) return Object.is(value, -0) ? '-0' : '0'
  if (Number.isSafeInteger(value) && Math.abs(value) < 10 ** digits) return String(value)
  // To round a tie to even as C does, print one more digit and truncate it.
  const extraDigits = isTieAfterEven(value, digits) ? 1 : 0
  const [mantissa = '', exponentText = ''] = value.toExponential(digits - 1 + extraDigits).split('e')
  const exponent = Number(exponentText)
  const trim = (long: string): string => {
    const text = long.slice(0, long.length - extraDigits)
    return text.includes('.') ? text.replace(/(?<!0)0+$/, '').replace(/\.$/, '') : text
  }
  if (exponent >= -4 && exponent < digits) return trim(value.toFixed(digits - 1 - exponent + extraDigits))
  const sign = exponent < 0 ? '-' : '+'
  return `${trim(mantissa)}e${sign}${String(Math.abs(exponent)).padStart(2, '0')}`
}

/** The maximum number of fraction digits that toExponential accepts. */
const EXACT_DIGITS = 100

/** Whether rounding `value` to `digits` digits is an exact tie after an even digit. C rounds half to even, JavaScript away from zero. */
const isTieAfterEven = (value: number, digits: number): boolean =>
  /[02468]\.?5e/.test(value.toExponential(digits)) &&
  /^50*e/.test(
    Math.abs(value)
      .toExponential(EXACT_DIGITS)
      .slice(digits + 1),
  )

/**
 * Formats `value` as JSON. Compact output has no white space; pretty output is indented by four spaces and ends in a newline.
 * Source: ceph src/common/Formatter.cc JSONFormatter.
 */
export const formatJson = (value: Json, pretty = false): string =>
  pretty ? `${printValue(value, '\n')}\n` : printValue(value, undefined)

/** Formats `value` once, so that many later calls of `formatJson` can embed its text. Suitable only for compact output. */
export const preformattedJson = (value: Json): Json => new JsonNumber(formatJson(value))

/** Yields the text of `formatJson` in chunks; each item of a list is one chunk. */
export function* jsonChunks(value: Json, pretty: boolean): Generator<string> {
  yield* valueChunks(value, pretty ? '\n' : undefined)
  if (pretty) yield '\n'
}

function* valueChunks(value: Json, newline: string | undefined): Generator<string> {
  if (
    typeof value !== 'object' ||
    value instanceof JsonNumber ||
    value instanceof JsonSections ||
    value instanceof JsonFields
  ) {
    yield printValue(value, newline)
    return
  }
  const inner = newline === undefined ? undefined : `${newline}    `
  let count = 0
  const itemPrefix = (): string => `${count++ === 0 ? '' : ','}${inner ?? ''}`
  yield isArray(value) ? '[' : '{'
  if (isArray(value)) for (const item of value) yield itemPrefix() + printValue(item, inner)
  else
    for (const [name, field] of isMap(value) ? value : Object.entries(value)) {
      if (field === undefined) continue
      yield `${itemPrefix()}"${name}":${newline === undefined ? '' : ' '}`
      yield* valueChunks(field, inner)
    }
  yield `${count === 0 ? '' : (newline ?? '')}${isArray(value) ? ']' : '}'}`
}

// Prints one value. `newline` is the line break and indentation of the enclosing section, undefined for compact text.
const printValue = (value: Json, newline: string | undefined): string => {
  if (typeof value === 'string') return printString(value)
  if (typeof value === 'number') {
    if (!Number.isInteger(value)) return jsonFloat(value).text
    invariant(
      Number.isSafeInteger(value),
      `JSON integer ${value} is not a safe integer; use bigint or jsonFloat`,
    )
    return String(value)
  }
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value)
  if (value instanceof JsonNumber) return value.text
  const inner = newline === undefined ? undefined : `${newline}    `
  // Joined instead of concatenated: V8 stores a concatenated string as a rope, and a large output would have millions of parts.
  const items: string[] = []
  if (isArray(value)) {
    for (const item of value) items.push(printValue(item, inner))
    return printSection('[', items, ']', newline)
  }
  const colon = newline === undefined ? '":' : '": '
  const add = (name: string, field: Json | undefined): void => {
    if (field !== undefined) items.push(`"${name}${colon}${printValue(field, inner)}`)
  }
  if (value instanceof JsonSections) for (const item of value.items) add(value.name, item)
  else if (value instanceof JsonFields) for (const [name, field] of value.entries) add(name, field)
  else if (isMap(value)) for (const [name, field] of value) add(name, field)
  else for (const name of Object.keys(value)) add(name, value[name])
  return printSection('{', items, '}', newline)
}

// Narrows to an array; Array.isArray does not narrow a readonly array out of a union.
const isArray = (value: readonly Json[] | JsonSections | JsonFields | JsonObject): value is readonly Json[] =>
  Array.isArray(value)

const printSection = (
  open: string,
  items: readonly string[],
  close: string,
  newline: string | undefined,
): string => {
  if (newline === undefined) return `${open}${items.join(',')}${close}`
  if (items.length === 0) return `${open}${close}`
  return `${open}${newline}    ${items.join(`,${newline}    `)}${newline}${close}`
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['"', '\\"'],
  ['\\', '\\\\'],
  ['\t', '\\t'],
  ['\n', '\\n'],
])

// eslint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const ESCAPED = /["\\\x00-\x1f\x7f]/g
const escaped = (c: string): string => ESCAPES.get(c) ?? `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`

// Prints a quoted string. As in Ceph, only quotes, backslashes and control characters are escaped, and only in values: field names are
// printed verbatim.
const printString = (text: string): string =>
  `"${text.search(ESCAPED) < 0 ? text : text.replace(ESCAPED, escaped)}"`
