/**
 * Validates capabilities. Monitor capabilities are parsed in full. OSD, MDS and manager capabilities are only
 * checked for syntax, since these daemons enforce them.
 *
 * Source: ceph src/mon/AuthMonitor.cc valid_caps.
 */
import * as E from 'fp-ts/lib/Either.js'
import { checkMdsCap } from './mds-cap-grammar.ts'
import { checkMgrCap } from './mgr-cap-grammar.ts'
import { parseMonCap } from './mon-cap-grammar.ts'
import { checkOsdCap } from './osd-cap-grammar.ts'

/**
 * Returns Ceph's error message if `text` is not a valid capability for `service`, otherwise undefined. Without `validatesAll`
 * (`mon_auth_validate_all_caps`), only monitor capabilities are checked.
 */
export const capsSyntaxError = (
  service: string,
  text: string,
  validatesAll = true,
  allowsAnyMdsRestrictions = false,
  release?: number,
): string | undefined => {
  if (service === 'mon') {
    const parsed = parseMonCap(text)
    return E.isLeft(parsed) ? parsed.left : undefined
  }
  if (!validatesAll) return undefined
  switch (service) {
    case 'mgr':
      return checkMgrCap(text)
    case 'osd':
      return checkOsdCap(text)
    case 'mds':
      return checkMdsCap(text, allowsAnyMdsRestrictions, release)
    default:
      return `unknown cap type '${service}'`
  }
}
