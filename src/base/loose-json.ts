/**
 * JSON as Ceph's monitors read it. Their parser accepts more than the standard: repeated and trailing commas, line breaks
 * inside strings, the escape `\x41`, numbers such as `+5` and `.5`, and any text after the value.
 *
 * Source: ceph src/json_spirit/json_spirit_reader_template.h Json_grammer.
 */
import * as E from 'fp-ts/lib/Either.js'

/** What a syntax error lacks. */
export type Expected = 'value' | 'element' | 'name' | 'colon' | ']' | '}'

const EXPECTED: Readonly<Record<Expected, string>> = {
  value: 'a value',
  element: 'a value',
  name: 'a name in double quotes',
  colon: "':'",
  ']': "',' or ']'",
  '}': "',' or '}'",
}

/** A syntax error; line and column are 1-based. */
interface JsonSyntaxError {
  readonly line: number
  readonly column: number
  readonly what: string
}

/** Parses `text` as leniently as Ceph does. */
export const readJson = (text: string): E.Either<JsonSyntaxError, unknown> => {
  const json = strictJson(text)
  return E.isLeft(json) ? json : E.right(JSON.parse(json.right) as unknown)
}

type Bracket = '{' | '['
const CLOSING_BRACKET = { '{': '}', '[': ']' } as const

/** Rewrites `text` as standard JSON; valid numbers keep their spelling. */
export const strictJson = (text: string): E.Either<JsonSyntaxError, string> =>
  isStrict(text)
    ? E.right(text)
    : E.bimap(
        ({ at, expected }: TokenError) => ({
          ...positionOf(text, at),
          what: `${EXPECTED[expected]} is expected`,
        }),
        (tokens: readonly string[]) => tokens.map(toStrictScalar).join(''),
      )(jsonTokens(text))

interface TokenError {
  /** The index in the text. */
  readonly at: number
  readonly expected: Expected
}

/** The tokens of the value at the start of `text`, as they are spelled, without surplus commas. Deeper values than `depthMax` are errors. */
export const jsonTokens = (text: string, depthMax = Infinity): E.Either<TokenError, readonly string[]> => {
  const syntaxError = (at: number, expected: Expected): E.Either<TokenError, never> =>
    E.left({ at, expected })
  const out: string[] = []
  const openBrackets: Bracket[] = []
  let at = skipBlanks(text, 0)
  for (let expecting: 'value' | 'first' | 'comma' | 'next' = 'value'; ; at = skipBlanks(text, at)) {
    const char = text.charAt(at)
    const innermostBracket = openBrackets.at(-1)
    if (expecting === 'value') {
      const value = char === '{' || char === '[' ? char : scalarAt(text, at)
      if (value === undefined || openBrackets.length > depthMax)
        return syntaxError(at, innermostBracket === '[' ? 'element' : 'value')
      out.push(value)
      at += value.length
      if (value === '{' || value === '[') openBrackets.push(value)
      expecting = value === '{' || value === '[' ? 'first' : 'comma'
    } else if (innermostBracket !== undefined && char === CLOSING_BRACKET[innermostBracket]) {
      out.push(char)
      openBrackets.pop()
      at++
      expecting = 'comma'
    } else if (expecting !== 'first' && char === ',') {
      at++
      expecting = 'next'
    } else {
      if (expecting === 'comma') return syntaxError(at, CLOSING_BRACKET[innermostBracket ?? '{'])
      if (expecting === 'next') out.push(',')
      expecting = 'value'
      if (innermostBracket === '[') continue
      const name = tokenAt(STRING, text, at)
      if (name === undefined) return syntaxError(at, 'name')
      const colon = skipBlanks(text, at + name.length)
      if (text.charAt(colon) !== ':') return syntaxError(colon, 'colon')
      out.push(name, ':')
      at = colon + 1
    }
    if (openBrackets.length === 0) return E.right(out)
  }
}

const BLANKS = /[ \t\n\v\f\r]*/y
const STRING = /"[^"\\]*(?:\\[^][^"\\]*)*"/y
const NUMBER = /[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?/y
const KEYWORD = /true|false|null/y

const tokenAt = (token: RegExp, text: string, at: number): string | undefined => {
  token.lastIndex = at
  return token.exec(text)?.[0]
}

const skipBlanks = (text: string, at: number): number => at + (tokenAt(BLANKS, text, at) ?? '').length

const scalarAt = (text: string, at: number): string | undefined =>
  tokenAt(STRING, text, at) ?? tokenAt(NUMBER, text, at) ?? tokenAt(KEYWORD, text, at)

const toStrictScalar = (token: string): string => {
  if (token.startsWith('"')) return isStrict(token) ? token : JSON.stringify(unquoteString(token))
  return /^[+.\d-]/.test(token) && !isStrict(token) ? toStrictNumber(token) : token
}

const isStrict = (token: string): boolean => {
  try {
    JSON.parse(token)
    return true
  } catch {
    return false
  }
}

const toStrictNumber = (token: string): string => {
  const unsigned = token.replace(/^[+-]/, '')
  const whole = /^\d*/.exec(unsigned)?.[0] ?? ''
  const rest = unsigned.slice(whole.length)
  const fraction = /^\.(?!\d)/.test(rest) ? `.0${rest.slice(1)}` : rest
  return `${token.startsWith('-') ? '-' : ''}${whole.replace(/^0+(?=\d)/, '') || '0'}${fraction}`
}

const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|([^]))/g
const ESCAPED_CHARS: Readonly<Record<string, string>> = {
  t: '\t',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  '\\': '\\',
  '/': '/',
  '"': '"',
}

/** Replaces escape sequences with their characters, and drops unknown ones. `ofUnit` converts the character of a `\uXXXX`. */
export const unquoteString = (token: string, ofUnit = (char: string): string => char): string =>
  token.slice(1, -1).replace(ESCAPE, (_all, byte?: string, unit?: string, char?: string) => {
    if (char !== undefined) return ESCAPED_CHARS[char] ?? ''
    const decoded = String.fromCharCode(parseInt(byte ?? unit ?? '', 16))
    return unit === undefined ? decoded : ofUnit(decoded)
  })

const positionOf = (text: string, at: number): { readonly line: number; readonly column: number } => {
  const before = text.slice(0, at)
  return { line: before.split('\n').length, column: at - before.lastIndexOf('\n') }
}
