/**
 * MOSDMarkMeDown and MOSDMarkMeDead: an OSD asks to be marked down when it shuts down, or dead when it is already down.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_mark_me_down, prepare_mark_me_down.
 */
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { NO_OSD, osdIsDown, osdIsUp, osdOf, osdExists } from '#ceph/map/osd-map/osd-map.ts'
import type { MOSDMarkMeDead } from '#ceph/message/osd-mark-me-dead.ts'
import type { MOSDMarkMeDown } from '#ceph/message/osd-mark-me-down.ts'
import type { Request, ServiceEffect } from '#service/contract.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import { isOwnFsid, osdOfRequest, replyWithMaps } from '#service/osdmap/message/sender.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { clusterLog, ignoreRequest } from '#service/proposal/effects.ts'
import { canMarkDown } from '../may-mark.ts'

// Returns the effects that acknowledge the message, if requested. The ack echoes the message, with its version and flags cleared.
const ackEffects = (request: Request, m: MOSDMarkMeDown): readonly ServiceEffect[] =>
  m.requestAck
    ? [{ _tag: 'Reply', request, message: { ...m, version: 0n, requestAck: false, downAndDead: false } }]
    : [{ _tag: 'NoReply', request }]

export const osdMarkMeDown: MessageHandler<MOSDMarkMeDown> = {
  query: (context, request, m) => {
    const ackResult = { _tag: 'Replied', effects: ackEffects(request, m) } as const
    if (!isOwnFsid(context, m.fsid) || m.targetOsd !== osdOfRequest(request)) return ackResult
    const { map } = context.services.osdmap
    const osdRecord = map.osds[m.targetOsd] ?? NO_OSD
    if (!osdIsUp(map, m.targetOsd) || !sameAddrvec(unpackAddrs(osdRecord.clientAddrs), m.targetAddrs))
      return replyWithMaps(request, m.epoch + 1, m.requestAck ? ackResult.effects : [])
    return canMarkDown(context.options, map, 0, m.targetOsd) ? NEEDS_UPDATE : ackResult
  },
  update: (context, pendings, request, m) => {
    const { map } = context.services.osdmap
    const { xinfo } = osdOf(map, m.targetOsd)
    const osdmap = withInc(pendings.osdmap, {
      newState: new Map([[m.targetOsd, OSD_STATE.UP]]),
      ...(m.downAndDead && { newXinfo: new Map([[m.targetOsd, { ...xinfo, deadEpoch: m.epoch }]]) }),
    })
    const text = `osd.${m.targetOsd} marked itself ${m.downAndDead ? 'down and dead' : 'down'}`
    return {
      _tag: 'Prepared',
      pendings: { osdmap },
      effects: [clusterLog('info', text)],
      afterCommit: ackEffects(request, m),
    }
  },
}

/** Marks an OSD as dead, at its own request, when it is already down. Source: OSDMonitor::prepare_mark_me_dead. */
export const osdMarkMeDead: MessageHandler<MOSDMarkMeDead> = {
  query: (context, request, m) => {
    if (!isOwnFsid(context, m.fsid) || m.targetOsd !== osdOfRequest(request)) return ignoreRequest(request)
    const { map } = context.services.osdmap
    const isDown = osdExists(map, m.targetOsd) && osdIsDown(map, m.targetOsd)
    return isDown ? NEEDS_UPDATE : replyWithMaps(request, m.epoch + 1)
  },
  update: (context, pendings, request, m) => {
    const { xinfo } = osdOf(context.services.osdmap.map, m.targetOsd)
    const osdmap = withInc(pendings.osdmap, {
      newXinfo: new Map([[m.targetOsd, { ...xinfo, deadEpoch: m.epoch }]]),
    })
    return {
      _tag: 'Prepared',
      pendings: { osdmap },
      effects: [clusterLog('info', `osd.${m.targetOsd} marked itself dead as of e${m.epoch}`)],
      afterCommit: [{ _tag: 'NoReply', request }],
    }
  },
}
