/**
 * JSON as Ceph's monitors read it. Their parser accepts more than the standard: repeated and trailing commas, line breaks
 * inside strings, the escape `\x41`, numbers such as `+5` and `.5`, and any text after the value.
 *
 * Source: ceph src/json_spirit/json_spirit_reader_template.h Json_grammer.
 */
import * as E from 'fp-ts/lib/Either.js'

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
  isStrict(text) ? E.right(text) : rewriteAsStrictJson(text)

const rewriteAsStrictJson = (text: string): E.Either<JsonSyntaxError, string> => {
  const syntaxError = (at: number, what: string): E.Either<JsonSyntaxError, never> =>
    E.left({ ...positionOf(text, at), what })
  const out: string[] = []
  const openBrackets: Bracket[] = []
  let at = skipBlanks(text, 0)
  for (let expecting: 'value' | 'first' | 'comma' | 'next' = 'value'; ; at = skipBlanks(text, at)) {
    const char = text.charAt(at)
    const innermostBracket = openBrackets.at(-1)
    if (expecting === 'value') {
      const value = char === '{' || char === '[' ? char : scalarAt(text, at)
      if (value === undefined) return syntaxError(at, 'a value is expected')
      out.push(toStrictScalar(value))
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
      if (expecting === 'comma')
        return syntaxError(at, `',' or '${CLOSING_BRACKET[innermostBracket ?? '{']}' is expected`)
      if (expecting === 'next') out.push(',')
      expecting = 'value'
      if (innermostBracket === '[') continue
      const name = tokenAt(STRING, text, at)
      if (name === undefined) return syntaxError(at, 'a name in double quotes is expected')
      const colon = skipBlanks(text, at + name.length)
      if (text.charAt(colon) !== ':') return syntaxError(colon, "':' is expected")
      out.push(toStrictScalar(name), ':')
      at = colon + 1
    }
    if (openBrackets.length === 0) return E.right(out.join(''))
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
  if (token.startsWith('"'))
    return isStrict(token) ? token : JSON.stringify(unescapeString(token.slice(1, -1)))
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

// Replaces escape sequences with their characters; an unknown escape sequence is dropped.
const unescapeString = (text: string): string =>
  text.replace(ESCAPE, (_all, byte?: string, unit?: string, char?: string) => {
    const code = byte ?? unit
    return code === undefined ? (ESCAPED_CHARS[char ?? ''] ?? '') : String.fromCharCode(parseInt(code, 16))
  })

const positionOf = (text: string, at: number): { readonly line: number; readonly column: number } => {
  const before = text.slice(0, at)
  return { line: before.split('\n').length, column: at - before.lastIndexOf('\n') }
}
