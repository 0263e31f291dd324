/**
 * MOSDFull: an OSD reports a change of its nearfull, backfillfull or full state.
 *
 * Differs (safe): An OSD does not boot until the map has its fullness. Ceph ignores that report from an OSD that was marked down while it
 * runs, and from a new process while the map has the old one as up; such an OSD may never boot. This monitor takes both reports.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_full, prepare_full; src/osd/OSD.cc OSD::_preboot.
 */
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { MOSDFull } from '#ceph/message/osd-full.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import {
  replyWithMaps,
  isKnownSender,
  osdOfRequest,
  proposeWithMaps,
} from '#service/osdmap/message/sender.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { ignoreRequest } from '#service/proposal/effects.ts'

const FULL_STATE_MASK = OSD_STATE.NEARFULL | OSD_STATE.BACKFILLFULL | OSD_STATE.FULL

export const osdFull: MessageHandler<MOSDFull> = {
  query: (context, request, m) => {
    const { map } = context.services.osdmap
    const osd = osdOfRequest(request)
    if (!osdExists(map, osd)) return ignoreRequest(request)
    // The sender is an earlier process, or a new one that lacks maps. The new one reports again when it has them.
    if (m.version < osdOf(map, osd).info.upFrom && !isKnownSender(map, osd, request))
      return replyWithMaps(request, Number(m.version) + 1)
    return (osdOf(map, osd).state & FULL_STATE_MASK) === (m.state & FULL_STATE_MASK)
      ? replyWithMaps(request, Number(m.version))
      : NEEDS_UPDATE
  },
  update: (context, pendings, request, m) => {
    const osd = osdOfRequest(request)
    const { state } = osdOf(context.services.osdmap.map, osd)
    const osdmap = withInc(pendings.osdmap, {
      newState: new Map([[osd, (state ^ m.state) & FULL_STATE_MASK]]),
    })
    return proposeWithMaps(request, { osdmap }, Number(m.version))
  },
}
