/**
 * The JSON in profiles as Ceph's json_spirit library sees it: strings are bytes, integers differ from other numbers, and errors have its words.
 *
 * Source: ceph src/json_spirit/json_spirit_reader_template.h, json_spirit_writer_template.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type Expected, jsonTokens, unquoteString } from '#base/loose-json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'

/** A parsed JSON value. An integer is a bigint; a number with a decimal point is a number. */
export type SpiritJson =
  string | bigint | number | boolean | null | readonly SpiritJson[] | ReadonlyMap<string, SpiritJson>

/** Parses the value at the start of `text`, or returns the first syntax error: `line 1, column 2 : not an array`. */
export const readSpiritJson = (text: string): E.Either<string, SpiritJson> => {
  const bytes = asBytes(text)
  const tokens = jsonTokens(bytes, DEPTH_MAX)
  if (E.isRight(tokens)) return E.right(takeValue(tokens.right.toReversed()))
  const lines = bytes.slice(0, tokens.left.at).split('\n')
  let column = 1
  for (const char of lines.at(-1) ?? '')
    column += char === '\t' ? TAB_COLUMNS - ((column - 1) % TAB_COLUMNS) : 1
  return E.left(`line ${lines.length}, column ${column} : ${REASONS[tokens.left.expected]}`)
}

/** Returns json_spirit's numeric type code for a value, which appears in error messages. */
export const spiritType = (value: SpiritJson): number => {
  if (value === null) return 6
  if (typeof value === 'object') return Array.isArray(value) ? 1 : 0
  return { string: 2, boolean: 3, bigint: 4, number: 5 }[typeof value as 'string']
}

export const writeSpiritJson = (value: SpiritJson): string => {
  if (typeof value === 'string') return quoteString(value)
  if (typeof value === 'number') return value.toPrecision(FLOAT_DIGITS)
  if (value === null || typeof value !== 'object') return String(value)
  if (isArray(value)) return `[${value.map(writeSpiritJson).join(',')}]`
  const pairs = sortedEntries(value, byBytes)
  return `{${pairs.map(([name, inner]) => `${quoteString(name)}:${writeSpiritJson(inner)}`).join(',')}}`
}

export const isArray = (value: SpiritJson): value is readonly SpiritJson[] => Array.isArray(value)

const FLOAT_DIGITS = 17
const DEPTH_MAX = 100
const TAB_COLUMNS = 4

const REASONS: Readonly<Record<Expected, string>> = {
  value: 'not a value',
  element: 'not an array',
  ']': 'not an array',
  name: 'not an object',
  '}': 'not an object',
  colon: 'no colon in pair',
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['"', '"'],
  ['\\', '\\'],
  ['\b', 'b'],
  ['\f', 'f'],
  ['\n', 'n'],
  ['\r', 'r'],
  ['\t', 't'],
])

const quoteString = (text: string): string =>
  `"${text.replace(/["\\]|[^ -~]/g, (char) => {
    const letter = ESCAPES.get(char)
    const code = char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
    return letter === undefined ? `\\u${code}` : `\\${letter}`
  })}"`

const asBytes = (text: string): string => Buffer.from(text).toString('latin1')

/** Removes the tokens of one value from the end of `tokens`, which are valid and in reverse order. */
const takeValue = (tokens: string[]): SpiritJson => {
  const token = tokens.pop() ?? 'null'
  const takeItems = <A>(end: string, take: () => A): readonly A[] => {
    const items: A[] = []
    for (; tokens.at(-1) !== end; items.push(take())) if (items.length > 0) tokens.pop()
    tokens.pop()
    return items
  }
  if (token === '[') return takeItems(']', () => takeValue(tokens))
  if (token === '{')
    return new Map(
      takeItems('}', () => [unquoteString(tokens.splice(-2)[1] ?? '', asBytes), takeValue(tokens)] as const),
    )
  if (token.startsWith('"')) return unquoteString(token, asBytes)
  if (token === 'null') return null
  if (token === 'true' || token === 'false') return token === 'true'
  return /^[+-]?\d+$/.test(token) ? BigInt(token) : Number(token)
}
