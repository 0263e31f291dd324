/** The cluster-wide osdmap flags. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_set_flag, prepare_unset_flag. */
import { OSDMAP_FLAG, osdMapFlagNames } from '#ceph/map/osd-map/constant.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { done, prepared } from '../command/reply.ts'
import type { Context, Request, ServicePendings, UpdateResult } from '../contract.ts'
import { withInc } from './pending.ts'

export const PAUSE_FLAGS = OSDMAP_FLAG.PAUSERD | OSDMAP_FLAG.PAUSEWR

/** Flags that can be set and unset; pglog_hardlimit can only be set. */
const FLAGS_BY_NAME: ReadonlyMap<string, number> = new Map([
  ['pause', PAUSE_FLAGS],
  ['noup', OSDMAP_FLAG.NOUP],
  ['nodown', OSDMAP_FLAG.NODOWN],
  ['noout', OSDMAP_FLAG.NOOUT],
  ['noin', OSDMAP_FLAG.NOIN],
  ['nobackfill', OSDMAP_FLAG.NOBACKFILL],
  ['norebalance', OSDMAP_FLAG.NOREBALANCE],
  ['norecover', OSDMAP_FLAG.NORECOVER],
  ['noscrub', OSDMAP_FLAG.NOSCRUB],
  ['nodeep-scrub', OSDMAP_FLAG.NODEEP_SCRUB],
  ['notieragent', OSDMAP_FLAG.NOTIERAGENT],
  ['nosnaptrim', OSDMAP_FLAG.NOSNAPTRIM],
])

/** Returns the bits of the flag `name`; undefined if this release has no such flag. */
export const flagOfName = (name: string, { release }: Context): number | undefined =>
  name === 'noautoscale' && release >= SINCE.noAutoscaleFlag
    ? OSDMAP_FLAG.NOAUTOSCALE
    : FLAGS_BY_NAME.get(name)

export const changeFlag = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  flag: number,
  isSet: boolean,
): UpdateResult => {
  const { flags } = context.services.osdmap.map
  const osdmap = withInc(pendings.osdmap, { newFlags: isSet ? flags | flag : flags & ~flag })
  const text = `${osdMapFlagNames(flag).join(',')} is ${isSet ? 'set' : 'unset'}`
  return prepared(request, { osdmap }, done(text))
}
