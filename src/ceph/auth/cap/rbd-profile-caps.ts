/**
 * Checks that an OSD or manager capability consists only of `rbd` profiles. The check uses the tokens and separators
 * of the daemon's own grammar, so that the monitor and the daemon see the same grants.
 *
 * Grammar: caps    = profile { ( "," | ";" ) profile }
 *          profile = "profile" ( "=" | spaces ) rbd… [ pool ] [ namespace ], the last two each as key and str
 * Differs (refuses): when an RBD bootstrap key runs `auth get-or-create`, the requested capabilities are parsed, and must consist of
 * `rbd` profiles only. Ceph checks them with a regular expression, which accepts further grants inside a pool name.
 * Source:  ceph src/mon/MonCap.cc MonCapGrant::expand_profile, bootstrap-rbd.
 */
import { grantList, keyword, spaces, str } from './cap-grammar.ts'
import { after, mapOption, opt, parseWhole, seq } from './peg.ts'

const rbdName = mapOption(str, (name) => (name.startsWith('rbd') ? name : undefined))
const optionalAttribute = (key: string) => opt(after(seq(spaces, keyword(key)), str))

const profile = seq(
  opt(spaces),
  after(keyword('profile'), rbdName),
  optionalAttribute('pool'),
  optionalAttribute('namespace'),
  opt(spaces),
)

const caps = grantList(profile)

export const isRbdProfiles = (text: string): boolean => parseWhole(caps, text)._tag === 'Parsed'
