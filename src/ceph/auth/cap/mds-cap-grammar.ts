/**
 * Parses metadata server capabilities.
 *
 * Grammar: cap   = "allow" | grant { ( "," | ";" ) grant }
 *          grant = "allow" spec [ match ] [ network ]
 *          spec  = * | all | r | rw followed by a subset of f, p, s in that order
 *          match = some of fsname=, path=, uid= with gids=, root_squash, in the combinations of `match` below;
 *                  newer releases accept any of fsname=, path=, root_squash, uid=, gids= in that order
 * Source:  ceph src/mds/MDSAuthCaps.cc MDSCapParser.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { fsName, grantList, optionalNetwork, spaces, quotedOrEmpty, word } from './cap-grammar.ts'
import {
  alt,
  chars,
  lit,
  mapOption,
  opt,
  type Parser,
  parsePhrase,
  sepBy,
  seq,
  after,
  map,
  withText,
} from './peg.ts'

const U32_MAX = 0xffff_ffff

const field = <A>(name: string, value: Parser<A>): Parser<A> => after(seq(spaces, lit(`${name}=`)), value)
const number = mapOption(chars(/\d+/y), (digits) => (Number(digits) <= U32_MAX ? Number(digits) : undefined))

const path = field('path', alt(quotedOrEmpty, word))
const uid = field('uid', number)
const gids = opt(field('gids', sepBy(number, lit(','))))
const fs = opt(field('fsname', fsName))
const rootSquash = seq(spaces, lit('root_squash'))

const match = opt(
  alt<unknown>(
    seq(fs, path, rootSquash),
    seq(uid, gids),
    seq(path, uid, gids),
    seq(fs, path),
    seq(fs, rootSquash),
    seq(path, rootSquash),
    path,
    rootSquash,
    fs,
  ),
)

// Longer alternatives come first, because the parser does not backtrack once an alternative has matched.
const SPECS = ['*', 'all', 'rwfps', 'rwps', 'rwfp', 'rwfs', 'rwp', 'rws', 'rwf', 'rw', 'r']
const spec = after(spaces, alt(...SPECS.map(lit)))

export interface MdsGrant {
  /** The grant as it was written. */
  readonly text: string
  readonly flags: string
  /** Undefined for all file systems. */
  readonly filesystem: string | undefined
  /** Without quotes and leading slashes, so the root is the empty string. */
  readonly path: string
  readonly hasRootSquash: boolean
  /** The clauses `uid`, `gids` and `network` as they were written, each with its leading blank. */
  readonly clientLimits: string
}

const grant: Parser<MdsGrant> = map(
  withText(
    seq(
      after(lit('allow'), spec),
      fs,
      opt(path),
      opt(rootSquash),
      withText(seq(opt(uid), gids, optionalNetwork)),
    ),
  ),
  ([text, [flags, filesystem, directory = '', squash, [clientLimits]]]) => ({
    text,
    flags: flags === 'all' ? '*' : flags,
    filesystem,
    path: directory.replace(/^[/]+/, ''),
    hasRootSquash: squash !== undefined,
    clientLimits,
  }),
)

const strictCap = grantList(seq(lit('allow'), spec, match, optionalNetwork))
const relaxedCap = grantList(grant)

/** Returns undefined for an invalid capability. A bare `allow` is valid only on its own, so it is returned in its long form. */
export const parseMdsGrants = (text: string): readonly MdsGrant[] | undefined => {
  const parsed = parsePhrase(relaxedCap, text === 'allow' ? 'allow rwps' : text)
  return parsed._tag === 'Parsed' ? parsed.value : undefined
}

/** Returns the error message of Ceph's `release` for an invalid capability, otherwise undefined. */
export const checkMdsCap = (
  text: string,
  allowsAnyRestrictions = false,
  release: number = RELEASE.pacific,
): string | undefined => {
  if (text === 'allow') return undefined
  const parsed = parsePhrase<unknown>(allowsAnyRestrictions ? relaxedCap : strictCap, text)
  if (parsed._tag === 'Parsed') return undefined
  // Since release 18, Ceph blames the flags whenever a whole grant is left unparsed.
  if (release < SINCE.mdsFlagsError || !parsed.rest.includes('allow'))
    return `mds capability parse failed, stopped at '${parsed.rest}' of '${text}'`
  return release < SINCE.rewordedMdsFlagsError
    ? "Permission flags in MDS caps must start with 'r' or 'rw' or be '*' or 'all'"
    : "Permission flags in MDS capability string must be '*' or 'all' or must start with 'r'"
}
