/**
 * Checks the syntax of a metadata server capability.
 *
 * Grammar: cap   = "allow" | grant { ( "," | ";" ) grant }
 *          grant = "allow" spec [ match ] [ network ]
 *          spec  = * | all | r | rw followed by a subset of f, p, s in that order
 *          match = some of fsname=, path=, uid= with gids=, root_squash, in the combinations of `match` below;
 *                  newer releases accept any of fsname=, path=, root_squash, uid=, gids= in that order
 * Source:  ceph src/mds/MDSAuthCaps.cc MDSCapParser.
 */
import { fsName, grantList, optionalNetwork, spaces } from './cap-grammar.ts'
import { alt, chars, lit, mapOption, opt, type Parser, parsePhrase, sepBy, seq } from './peg.ts'

const U32_MAX = 0xffff_ffff

const field = (name: string, value: Parser<unknown>): Parser<unknown> => seq(spaces, lit(`${name}=`), value)
const number = mapOption(chars(/\d+/y), (digits) => (Number(digits) <= U32_MAX ? Number(digits) : undefined))

const path = field('path', alt(chars(/"[^"]*"/y), chars(/'[^']*'/y), chars(/[a-zA-Z0-9_./-]+/y)))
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
const spec = seq(spaces, alt(...SPECS.map(lit)))

const capWith = (restrictions: Parser<unknown>): Parser<unknown> =>
  grantList(seq(lit('allow'), spec, restrictions, optionalNetwork))
const strictCap = capWith(match)
const relaxedCap = capWith(seq(fs, opt(path), opt(rootSquash), opt(uid), gids))

/** Returns Ceph's error message for an invalid capability, otherwise undefined. */
export const checkMdsCap = (text: string, allowsAnyRestrictions = false): string | undefined => {
  if (text === 'allow') return undefined
  const parsed = parsePhrase(allowsAnyRestrictions ? relaxedCap : strictCap, text)
  return parsed._tag === 'Parsed'
    ? undefined
    : `mds capability parse failed, stopped at '${parsed.rest}' of '${text}'`
}
