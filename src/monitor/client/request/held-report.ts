/**
 * Keeps OSD failure reports pending. The reports exist only in the leader's memory, and an OSD sends each report only once. So the request
 * gets no reply while the leader tracks the report: after an election, peons resend the request to the next leader, and a former leader
 * forwards the reports that it received directly.
 *
 * Limits: `FAILURE_REPORTS_MAX` reports of REPORT_BYTES_MAX each; reports beyond these limits still count, but are lost in an election.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_failure; src/osd/OSD.cc OSD::send_failures.
 */
import type { Turn } from '#monitor/core/turn.ts'
import type { Request } from '#service/contract.ts'
import { osdOfRequest } from '#service/osdmap/message/sender.ts'
import { bytesOf } from './request-table.ts'

export const FAILURE_REPORTS_MAX = 50_000
/** The size limit for a held report. A normal report is a few hundred bytes long. */
export const REPORT_BYTES_MAX = 2048

/** More OSDs than an osdmap can have, because the encoded map must fit into a frame. */
const OSDS_MAX = 2 ** 24
const keyOf = (target: number, reporter: number): number => target * OSDS_MAX + reporter

/**
 * Keeps the report that `target` has failed. Returns a request that need not be held: an earlier report by the same
 * reporter about `target`, or this request if a limit is reached.
 */
export const keepFailureReport = (
  turn: Turn<'request'>,
  request: Request,
  target: number,
): Request | undefined => {
  const key = keyOf(target, osdOfRequest(request))
  const { heldReports } = turn.state
  const earlierReport = heldReports.get(key)
  if (
    bytesOf(request) > REPORT_BYTES_MAX ||
    (earlierReport === undefined && heldReports.size >= FAILURE_REPORTS_MAX)
  )
    return request
  turn.update({ heldReports: heldReports.with(key, request) })
  return earlierReport
}

/** Removes and returns the requests whose reports the leader no longer remembers: the OSD is marked down, or responds again. */
export const takeEndedReports = (turn: Turn<'request'>): readonly Request[] => {
  const { heldReports, pendings } = turn.state
  const failures = pendings?.osdmap.leaderState.failures
  if (failures === undefined) return []
  const endedReports: Request[] = []
  const remainingReports = heldReports.filter((request, key) => {
    const isKept = failures.get(Math.floor(key / OSDS_MAX))?.has(key % OSDS_MAX) === true
    if (!isKept) endedReports.push(request)
    return isKept
  })
  turn.update({ heldReports: remainingReports })
  return endedReports
}
