/**
 * Parses an OSD capability: checks its syntax, and finds the pools to which it grants write access.
 *
 * Grammar: grant   = "allow" spec [ match ] [ network ] | "allow" match spec [ network ]
 *                  | "profile" ( "=" | spaces ) str [ pool [ namespace ] ] [ network ]
 *          spec    = * | all | [ r ][ w ][ x ] [ "class-read" ] [ "class-write" ] | "class" str [ str ]
 *          match   = [ namespace ] "tag" str key "=" value | [ pool ] [ namespace ] [ "object_prefix" str ]
 * Source:  ceph src/osd/OSDCap.cc OSDCapParser.
 */
import * as E from 'fp-ts/lib/Either.js'
import { optionalNetwork, quotedOrEmpty, str, word } from './cap-grammar.ts'
import { after, alt, chars, inOrder, lit, map, opt, type Parser, parsePhrase, sepBy, seq } from './peg.ts'

const spaces = chars(/[ \t\n\v\f\r]+/y)
const blanks = chars(/[ \t]*/y)
const wildcard = alt(lit('*'), lit('all'))
const attribute = (name: string): Parser<unknown> => seq(spaces, lit(name), alt(lit('='), spaces))

const poolName = opt(after(attribute('pool'), str))
const namespace = seq(attribute('namespace'), alt(quotedOrEmpty, word), opt(lit('*')))
const objectPrefix = opt(seq(spaces, lit('object_prefix'), spaces, str))
const keyOrValue = alt(wildcard, str)
const poolTag = seq(
  seq(spaces, lit('tag'), spaces, str, spaces, keyOrValue),
  seq(opt(spaces), lit('='), opt(spaces), keyOrValue),
)

/**
 * The objects that a grant covers: objects in the pool `pool`, all objects of all pools (`isAll`), or, if neither is set, a subset selected
 * by tag, namespace or object prefix.
 */
interface Match {
  readonly pool?: string | undefined
  readonly isAll: boolean
  /** The grant applies only to pools with a certain application tag. */
  readonly isTagged?: boolean
}

const TAGGED_POOLS: Match = { isAll: false, isTagged: true }

const match = alt<Match>(
  map(poolTag, () => TAGGED_POOLS),
  map(seq(namespace, poolTag), () => TAGGED_POOLS),
  map(seq(poolName, namespace, objectPrefix), ([pool]) => ({ pool, isAll: false })),
  map(seq(poolName, objectPrefix), ([pool, prefix]) => ({
    pool,
    isAll: pool === undefined && prefix === undefined,
  })),
)

const rwx = after(spaces, inOrder(lit('r'), lit('w'), lit('x')))
const classBits = inOrder(seq(spaces, lit('class-read')), seq(spaces, lit('class-write')))
// Parses the permissions of a grant; the value is whether they include write access.
const spec = alt<boolean>(
  map(seq(spaces, wildcard), () => true),
  map(inOrder<unknown>(rwx, classBits), ([bits]) => Array.isArray(bits) && bits.includes('w')),
  map(seq(spaces, lit('class'), spaces, str, opt(seq(spaces, str))), () => false),
)

const profileName = after(seq(lit('profile'), alt(lit('='), spaces)), str)
const WRITING_PROFILES: readonly string[] = ['read-write', 'rbd']

interface OsdGrant {
  readonly writes: boolean
  readonly match: Match
  readonly network?: string | undefined
}

const profile = alt<OsdGrant>(
  map(seq(profileName, poolName, namespace), ([name, pool]) => ({
    writes: WRITING_PROFILES.includes(name),
    match: { pool, isAll: false },
  })),
  map(seq(profileName, poolName), ([name, pool]) => ({
    writes: WRITING_PROFILES.includes(name),
    match: { pool, isAll: pool === undefined },
  })),
)

const grant: Parser<OsdGrant> = map(
  seq(
    blanks,
    alt<OsdGrant>(
      map(seq(after(lit('allow'), spec), match, optionalNetwork), ([writes, scope, network]) => ({
        writes,
        match: scope,
        network,
      })),
      map(seq(after(lit('allow'), match), spec, optionalNetwork), ([scope, writes, network]) => ({
        writes,
        match: scope,
        network,
      })),
      map(seq(profile, optionalNetwork), ([profileGrant, network]) => ({ ...profileGrant, network })),
    ),
    blanks,
  ),
  ([, value]) => value,
)

const cap = sepBy(grant, alt(lit(';'), lit(',')))

/** Parses a capability into its grants; a Left contains Ceph's error message. */
export const parseOsdCap = (text: string): E.Either<string, readonly OsdGrant[]> => {
  const parsed = parsePhrase(cap, text)
  return parsed._tag === 'Parsed'
    ? E.right(parsed.value)
    : E.left(`osd capability parse failed, stopped at '${parsed.rest}' of '${text}'`)
}

/** Returns Ceph's error message for an invalid capability, otherwise undefined. */
export const checkOsdCap = (text: string): string | undefined => {
  const parsed = parseOsdCap(text)
  return E.isLeft(parsed) ? parsed.left : undefined
}
