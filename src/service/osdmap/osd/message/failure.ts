/**
 * An OSD reports that another OSD has failed, or cancels such a report.
 *
 * Differs (safe): failure reports are kept while `nodown` or mon_osd_min_up_ratio protects an OSD, until they are stale or their
 * reporter fails. Ceph drops them at once, and the reporting OSDs never repeat them.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_failure, prepare_failure, force_failure.
 */
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { printLocation } from '#ceph/map/crush/location.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { NO_OSD, type OsdMap, osdIsDown, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { type MOSDFailure, OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import type { QueryResult, Request, ServicePendings, UpdateResult, Context } from '#service/contract.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import { withFailureReport, withoutFailureReport } from '#service/osdmap/leader-state.ts'
import { replyWithMaps, isKnownSender, isOwnFsid, osdOfRequest } from '#service/osdmap/message/sender.ts'
import { withInc, withLeaderState } from '#service/osdmap/pending.ts'
import { failedSinceMs } from '#service/osdmap/timers.ts'
import { clusterLog, ignoreRequest } from '#service/proposal/effects.ts'
import { checkFailure } from '../failure.ts'
import { canMarkDown } from '../may-mark.ts'

const hasFlag = (m: MOSDFailure, flag: number): boolean => (m.flags & flag) !== 0

/** Whether an earlier step of the open epoch has marked the OSD down, and none has marked it dead. */
const isGoingDown = (map: OsdMap, osd: number): boolean => {
  const { info, xinfo } = map.osds[osd] ?? NO_OSD
  return info.downAt > map.epoch && xinfo.deadEpoch <= map.epoch
}

const query = (context: Context, request: Request, m: MOSDFailure): QueryResult => {
  const { map } = context.services.osdmap
  if (!isOwnFsid(context, m.fsid)) return ignoreRequest(request)
  const replyWithNewerMaps = (): QueryResult => replyWithMaps(request, m.epoch + 1, [])
  const reporter = osdOfRequest(request)
  const isFailed = hasFlag(m, OSD_FAILURE.FAILED)
  if (!isKnownSender(map, reporter, request) || (osdIsDown(map, reporter) && isFailed))
    return replyWithNewerMaps()
  const isStale =
    !(
      osdIsUp(map, m.targetOsd) ||
      (isFailed && hasFlag(m, OSD_FAILURE.IMMEDIATE) && isGoingDown(map, m.targetOsd))
    ) ||
    !sameAddrvec(unpackAddrs(osdOf(map, m.targetOsd).clientAddrs), m.targetAddrs) ||
    osdOf(map, m.targetOsd).info.upFrom > m.epoch
  if (isStale) return m.epoch < map.epoch ? replyWithNewerMaps() : ignoreRequest(request)
  return NEEDS_UPDATE
}

const update = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  m: MOSDFailure,
): UpdateResult => {
  const target = m.targetOsd
  const reporter = osdOfRequest(request)
  const noReply = { _tag: 'NoReply', request } as const
  const { leaderState } = pendings.osdmap
  if (!hasFlag(m, OSD_FAILURE.FAILED))
    return {
      _tag: 'Replied',
      effects: [clusterLog('debug', `osd.${target} failure report canceled by osd.${reporter}`), noReply],
      pendings: {
        osdmap: withLeaderState(pendings.osdmap, withoutFailureReport(leaderState, target, reporter)),
      },
    }
  const { map } = context.services.osdmap
  const mayMarkDown = canMarkDown(context.options, map, 0, target)
  if (hasFlag(m, OSD_FAILURE.IMMEDIATE) && (mayMarkDown || isGoingDown(map, target)))
    return markDownImmediately(context, pendings, request, target, reporter)
  const reportedMs = (request.receivedMs ?? context.steadyMs) - m.failedForSeconds * 1000
  const sinceMs = failedSinceMs(context, leaderState, target, reporter, reportedMs)
  const pendingWithLeaderState = withLeaderState(
    pendings.osdmap,
    withFailureReport(leaderState, target, reporter, sinceMs),
  )
  const report = clusterLog('debug', `osd.${target} reported failed by osd.${reporter}`)
  const { markedDown, effects } = mayMarkDown
    ? checkFailure(context, pendingWithLeaderState, target)
    : { markedDown: undefined, effects: [] }
  return markedDown === undefined
    ? {
        _tag: 'Replied',
        effects: [report, { _tag: 'HoldReport', request, target }, ...effects],
        pendings: { osdmap: pendingWithLeaderState },
      }
    : {
        _tag: 'Prepared',
        pendings: { osdmap: markedDown },
        effects: [report, ...effects, noReply],
        afterCommit: [],
      }
}

// Marks the OSD down and dead without a grace period, because the reporter found no process listening at the OSD's address.
// Differs (timing): an OSD that refuses connections is marked dead even if the same epoch already marks it down. Ceph then ignores the
// report, and the OSD's PGs may wait for their read leases to expire.
const markDownImmediately = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  target: number,
  reporter: number,
): UpdateResult => {
  const { map } = context.services.osdmap
  const { inc } = pendings.osdmap
  const isUp = osdIsUp(map, target)
  const osdmap = withInc(pendings.osdmap, {
    ...(isUp && { newState: new Map([[target, OSD_STATE.UP]]) }),
    newXinfo: new Map([[target, { ...osdOf(map, target).xinfo, deadEpoch: inc.epoch }]]),
  })
  const text = (): string =>
    `osd.${target} failed (${printLocation(map.crush, target)}) (connection refused reported by osd.${reporter})`
  return {
    _tag: 'Prepared',
    pendings: { osdmap },
    effects: [
      clusterLog('debug', `osd.${target} reported immediately failed by osd.${reporter}`),
      ...(isUp ? [clusterLog('info', text())] : []),
      { _tag: 'NoReply', request },
    ],
    afterCommit: [],
  }
}

export const osdFailure: MessageHandler<MOSDFailure> = { query, update }
