/**
 * The tiebreaker of `mon enable_stretch_mode` from release 21 on, where the two sites are those of the CRUSH map. Further
 * monitors may be elsewhere if the tiebreaker is named.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::validate_and_enable_stretch_mode.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBytes } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply, Context } from '../contract.ts'
import { bucketsOfType } from '../osdmap/stretch/enable.ts'

const refuse = (text: string): E.Either<CommandReply, never> => E.left(failed(ERRNO.EINVAL, text))

/** Returns `named`, or if that is empty, the only monitor outside both sites. */
export const chooseTiebreaker = (
  { monmap, services }: Context,
  named: string,
  divider: string,
): E.Either<CommandReply, string> => {
  if (named !== '' && !monmap.mons.has(named))
    return E.left(failed(ERRNO.ENOENT, `mon ${named} does not seem to exist`))
  const { crush } = services.osdmap.map
  const type = [...crush.typeNames].find(([, name]) => name === divider)?.[0]
  if (type === undefined) return E.left(failed(ERRNO.ENOENT, `${divider} is not a valid crush bucket type`))
  const sites = bucketsOfType(crush, type)
    .map((id) => crush.itemNames.get(id) ?? '')
    .sort(byBytes)
  if (sites.length !== 2)
    return refuse(
      `there are ${sites.length} ${divider}'s in the cluster but stretch mode currently only works with 2!`,
    )
  const names = [...monmap.mons.keys()].sort(byBytes)
  const siteOf = (name: string): string => monmap.mons.get(name)?.crushLoc.get(divider) ?? ''
  const unplaced = names.find((name) => siteOf(name) === '')
  if (unplaced !== undefined)
    return refuse(`Could not find location entry for ${divider} on monitor ${unplaced}`)
  const occupied = sites.filter((site) => names.some((name) => siteOf(name) === site))
  if (occupied.length !== 2)
    return refuse(
      `Could not find monitors in both CRUSH subtrees (${sites.join(', ')}); found monitors only in: ${occupied.join()}`,
    )
  if (sites.includes(siteOf(named)))
    return refuse(
      `tiebreaker monitor ${named} is in ${siteOf(named)}, which is one of the two data zones (${sites.join(', ')});` +
        ' tiebreaker must be in a third location',
    )
  const outside = names.filter((name) => !sites.includes(siteOf(name)))
  if (named !== '' || outside.length === 1) return E.right(named === '' ? outside.join() : named)
  const why =
    outside.length === 0
      ? `must have a monitor in a third ${divider} location (found only ${sites.join(' and ')})`
      : `found ${outside.length} monitors ([${outside.join()}]) not in the 2 data zones ${sites.join(' and ')}, need exactly 1`
  return refuse(`Could not auto-select a tiebreaker monitor; ${why}`)
}
