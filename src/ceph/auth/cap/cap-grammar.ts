/**
 * Tokens and rules that the grammars of all capabilities share.
 *
 * Grammar: word    = one or more of a-z A-Z 0-9 _ . / -
 *          quoted  = one or more characters between two " or two '
 *          str     = quoted | word
 *          network = one or more of / . : a-f A-F 0-9 [ ]
 *          rwxa    = * | all | r? w? x?, at least one
 * Source:  ceph src/mon/MonCap.cc MonCapParser, src/mgr/MgrCap.cc MgrCapParser.
 */
import { after, alt, chars, inOrder, lit, map, opt, type Parser, sepBy, seq } from './peg.ts'

export const CAP_BITS = { r: 1, w: 2, x: 4 } as const
/** `rwx`: all of CAP_BITS. */
export const CAP_ALL = 7
/** `*`: also allows what `rwx` does not, such as the config-key store. */
export const CAP_ANY = 0xff

export const spaces = chars(/[ \n\t]+/y)
export const word = chars(/[a-zA-Z0-9_./-]+/y)
export const fsName = chars(/[a-zA-Z0-9_.-]+/y)
const networkWord = chars(/[/.:a-fA-F0-9\][]+/y)

const unquote = (quoted: Parser<string>): Parser<string> => map(quoted, (text) => text.slice(1, -1))

const quoted = unquote(alt(chars(/"[^"]+"/y), chars(/'[^']+'/y)))
/** Like `quoted`, but the text between the quotes may be empty. */
export const quotedOrEmpty = unquote(alt(chars(/"[^"]*"/y), chars(/'[^']*'/y)))
export const str = alt(quoted, word)

const bit = (letter: keyof typeof CAP_BITS): Parser<number> => map(lit(letter), () => CAP_BITS[letter])

export const rwxa: Parser<number> = alt(
  map(alt(lit('*'), lit('all')), () => CAP_ANY),
  map(inOrder(bit('r'), bit('w'), bit('x')), (bits) => bits.reduce((sum, b) => sum | b, 0)),
)

/** Matches `name`, followed by the equals sign or spaces that precede its value. */
export const keyword = (name: string): Parser<unknown> => seq(lit(name), alt(lit('='), spaces))

/** Parses an optional network restriction, such as ` network 10.0.0.0/8`. */
export const optionalNetwork: Parser<string | undefined> = opt(
  after(seq(spaces, lit('network'), spaces), networkWord),
)

/** A constraint on one argument of a command; `rbdProfiles` occurs only in built-in profiles, and its `value` is only descriptive. */
export interface StringConstraint {
  readonly match: 'equal' | 'prefix' | 'regex' | 'rbdProfiles'
  readonly value: string
}

export type Constraints = ReadonlyMap<string, StringConstraint>

const constraint = (match: StringConstraint['match'], operator: Parser<unknown>): Parser<StringConstraint> =>
  map(after(operator, str), (value) => ({ match, value }))

/** Parses constraints such as `k=v k2 prefix v2 k3 regex v3`. If a key has several constraints, the first applies. */
export const constraints = (equals: Parser<unknown>): Parser<Constraints> => {
  const pair = seq(
    str,
    alt(
      constraint('equal', equals),
      constraint('prefix', seq(spaces, lit('prefix'), spaces)),
      constraint('regex', seq(spaces, lit('regex'), spaces)),
    ),
  )
  return map(sepBy(pair, spaces), (pairs) => new Map(pairs.toReversed()))
}

/** Parses a list of grants separated by `,` or `;`. */
export const grantList = <A>(grant: Parser<A>): Parser<readonly A[]> => {
  const blanks = chars(/ */y)
  return sepBy(grant, seq(blanks, alt(lit(';'), lit(',')), blanks))
}
