/**
 * The flags noup, nodown, noin and noout for single OSDs, for all OSDs below a bucket, and for all OSDs of a device class.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdIds, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { replied, done, failed, prepared } from '../command/reply.ts'
import type { Request, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { readOsdId } from './osd/osd-id.ts'
import { withInc } from './pending.ts'

const FLAGS_BY_NAME: ReadonlyMap<string, number> = new Map([
  ['noup', OSD_STATE.NOUP],
  ['nodown', OSD_STATE.NODOWN],
  ['noin', OSD_STATE.NOIN],
  ['noout', OSD_STATE.NOOUT],
])

// Parses comma-separated flag names. On failure, returns the first name that is not a flag.
const readFlags = (text: string): E.Either<string, number> => {
  let flags = 0
  for (const name of text.split(',')) {
    const flag = FLAGS_BY_NAME.get(name)
    if (flag === undefined) return E.left(name)
    flags |= flag
  }
  return E.right(flags)
}

/** The OSDs, CRUSH items and device classes whose flags change. */
interface Targets {
  readonly osds: ReadonlySet<number>
  readonly items: ReadonlySet<number>
  readonly classes: ReadonlySet<number>
  /** Error messages for arguments that match no OSD, CRUSH item or device class. */
  readonly text: string
}

const classIdOf = (map: OsdMap, name: string): number | undefined => {
  for (const [id, className] of map.crush.classNames) if (className === name) return id
  return undefined
}

const readTargets = (map: OsdMap, who: readonly string[]): Targets => {
  const osds = new Set<number>()
  const items = new Set<number>()
  const classes = new Set<number>()
  let text = ''
  for (const name of who) {
    if (name === 'any' || name === 'all' || name === '*') {
      for (const osd of osdIds(map)) osds.add(osd)
      break
    }
    const osd = readOsdId(name)
    const item = itemIdOfName(map.crush, name)
    const deviceClass = classIdOf(map, name)
    if (E.isRight(osd)) osds.add(osd.right)
    else if (item !== undefined) items.add(item)
    else if (deviceClass !== undefined) classes.add(deviceClass)
    else text += `unable to parse osd id or crush node or device class: "${name}". `
  }
  return { osds, items, classes, text }
}

/** Sets or unsets flags for the OSDs, CRUSH items and device classes listed in `who`. */
export const changeFlags = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  who: readonly string[],
  flags: number,
  isSet: boolean,
): UpdateResult => {
  const { map } = context.services.osdmap
  if (who.length === 0)
    return replied(request, failed(ERRNO.EINVAL, 'must specify at least one or more targets to set/unset'))
  const { osds, items, classes, text } = readTargets(map, who)
  if (osds.size + items.size + classes.size === 0) return replied(request, failed(ERRNO.EINVAL, text))
  const changed = (bits: number): number => (isSet ? bits | flags : bits & ~flags)
  const missing = [...osds].filter((osd) => !osdExists(map, osd))
  const reply = done(text + missing.map((osd) => `osd.${osd} does not exist. `).join(''))
  // The incremental has the bits to toggle for an OSD, and the new flags for an item or a class.
  const flips = [...osds].flatMap((osd) => {
    const state = osdExists(map, osd) ? osdOf(map, osd).state : undefined
    return state === undefined || state === changed(state) ? [] : [[osd, state ^ changed(state)] as const]
  })
  if (flips.length + items.size + classes.size === 0) return replied(request, reply)
  const newFlags = (old: ReadonlyMap<number, number>, ids: ReadonlySet<number>) =>
    new Map([...ids].map((id) => [id, changed(old.get(id) ?? 0)]))
  const osdmap = withInc(pendings.osdmap, {
    newState: new Map(flips),
    newCrushNodeFlags: newFlags(map.crushNodeFlags, items),
    newDeviceClassFlags: newFlags(map.deviceClassFlags, classes),
  })
  return prepared(request, { osdmap }, reply)
}

/** Like `changeFlags`, for `osd set-group` and `unset-group`, whose flags are comma-separated names. */
export const changeNamedFlags = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  { flags: text, who }: { readonly flags: string; readonly who: readonly string[] },
  isSet: boolean,
): UpdateResult => {
  const flags = readFlags(text)
  return E.isRight(flags)
    ? changeFlags(context, pendings, request, who, flags.right, isSet)
    : replied(
        request,
        failed(ERRNO.EINVAL, `unrecognized flag '${flags.left}', must be one of {noup,nodown,noin,noout}`),
      )
}
