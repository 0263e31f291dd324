/**
 * MMDSLoadTargets: an active MDS reports the ranks to which it exports load.
 *
 * Differs (refuses): an MDS's report of its export targets is logged and ignored if it contains a rank that does not exist.
 * Source: ceph src/mon/MDSMonitor.cc preprocess_offload_targets, prepare_offload_targets.
 */
import { withDaemon } from '../../map/fs-map/fs-map-change.ts'
import { daemonOf, filesystemOfDaemon } from '../../map/fs-map/fs-map-query.ts'
import type { Context, Request, ServiceEffect, ServicePendings, UpdateResult } from '../contract.ts'
import { rejectAsInvalid } from '../effects.ts'
import { withFsMap } from './fs-command.ts'
import { changedPendings } from './outcome.ts'
import { daemonNameOf } from '../sender.ts'
import type { MMDSLoadTargets } from '../../message/mds-load-targets.ts'

export const prepareLoadTargets = (
  _context: Context,
  pendings: ServicePendings,
  request: Request,
  m: MMDSLoadTargets,
): UpdateResult => {
  const noReply: ServiceEffect = { _tag: 'NoReply', request }
  const { map } = pendings.mdsmap
  const info = daemonOf(map, m.globalId)
  const fs = info === undefined ? undefined : filesystemOfDaemon(map, info.gid)
  if (info === undefined || fs === undefined) return { _tag: 'Replied', effects: [noReply] }
  const { name } = info
  if (name !== daemonNameOf(request.session))
    return rejectAsInvalid(request, `its load targets have the global id of mds.${name}`)
  const unknownRank = [...m.targets].find((rank) => !fs.mdsMap.in.has(rank))
  if (unknownRank !== undefined)
    return rejectAsInvalid(request, `its load targets include rank ${unknownRank}, which does not exist`)
  const areTargetsUnchanged =
    m.targets.size === info.exportTargets.size && [...m.targets].every((rank) => info.exportTargets.has(rank))
  if (areTargetsUnchanged) return { _tag: 'Replied', effects: [noReply] }
  const after = withFsMap(pendings, withDaemon(map, info.gid, { exportTargets: m.targets }))
  return {
    _tag: 'Prepared',
    pendings: changedPendings(pendings, after),
    effects: [noReply],
    afterCommit: [],
  }
}
