/**
 * MMDSLoadTargets: an active MDS reports the ranks to which it exports load.
 *
 * The report names a rank for about 100 s after it has stopped, and the MDS exports only to ranks that the map lists for it.
 * Source: ceph src/mon/MDSMonitor.cc preprocess_offload_targets, prepare_offload_targets.
 */
import { withDaemon } from '#ceph/map/fs-map/fs-map-change.ts'
import { daemonOf, filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import type { MMDSLoadTargets } from '#ceph/message/mds-load-targets.ts'
import type { Context, Request, ServiceEffect, ServicePendings, UpdateResult } from '../contract.ts'
import { daemonNameOf } from '../message/sender.ts'
import { rejectAsInvalid } from '../proposal/effects.ts'
import { withFsMap } from './fs-command.ts'
import { MAX_MDS } from './fs-variable.ts'
import { changedPendings } from './outcome.ts'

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
  const targets = new Set([...m.targets].filter((rank) => rank >= 0 && rank < MAX_MDS))
  const areTargetsUnchanged =
    targets.size === info.exportTargets.size && [...targets].every((rank) => info.exportTargets.has(rank))
  if (areTargetsUnchanged) return { _tag: 'Replied', effects: [noReply] }
  const after = withFsMap(pendings, withDaemon(map, info.gid, { exportTargets: targets }))
  return {
    _tag: 'Prepared',
    pendings: changedPendings(pendings, after),
    effects: [noReply],
    afterCommit: [],
  }
}
