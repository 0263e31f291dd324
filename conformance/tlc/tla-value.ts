/**
 * Parses TLA+ values as TLC prints them, and formats them as canonical text that does not depend on TLC's order of elements.
 *
 * Grammar:
 *   state    = { "/\" name "=" value }                     (one variable: the "/\" may be missing)
 *   value    = int | "TRUE" | "FALSE" | string | set | sequence | record | function | interval | model value
 *   set      = "{" [ value { "," value } ] "}"             interval = int ".." int
 *   sequence = "<<" [ value { "," value } ] ">>"
 *   record   = "[" name "|->" value { "," name "|->" value } "]"
 *   function = "(" value ":>" value { "@@" value ":>" value } ")"
 */
import { invariant, expectDefined } from '#base/assert.ts'

export type TlaValue =
  | { readonly _tag: 'Int'; readonly value: number }
  | { readonly _tag: 'Bool'; readonly value: boolean }
  | { readonly _tag: 'String'; readonly value: string }
  | { readonly _tag: 'Model'; readonly name: string }
  | { readonly _tag: 'Set'; readonly items: readonly TlaValue[] }
  | { readonly _tag: 'Sequence'; readonly items: readonly TlaValue[] }
  | { readonly _tag: 'Record'; readonly fields: ReadonlyMap<string, TlaValue> }
  | { readonly _tag: 'Function'; readonly entries: readonly (readonly [TlaValue, TlaValue])[] }

/** A state: the value of each variable. */
export type TlaState = ReadonlyMap<string, TlaValue>

const NAME = /[A-Za-z_][A-Za-z0-9_]*/y
const INT = /-?\d+/y
/** Tabs and line breaks have lower codes. */
const SPACE_CODE = 0x20

class Parser {
  private at = 0
  private readonly text: string

  constructor(text: string) {
    this.text = text
  }

  private skipSpace(): void {
    while (this.at < this.text.length && this.text.charCodeAt(this.at) <= SPACE_CODE) this.at++
  }

  private tryConsume(token: string): boolean {
    this.skipSpace()
    if (this.text[this.at] !== token[0] || !this.text.startsWith(token, this.at)) return false
    this.at += token.length
    return true
  }

  private expectToken(token: string): void {
    // The message is built only on failure: a state graph has millions of tokens.
    if (this.tryConsume(token)) return
    invariant(
      false,
      `expected ${token} at ${this.at} of a TLA+ value: ${this.text.slice(this.at, this.at + 40)}`,
    )
  }

  private match(pattern: RegExp): string | undefined {
    this.skipSpace()
    pattern.lastIndex = this.at
    const found = pattern.exec(this.text)?.[0]
    if (found !== undefined) this.at += found.length
    return found
  }

  private name(): string {
    return expectDefined(this.match(NAME), `a name at ${this.at} of a TLA+ value`)
  }

  private parseList(close: string): readonly TlaValue[] {
    const items: TlaValue[] = []
    if (this.tryConsume(close)) return items
    do items.push(this.value())
    while (this.tryConsume(','))
    this.expectToken(close)
    return items
  }

  private record(): TlaValue {
    const fields = new Map<string, TlaValue>()
    if (this.tryConsume(']')) return { _tag: 'Record', fields }
    do {
      const name = this.name()
      this.expectToken('|->')
      fields.set(name, this.value())
    } while (this.tryConsume(','))
    this.expectToken(']')
    return { _tag: 'Record', fields }
  }

  private parseFunction(): TlaValue {
    const entries: (readonly [TlaValue, TlaValue])[] = []
    do {
      const key = this.value()
      this.expectToken(':>')
      entries.push([key, this.value()])
    } while (this.tryConsume('@@'))
    this.expectToken(')')
    return { _tag: 'Function', entries }
  }

  private parseString(): TlaValue {
    let value = ''
    for (;;) {
      const char = expectDefined(this.text[this.at], 'the end of a string in a TLA+ value')
      this.at++
      if (char === '"') return { _tag: 'String', value }
      if (char === '\\') {
        const escaped = expectDefined(this.text[this.at], 'an escaped character')
        this.at++
        value += escaped === 'n' ? '\n' : escaped === 't' ? '\t' : escaped
      } else value += char
    }
  }

  private parseNumberOrInterval(first: number): TlaValue {
    if (!this.tryConsume('..')) return { _tag: 'Int', value: first }
    const last = Number(expectDefined(this.match(INT), 'the end of an interval'))
    const items = Array.from({ length: Math.max(0, last - first + 1) }, (_, i): TlaValue => ({
      _tag: 'Int',
      value: first + i,
    }))
    return { _tag: 'Set', items }
  }

  value(): TlaValue {
    if (this.tryConsume('"')) return this.parseString()
    if (this.tryConsume('<<')) return { _tag: 'Sequence', items: this.parseList('>>') }
    if (this.tryConsume('{')) return { _tag: 'Set', items: this.parseList('}') }
    if (this.tryConsume('[')) return this.record()
    if (this.tryConsume('(')) return this.parseFunction()
    const int = this.match(INT)
    if (int !== undefined) return this.parseNumberOrInterval(Number(int))
    const name = this.name()
    if (name === 'TRUE' || name === 'FALSE') return { _tag: 'Bool', value: name === 'TRUE' }
    return { _tag: 'Model', name }
  }

  state(): TlaState {
    const variables = new Map<string, TlaValue>()
    do {
      this.tryConsume('/\\')
      const name = this.name()
      this.expectToken('=')
      variables.set(name, this.value())
      this.skipSpace()
    } while (this.at < this.text.length)
    return variables
  }

  expectEnd(): void {
    this.skipSpace()
    invariant(
      this.at === this.text.length,
      `text after a TLA+ value: ${this.text.slice(this.at, this.at + 40)}`,
    )
  }
}

/** Parses one TLA+ value. Errors: malformed text fails an assertion, because TLC's output is trusted input. */
export const parseValue = (text: string): TlaValue => {
  const parser = new Parser(text)
  const value = parser.value()
  parser.expectEnd()
  return value
}

/** Parses the variables of a state as TLC prints it, in a trace or in a dumped node. */
export const parseState = (text: string): TlaState => new Parser(text).state()

/** Formats a value as canonical text: equal values yield equal text. Sets and functions are sorted by that text. */
export const formatValue = (value: TlaValue): string => {
  switch (value._tag) {
    case 'Int':
      return String(value.value)
    case 'Bool':
      return value.value ? 'TRUE' : 'FALSE'
    case 'String':
      return JSON.stringify(value.value)
    case 'Model':
      return value.name
    case 'Set':
      return `{${value.items.map(formatValue).sort().join(', ')}}`
    case 'Sequence':
      return `<<${value.items.map(formatValue).join(', ')}>>`
    case 'Record':
      return `[${[...value.fields]
        .map(([name, field]) => `${name} |-> ${formatValue(field)}`)
        .sort()
        .join(', ')}]`
    case 'Function':
      return `(${value.entries
        .map(([key, image]) => `${formatValue(key)} :> ${formatValue(image)}`)
        .sort()
        .join(' @@ ')})`
  }
}

/** Formats a whole state as canonical text, with the variables sorted by name. */
export const formatState = (state: TlaState): string =>
  [...state]
    .map(([name, value]) => `/\\ ${name} = ${formatValue(value)}`)
    .sort()
    .join('\n')

/** Returns the integer in `value`. Throws for any other type. */
export const asInt = (value: TlaValue | undefined): number => {
  invariant(value?._tag === 'Int', `expected an integer, found ${value?._tag ?? 'nothing'}`)
  return value.value
}

/** Returns the boolean in `value`. Throws for any other type. */
export const asBool = (value: TlaValue | undefined): boolean => {
  invariant(value?._tag === 'Bool', `expected TRUE or FALSE, found ${value?._tag ?? 'nothing'}`)
  return value.value
}

/** Returns the string in `value`. Throws for any other type. */
export const asString = (value: TlaValue | undefined): string => {
  invariant(value?._tag === 'String', `expected a string, found ${value?._tag ?? 'nothing'}`)
  return value.value
}

/** Returns the elements of a set or a sequence. Throws for any other type. */
export const asItems = (value: TlaValue | undefined): readonly TlaValue[] => {
  invariant(
    value?._tag === 'Set' || value?._tag === 'Sequence',
    `expected a set or a sequence, found ${value?._tag ?? 'nothing'}`,
  )
  return value.items
}

/** Returns the fields of a record. Throws for any other type. */
export const asRecord = (value: TlaValue | undefined): ReadonlyMap<string, TlaValue> => {
  invariant(value?._tag === 'Record', `expected a record, found ${value?._tag ?? 'nothing'}`)
  return value.fields
}

/**
 * Converts a TLA+ function to a map from the canonical text of each argument to its value.
 *
 * TLC prints a function on 1..n as a sequence and a function on strings as a record; both are accepted.
 */
export const asFunction = (value: TlaValue | undefined): ReadonlyMap<string, TlaValue> => {
  invariant(value !== undefined, 'expected a function, found nothing')
  if (value._tag === 'Sequence') return new Map(value.items.map((item, at) => [String(at + 1), item]))
  if (value._tag === 'Record') return new Map([...value.fields].map(([k, v]) => [JSON.stringify(k), v]))
  invariant(value._tag === 'Function', `expected a function, found ${value._tag}`)
  return new Map(value.entries.map(([key, image]) => [formatValue(key), image]))
}

/** Returns the values of a function whose domain is ranks or monitor names (a, b, c), in rank order. */
export const byRank = (value: TlaValue | undefined): readonly TlaValue[] =>
  [...asFunction(value)].sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1)).map(([, image]) => image)
