/**
 * Shared by the commands that change the monmap. The old quorum commits the change and replies; then it ends.
 *
 * Differs (safe): Ceph 16 acknowledges a change of the monmap before it is proposed, and may lose it.
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 */
import type { MonMap } from '../../map/mon-map/mon-map.ts'
import type { CommandReply, Request, ServicePendings, UpdateResult } from '../contract.ts'
import { prepared } from '../reply.ts'
import type { MonmapPending } from './state.ts'

export const withMonmap = (pending: MonmapPending, change: (map: MonMap) => MonMap): MonmapPending => ({
  map: change(pending.map),
  isChanged: true,
})

export const changeMonmap = (
  pendings: ServicePendings,
  request: Request,
  reply: CommandReply,
  change: (map: MonMap) => MonMap,
): UpdateResult => prepared(request, { monmap: withMonmap(pendings.monmap, change) }, reply)
