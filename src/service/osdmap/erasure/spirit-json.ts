/**
 * Parses and formats JSON in profiles as Ceph's json_spirit library does: extra commas and text after the value are accepted, and
 * strings are bytes.
 *
 * Grammar: value = string | number | '{' [pairs] '}' | '[' [values] ']' | true | false | null
 * Source: ceph src/json_spirit/json_spirit_reader_template.h, json_spirit_writer_template.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBytes, sortedEntries } from '#base/ordered.ts'

/** A parsed JSON value. An integer is a bigint; a number with a decimal point is a number. */
export type SpiritJson =
  string | bigint | number | boolean | null | readonly SpiritJson[] | ReadonlyMap<string, SpiritJson>

/** Parses the value at the start of `text`, or returns the first syntax error: `line 1, column 2 : not an array`. */
export const readSpiritJson = (text: string): E.Either<string, SpiritJson> => {
  const parser = new Parser(Buffer.from(text).toString('latin1'))
  const value = parser.requiredValue(0)
  return parser.failure === undefined ? E.right(value) : E.left(parser.failure)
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
const INT64_MIN = -(1n << 63n)
const UINT64_MAX = (1n << 64n) - 1n

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['"', '"'],
  ['\\', '\\'],
  ['\b', 'b'],
  ['\f', 'f'],
  ['\n', 'n'],
  ['\r', 'r'],
  ['\t', 't'],
])
const UNESCAPES: ReadonlyMap<string, string> = new Map([
  ...[...ESCAPES].map(([char, letter]) => [letter, char] as const),
  ['/', '/'],
])

const quoteString = (text: string): string =>
  `"${text.replace(/["\\]|[^ -~]/g, (char) => {
    const letter = ESCAPES.get(char)
    const code = char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
    return letter === undefined ? `\\u${code}` : `\\${letter}`
  })}"`

const unquoteString = (text: string): string =>
  text.slice(1, -1).replace(/\\(?:x([0-9a-f]{2})|u([0-9a-f]{4})|([^]))/gi, (_, ...found) => {
    const [byte, unit, char] = found as readonly (string | undefined)[]
    if (char !== undefined) return UNESCAPES.get(char) ?? ''
    const code = Number.parseInt(byte ?? unit ?? '', 16)
    return byte === undefined
      ? Buffer.from(String.fromCharCode(code)).toString('latin1')
      : String.fromCharCode(code)
  })

class Parser {
  private readonly text: string
  private at = 0
  /** The first syntax error; anything read after it is ignored. */
  failure: string | undefined

  constructor(text: string) {
    this.text = text
  }

  /** Records a syntax error at the current position. */
  fail(reason: string): null {
    this.match(/\s*/y)
    const precedingLines = this.text.slice(0, this.at).split('\n')
    let column = 1
    for (const char of precedingLines.at(-1) ?? '')
      column += char === '\t' ? TAB_COLUMNS - ((column - 1) % TAB_COLUMNS) : 1
    this.failure ??= `line ${precedingLines.length}, column ${column} : ${reason}`
    return null
  }

  private match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at
    const found = pattern.exec(this.text)?.[0]
    this.at += found?.length ?? 0
    return found
  }

  private acceptChar(char: string): boolean {
    this.match(/\s*/y)
    if (this.text[this.at] !== char) return false
    this.at += 1
    return true
  }

  /** Parses the value at the current position; undefined when no value starts there. */
  value(depth: number): SpiritJson | undefined {
    if (depth > DEPTH_MAX) return undefined
    const scalar = this.string() ?? this.number()
    if (scalar !== undefined) return scalar
    if (this.acceptChar('{')) return this.object(depth)
    if (this.acceptChar('[')) return this.array(depth)
    const keyword = this.match(/true|false|null/y)
    return keyword === undefined ? undefined : keyword === 'null' ? null : keyword === 'true'
  }

  private string(): string | undefined {
    this.match(/\s*/y)
    const found = this.match(/"(?:\\[^]|[^"\\])*"/y)
    return found === undefined ? undefined : unquoteString(found)
  }

  private number(): number | bigint | undefined {
    const floatText = this.match(/[+-]?(?:\d+\.\d*|\.\d+)(?:[eE][+-]?\d+)?/y)
    if (floatText !== undefined) return Number(floatText)
    const from = this.at
    const integerText = this.match(/[+-]?\d+/y)
    if (integerText === undefined) return undefined
    const number = BigInt(integerText.replace(/^\+/, ''))
    if (number >= INT64_MIN && number <= UINT64_MAX) return number
    this.at = from
    return undefined
  }

  private array(depth: number): readonly SpiritJson[] {
    const values = this.parseCommaSeparated(() => this.value(depth + 1))
    if (this.failure === undefined && !this.acceptChar(']')) this.fail('not an array')
    return values
  }

  /** Parses a value, which may be `null`, and fails if there is none. */
  requiredValue(depth: number): SpiritJson {
    const value = this.value(depth)
    return value === undefined ? this.fail('not a value') : value
  }

  private object(depth: number): ReadonlyMap<string, SpiritJson> {
    const pairs = this.parseCommaSeparated(() => {
      const name = this.string()
      if (name === undefined) return undefined
      if (!this.acceptChar(':')) this.fail('no colon in pair')
      return [name, this.requiredValue(depth + 1)] as const
    })
    if (this.failure === undefined && !this.acceptChar('}')) this.fail('not an object')
    return new Map(pairs)
  }

  private parseCommaSeparated<A>(next: () => A | undefined): readonly A[] {
    const items: A[] = []
    let item = next()
    if (item === undefined) return items
    items.push(item)
    while (this.failure === undefined && this.acceptChar(',')) {
      item = next()
      if (item !== undefined) items.push(item)
    }
    return items
  }
}
