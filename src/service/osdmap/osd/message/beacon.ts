/** An OSD reports that it is alive. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_beacon, prepare_beacon. */
import { compareUtime } from '#ceph/codec/type/utime.ts'
import { osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { MOSDBeacon } from '#ceph/message/osd-beacon.ts'
import type { MessageHandler } from '#service/message/message-handler.ts'
import { withBeacon } from '#service/osdmap/leader-state.ts'
import { replyWithMaps, isUpAtSender, osdOfRequest } from '#service/osdmap/message/sender.ts'
import { withInc, withLeaderState } from '#service/osdmap/pending.ts'
import { ignoreRequest } from '#service/proposal/effects.ts'

export const osdBeacon: MessageHandler<MOSDBeacon> = {
  update: (context, pendings, request, m) => {
    const { map } = context.services.osdmap
    const osd = osdOfRequest(request)
    // The OSD may not know that it is marked down, so it is sent the newer maps.
    if (!osdIsUp(map, osd)) return replyWithMaps(request, Number(m.version) + 1)
    if (!isUpAtSender(map, osd, request)) return ignoreRequest(request)
    const beacon = {
      atMs: context.steadyMs,
      intervalSec: m.reportIntervalSeconds,
      epoch: Number(m.version),
    }
    const pgs = m.pgs.filter(({ pool, seed }) => seed < (map.pools.get(pool)?.pgNum ?? 0))
    const leaderState = withBeacon(pendings.osdmap.leaderState, osd, beacon, pgs, m.minLastEpochClean)
    const pendingWithLeaderState = withLeaderState(pendings.osdmap, leaderState)
    const noReplyEffects = [{ _tag: 'NoReply', request }] as const
    const { xinfo } = osdOf(map, osd)
    if (compareUtime(xinfo.lastPurgedSnapsScrub, m.lastPurgedSnapsScrub) >= 0)
      return { _tag: 'Replied', effects: noReplyEffects, pendings: { osdmap: pendingWithLeaderState } }
    const osdmap = withInc(pendingWithLeaderState, {
      newXinfo: new Map([[osd, { ...xinfo, lastPurgedSnapsScrub: m.lastPurgedSnapsScrub }]]),
    })
    return { _tag: 'Prepared', pendings: { osdmap }, effects: noReplyEffects, afterCommit: [] }
  },
}
