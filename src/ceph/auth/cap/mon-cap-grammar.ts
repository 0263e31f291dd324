/**
 * Parses the text of a monitor capability.
 *
 * Grammar: cap     = grant { ( "," | ";" ) grant }
 *          grant   = "allow" rwxa [ network ] [ "fsname" ( "=" | spaces ) name ]
 *                  | [ "allow" ] "profile" ( "=" | spaces ) str [ network ]
 *                  | "allow" "service" ( "=" | spaces ) str rwxa [ network ]
 *                  | "allow" "command" ( "=" | spaces ) str [ "with" constraints ] [ network ]
 * Source:  ceph src/mon/MonCap.cc MonCapParser.
 */
import * as E from 'fp-ts/lib/Either.js'
import { memoize } from '#base/memo.ts'
import {
  constraints,
  fsName,
  grantList,
  keyword,
  optionalNetwork,
  rwxa,
  spaces,
  str,
  type StringConstraint,
} from './cap-grammar.ts'
import type { MonCap, MonCapGrant } from './mon-cap-grant.ts'
import { after, alt, lit, map, opt, type Parser, parseWhole, seq } from './peg.ts'

const allow = seq(lit('allow'), spaces)

const rwxaGrant: Parser<MonCapGrant> = map(
  seq(after(allow, rwxa), optionalNetwork, opt(after(seq(spaces, keyword('fsname')), fsName))),
  ([bits, network, fs]) => ({ allow: bits, ...definedFields({ network, fsName: fs }) }),
)

const profileGrant: Parser<MonCapGrant> = map(
  seq(after(seq(opt(allow), keyword('profile')), str), optionalNetwork),
  ([profile, network]) => ({ profile, allow: 0, ...definedFields({ network }) }),
)

const serviceGrant: Parser<MonCapGrant> = map(
  seq(after(seq(allow, keyword('service')), str), after(spaces, rwxa), optionalNetwork),
  ([service, bits, network]) => ({ service, allow: bits, ...definedFields({ network }) }),
)

const commandGrant: Parser<MonCapGrant> = map(
  seq(
    after(seq(allow, keyword('command')), str),
    opt(after(seq(spaces, lit('with'), spaces), constraints(lit('=')))),
    optionalNetwork,
  ),
  ([command, args, network]) => ({
    command,
    constraints: args ?? new Map<string, StringConstraint>(),
    allow: 0,
    ...definedFields({ network }),
  }),
)

// Returns a copy of `fields` without its undefined properties.
const definedFields = <A extends object>(fields: A): { [K in keyof A]?: Exclude<A[K], undefined> } =>
  // The cast is safe: the result type describes exactly the removal of undefined fields.
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as {
    [K in keyof A]?: Exclude<A[K], undefined>
  }

const grant: Parser<MonCapGrant> = map(
  seq(opt(spaces), alt(rwxaGrant, profileGrant, serviceGrant, commandGrant), opt(spaces)),
  ([, value]) => value,
)

const cap = grantList(grant)

/**
 * Limits the cache of parsed capabilities: the number of entries, and the length of a cached text. Each login and each forwarded request
 * parses a capability, and most use the same few texts. A full cache is emptied.
 */
export const CACHED_CAPS_MAX = { count: 256, chars: 512 } as const
const cachedCaps = memoize((_: typeof cap) => new Map<string, MonCap>())

/** Parses a monitor capability. A Left contains Ceph's error message, which shows where parsing stopped. */
export const parseMonCap = (text: string): E.Either<string, MonCap> => {
  const cache = text.length <= CACHED_CAPS_MAX.chars ? cachedCaps(cap) : undefined
  const cached = cache?.get(text)
  if (cached !== undefined) return E.right(cached)
  const parsed = parseWhole(cap, text)
  if (parsed._tag !== 'Parsed') {
    const stop = parsed.rest === '' ? 'end' : `'${parsed.rest}'`
    return E.left(`mon capability parse failed, stopped at ${stop} of '${text}'`)
  }
  const monCap = { text, grants: parsed.value }
  if (cache?.size === CACHED_CAPS_MAX.count) cache.clear()
  cache?.set(text, monCap)
  return E.right(monCap)
}
