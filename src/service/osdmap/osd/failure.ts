/**
 * Decides whether failure reports suffice to mark an OSD down: OSDs in at least mon_osd_min_down_reporters subtrees of type
 * mon_osd_reporter_subtree_level must report that it has been unresponsive for the grace period.
 *
 * Differs (timing): A further failure report never postpones the marking of an OSD as down: the grace period counts from the oldest reports
 * that suffice, and is extended by the least laggy reporters. Ceph counts from the newest report, so late reporters keep a dead OSD up.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_failure, get_grace_time.
 */
import { byNumber, withEntry } from '#base/ordered.ts'
import { ancestorName, printLocation } from '#ceph/map/crush/location.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import type { OsdXinfo } from '#ceph/map/osd-map/osd-info.ts'
import { osdExists, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { ServiceEffect, Context } from '#service/contract.ts'
import { tickAtEarliest } from '#service/message/timeout-tick.ts'
import { clusterLog } from '#service/proposal/effects.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

interface FailureCheck {
  /** The pending value in which the OSD is down; absent if the reports do not suffice. */
  readonly markedDown?: OsdmapPending
  readonly effects: readonly ServiceEffect[]
}

type Report = readonly [reporter: number, sinceMs: number]

const reportersNeeded = ({ options }: Context): number =>
  Math.max(1, options.int('mon_osd_min_down_reporters'))

/** The oldest report of each subtree, oldest first. */
const reportsBySubtree = ({ services, options }: Context, reports: Iterable<Report>): readonly Report[] => {
  const { crush } = services.osdmap.map
  const level = options.string('mon_osd_reporter_subtree_level')
  const oldest = new Map<string, Report>()
  for (const report of [...reports].sort((a, b) => a[1] - b[1]))
    oldest.getOrInsert(ancestorName(crush, report[0], level) ?? `osd.${report[0]}`, report)
  return [...oldest.values()]
}

/** The reports from which the grace period counts, or will count when more have arrived. */
export const decisiveReports = (context: Context, reports: Iterable<Report>): readonly Report[] =>
  reportsBySubtree(context, reports).slice(0, reportersNeeded(context))

/** Marks the OSD down if the reports suffice. If only the rest of the grace period is missing, requests a tick for its end. */
export const checkFailure = (context: Context, pending: OsdmapPending, target: number): FailureCheck => {
  const { map } = context.services.osdmap
  const { newState } = pending.inc
  const reports = [...(pending.leaderState.failures.get(target) ?? [])].filter(([osd]) => osdExists(map, osd))
  const level = context.options.string('mon_osd_reporter_subtree_level')
  const subtrees = reportsBySubtree(context, reports)
  const [, sinceMs] = subtrees[reportersNeeded(context) - 1] ?? []
  if (sinceMs === undefined) return { effects: [] }
  const failedForSec = (context.steadyMs - sinceMs) / 1000
  const reporters = reports.map(([osd]) => osdOf(map, osd).xinfo)
  const graceSec = graceOf(context, osdOf(map, target).xinfo, reporters, failedForSec)
  if (failedForSec < graceSec)
    return { effects: tickAtEarliest(context, [context.steadyMs + 1000 * (graceSec - failedForSec)]) }
  const text =
    `osd.${target} failed (${printLocation(map.crush, target)}) ` +
    `(${subtrees.length} reporters from different ${level} after ${failedForSec.toFixed(6)} >= grace ${graceSec.toFixed(6)})`
  return {
    markedDown: withInc(pending, { newState: withEntry(newState, target, OSD_STATE.UP) }),
    effects: [clusterLog('info', text)],
  }
}

// The grace period in seconds: osd_heartbeat_grace, which mon_osd_adjust_heartbeat_grace extends for an OSD that was often laggy rather
// than dead, or whose reporters were often laggy.
const graceOf = (
  context: Context,
  xinfo: OsdXinfo,
  reporters: readonly OsdXinfo[],
  failedForSec: number,
): number => {
  const { options } = context
  const grace = options.int('osd_heartbeat_grace')
  if (!options.bool('mon_osd_adjust_heartbeat_grace')) return grace
  const decayPerSecond = Math.log(0.5) / options.int('mon_osd_laggy_halflife')
  const lagAllowance = ({ laggyIntervalSec, laggyProbability }: OsdXinfo, ageSec: number): number =>
    Math.exp(ageSec * decayPerSecond) * laggyIntervalSec * laggyProbability
  const ageOf = ({ downStamp }: OsdXinfo): number => Math.max(0, context.now / 1000 - downStamp.sec)
  const allowances = reporters
    .map((reporter) => lagAllowance(reporter, ageOf(reporter)))
    .sort(byNumber)
    .slice(0, reportersNeeded(context))
  return grace + lagAllowance(xinfo, failedForSec) + allowances.reduce((a, b) => a + b) / allowances.length
}
