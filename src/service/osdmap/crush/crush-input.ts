/** Reads and checks a whole CRUSH map that a client sent. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import type { DecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { ERRNO } from '#ceph/errno.ts'
import { decodeCrushMap } from '#ceph/map/crush/codec.ts'
import { type CrushMap, poolTypeOfRule } from '#ceph/map/crush/crush-map.ts'
import { findCrushFault, findHierarchyFault, mapsWithinWorkLimit } from '#ceph/map/crush/smoke-test.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context, ServicePendings } from '#service/contract.ts'
import { checkClientCompat } from './client-support.ts'
import { refuseUnstorable } from './crush-change.ts'

/** Decodes a CRUSH map, or returns the error reply. Bytes after the map are ignored. */
export const readCrushMap = (input: Buffer): E.Either<CommandReply, CrushMap> =>
  E.mapLeft((error: DecodeError) =>
    failed(
      ERRNO.EINVAL,
      `Failed to parse crushmap: ${error._tag === 'BadValue' ? `${error.what}: Malformed input` : 'End of buffer'}`,
    ),
  )(decodeFrom(decodeCrushMap, input))

/** The error reply if the cluster cannot use the map; otherwise undefined. */
export const checkCrushMap = (
  context: Context,
  pendings: ServicePendings,
  crush: CrushMap,
): CommandReply | undefined => {
  // Differs (output): in every release, a CRUSH rule whose ruleset is not its id is refused in the words of Ceph 16.
  if (crush.rules.some((rule, id) => rule !== undefined && rule.ruleset !== id))
    return failed(ERRNO.EINVAL, 'crush maps with ruleset != ruleid are no longer allowed')
  const ruleError = findPoolRuleFault(context.services.osdmap.map, crush)
  return (
    checkClientCompat(context, crush) ??
    (ruleError === undefined ? undefined : failed(ERRNO.EINVAL, ruleError)) ??
    runSmokeTest(context, crush) ??
    refuseUnstorable(crush)
  )
}

// Returns an error message if a pool's rule is missing or does not fit the pool.
// Source: ceph src/osd/OSDMap.cc OSDMap::validate_crush_rules.
const findPoolRuleFault = ({ pools }: OsdMap, { rules }: CrushMap): string | undefined => {
  for (const [id, { crushRule, type, size }] of sortedEntries(pools, byBigint)) {
    const rule = rules[crushRule]
    if (rule === undefined) return `pool ${id} references crush_rule ${crushRule} but it is not present`
    if (poolTypeOfRule(rule) !== type) return `pool ${id} type does not match rule ${crushRule}`
    if (size < rule.minSize || size > rule.maxSize)
      return (
        `pool ${id} size ${size} does not fall within rule ${crushRule}` +
        ` min_size ${rule.minSize} and max_size ${rule.maxSize}`
      )
  }
  return undefined
}

const runSmokeTest = ({ options }: Context, crush: CrushMap): CommandReply | undefined => {
  const smokeTestError = (errno: typeof ERRNO.EUCLEAN | typeof ERRNO.ETIMEDOUT, text: string): CommandReply =>
    failed(errno, `crush smoke test failed with ${-errno}: ${text}`)
  const fault = findCrushFault(crush)
  if (fault !== undefined) return smokeTestError(ERRNO.EUCLEAN, fault)
  const seconds = Math.trunc(options.float('mon_lease'))
  // mon_osd_crush_smoke_test controls only this check. The other checks are cheap, and without them a bad map could stop every monitor.
  if (options.bool('mon_osd_crush_smoke_test') && !mapsWithinWorkLimit(crush))
    return smokeTestError(ERRNO.ETIMEDOUT, `timed out during smoke test (${seconds} seconds)`)
  const hierarchyError = findHierarchyFault(crush)
  return hierarchyError === undefined ? undefined : smokeTestError(ERRNO.EUCLEAN, hierarchyError)
}
