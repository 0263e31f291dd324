/**
 * An OSD reports that it is full, or no longer full.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_full, prepare_full.
 */
import { withEntry } from '../../../../base/ordered.ts'
import { OSD_STATE } from '../../../../map/osd-map/constant.ts'
import { osdExists, osdOf } from '../../../../map/osd-map/osd-map.ts'
import { ignored, rejectedAsInvalid } from '../../../effects.ts'
import { withInc } from '../../pending.ts'
import { type MessageHandler, NEEDS_UPDATE } from '../../../message-handler.ts'
import { repliedWithMaps, isUpAtSender, osdOfRequest, proposedWithMaps } from '../../message/sender.ts'
import type { MOSDFull } from '../../../../message/osd-full.ts'

const MASK = OSD_STATE.NEARFULL | OSD_STATE.BACKFILLFULL | OSD_STATE.FULL

export const osdFull: MessageHandler<MOSDFull> = {
  query: (context, request, m) => {
    const { map } = context.committed.osdmap
    const osd = osdOfRequest(request)
    if (!osdExists(map, osd)) return ignored(request)
    if (!isUpAtSender(map, osd, request)) return ignored(request)
    if ((m.state & ~MASK) !== 0)
      return rejectedAsInvalid(request, `it sent the unknown full state ${m.state}`)
    return (osdOf(map, osd).state & MASK) === m.state
      ? repliedWithMaps(request, Number(m.version))
      : NEEDS_UPDATE
  },
  update: (context, pendings, request, m) => {
    const osd = osdOfRequest(request)
    const { newState } = pendings.osdmap.inc
    const { state } = osdOf(context.committed.osdmap.map, osd)
    const flips = ((newState.get(osd) ?? 0) & ~MASK) | ((state & MASK) ^ (m.state & MASK))
    const osdmap = withInc(pendings.osdmap, { newState: withEntry(newState, osd, flips) })
    return proposedWithMaps(request, { osdmap }, Number(m.version))
  },
}
