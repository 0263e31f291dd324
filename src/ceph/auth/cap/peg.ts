/**
 * Parser combinators for parsing expression grammars (PEG), in which the grammars of capabilities are written. As in Ceph's grammars,
 * alternatives are ordered, and there is no backtracking into a parser that has succeeded.
 */
import { invariant } from '#base/assert.ts'

/** Returns the parsed value and the position after the match; undefined when the text at `at` does not match. */
export type Parser<A> = (text: string, at: number) => readonly [value: A, at: number] | undefined

export const lit =
  (word: string): Parser<string> =>
  (text, at) =>
    text.startsWith(word, at) ? [word, at + word.length] : undefined

/** Matches `pattern` at the current position. The pattern must be sticky (flag y), or it would search the rest of the text. */
export const chars = (pattern: RegExp): Parser<string> => {
  invariant(pattern.sticky, `${pattern.source} has no flag y`)
  return (text, at) => {
    pattern.lastIndex = at
    const match = pattern.exec(text)
    return match === null ? undefined : [match[0], at + match[0].length]
  }
}

/** Consumes no input and returns `value`. */
const pure =
  <A>(value: A): Parser<A> =>
  (_text, at) => [value, at]

export const map =
  <A, B>(parser: Parser<A>, f: (a: A) => B): Parser<B> =>
  (text, at) => {
    const result = parser(text, at)
    return result === undefined ? undefined : [f(result[0]), result[1]]
  }

/** Like `map`, but does not match when `f` returns undefined. */
export const mapOption =
  <A, B>(parser: Parser<A>, f: (a: A) => B | undefined): Parser<B> =>
  (text, at) => {
    const result = parser(text, at)
    const value = result === undefined ? undefined : f(result[0])
    return result === undefined || value === undefined ? undefined : [value, result[1]]
  }

/** Returns the matched text together with the value. */
export const withText =
  <A>(parser: Parser<A>): Parser<readonly [text: string, value: A]> =>
  (text, at) => {
    const result = parser(text, at)
    return result === undefined ? undefined : [[text.slice(at, result[1]), result[0]], result[1]]
  }

type ParserValues<P extends readonly Parser<unknown>[]> = {
  readonly [I in keyof P]: P[I] extends Parser<infer A> ? A : never
}

/** Matches all parsers in sequence; returns their values as a tuple. */
export const seq =
  <const P extends readonly Parser<unknown>[]>(...parsers: P): Parser<ParserValues<P>> =>
  (text, start) => {
    const values: unknown[] = []
    let at = start
    for (const parser of parsers) {
      const result = parser(text, at)
      if (result === undefined) return undefined
      values.push(result[0])
      at = result[1]
    }
    // The cast is safe: one value was pushed for each parser, in order.
    return [values as ParserValues<P>, at]
  }

/** Returns the result of the first parser that matches. */
export const alt =
  <A>(...parsers: readonly Parser<A>[]): Parser<A> =>
  (text, at) => {
    for (const parser of parsers) {
      const result = parser(text, at)
      if (result !== undefined) return result
    }
    return undefined
  }

export const opt = <A>(parser: Parser<A>): Parser<A | undefined> =>
  alt<A | undefined>(parser, pure(undefined))

/** Repeats `parser` as often as it matches; fails if it matches fewer than `minCount` times. */
const many =
  <A>(parser: Parser<A>, minCount = 0): Parser<readonly A[]> =>
  (text, start) => {
    const values: A[] = []
    let at = start
    for (let next = parser(text, at); next !== undefined && next[1] > at; next = parser(text, at)) {
      values.push(next[0])
      at = next[1]
    }
    return values.length >= minCount ? [values, at] : undefined
  }

/** Matches `parser` one or more times, separated by `separator`; a trailing separator is not consumed. */
export const sepBy = <A>(parser: Parser<A>, separator: Parser<unknown>): Parser<readonly A[]> =>
  map(seq(parser, many(map(seq(separator, parser), ([, value]) => value))), ([first, rest]) => [
    first,
    ...rest,
  ])

/** Matches any non-empty subset of `parsers`, in the given order. */
export const inOrder =
  <A>(...parsers: readonly Parser<A>[]): Parser<readonly A[]> =>
  (text, start) => {
    const values: A[] = []
    let at = start
    for (const parser of parsers) {
      const result = parser(text, at)
      if (result === undefined) continue
      values.push(result[0])
      at = result[1]
    }
    return values.length > 0 ? [values, at] : undefined
  }

/** Matches both parsers in sequence; returns only the second value. */
export const after = <A>(before: Parser<unknown>, parser: Parser<A>): Parser<A> =>
  map(seq(before, parser), ([, value]) => value)

/** The result for a whole text: the value, or the rest of the text where parsing stopped. */
type Parsed<A> =
  { readonly _tag: 'Parsed'; readonly value: A } | { readonly _tag: 'Stopped'; readonly rest: string }

/** Runs `parser` over all of `text`. A parser that does not match at all stops at the beginning. */
export const parseWhole = <A>(parser: Parser<A>, text: string): Parsed<A> => {
  const result = parser(text, 0)
  if (result === undefined) return { _tag: 'Stopped', rest: text }
  const [value, at] = result
  return at === text.length ? { _tag: 'Parsed', value } : { _tag: 'Stopped', rest: text.slice(at) }
}

/** Like `parseWhole`, but ignores leading and trailing white space. */
export const parsePhrase = <A>(parser: Parser<A>, text: string): Parsed<A> => {
  const padding = opt(chars(/[ \t\n\v\f\r]+/y))
  const parsed = parseWhole(seq(parser, padding), text.replace(/^[ \t\n\v\f\r]+/, ''))
  return parsed._tag === 'Parsed' ? { _tag: 'Parsed', value: parsed.value[0] } : parsed
}
