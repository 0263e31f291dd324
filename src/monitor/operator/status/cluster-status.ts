/** `ceph status`. Source: ceph src/mon/Monitor.cc Monitor::get_cluster_status. */
import { type Json, type JsonRecord, jsonFloat } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { printTimespan } from '#base/timespan.ts'
import { monMapSummaryJson } from '#ceph/map/mon-map/print.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Context, Session } from '#service/contract.ts'
import { healthOf } from '#service/health/gather.ts'
import { healthJson, printHealth } from '#service/health/status.ts'
import { visibleFsMap } from '#service/mdsmap/fs-access.ts'
import { fsMapSummaryJson, printDaemonSummary, printFsSummary } from '#service/mdsmap/summary.ts'
import { mgrSummaryJson, printMgrSummary } from '#service/mgr/summary.ts'
import { printServices, printTasks, serviceMapJson } from '#service/mgrstat/service-summary.ts'
import { pgMapSummaryJson, printPgMapSummary } from '#service/mgrstat/summary.ts'
import { osdMapSummaryJson, printOsdMapSummary } from '#service/osdmap/summary.ts'
import { quorumAgeSeconds, quorumNames } from './mon-status.ts'

export const clusterStatusJson = (state: MonitorState, context: Context, session: Session): JsonRecord => {
  const { osdmap, mgr, mgrstat, mdsmap } = context.services
  return {
    fsid: context.fsid,
    health: healthJson(healthOf(context), false),
    election_epoch: state.election.epoch,
    quorum: state.quorum.ranks,
    quorum_names: quorumNames(state),
    quorum_age: quorumAgeSeconds(state, context.steadyMs),
    monmap: monMapSummaryJson(context.monmap),
    osdmap: osdMapSummaryJson(osdmap.map),
    pgmap: pgMapSummaryJson(mgrstat.digest),
    fsmap: fsMapSummaryJson(visibleFsMap(mdsmap.map, session), context.release),
    mgrmap: mgrSummaryJson(mgr.map, context.release),
    servicemap: serviceMapJson(mgrstat.serviceMap),
    progress_events: new Map<string, Json>(
      sortedEntries(mgrstat.progressEvents, byBytes).map(([id, event]) => [
        id,
        { message: event.message, progress: jsonFloat(event.progress), add_to_ceph_s: event.addToCephS },
      ]),
    ),
  }
}

const HEALTH_INDENT = '\n            '
// Ceph separates the sections by a line with a single space.
const SECTION_BREAK = '\n \n'
const NAME_WIDTH_MIN = 3

export const printClusterStatus = (state: MonitorState, context: Context, session: Session): string => {
  const { osdmap, mgr, mgrstat, mdsmap } = context.services
  const width = Math.max(
    NAME_WIDTH_MIN,
    ...[...mgrstat.serviceMap.services.keys()].map((name) => name.length),
  )
  const showsStretchMode = context.release >= SINCE.stretchModeInStatus
  const spacing = ' '.repeat(width - NAME_WIDTH_MIN)
  const mds = printDaemonSummary(visibleFsMap(mdsmap.map, session))
  return [
    '  cluster:\n',
    `    id:     ${context.fsid}\n`,
    showsStretchMode && context.monmap.stretchModeEnabled ? '    stretch_mode: ENABLED\n' : '',
    `    health: ${printHealth(healthOf(context), context.now, HEALTH_INDENT, HEALTH_INDENT)}\n`,
    `${SECTION_BREAK}  services:\n`,
    `    mon: ${spacing}${printMonSummary(state, context)}\n`,
    mgr.map.epoch > 0 ? `    mgr: ${spacing}${printMgrSummary(mgr.map, context.now)}\n` : '',
    mds === '' ? '' : `    mds: ${spacing}${mds}\n`,
    `    osd: ${spacing}${printOsdMapSummary(osdmap.map, context.now, ' '.repeat(width + 6))}`,
    printServices(mgrstat.serviceMap, width),
    printTasks(mgrstat.serviceMap),
    `${SECTION_BREAK}  data:\n`,
    printFsSummary(mdsmap.map),
    printPgMapSummary(mgrstat.digest),
    printProgress([...mgrstat.progressEvents.values()].filter((e) => e.addToCephS).map((e) => e.message)),
    '\n ',
  ]
    .join('')
    .replace(/\n\n \n/g, '\n \n')
}

const printMonSummary = (state: MonitorState, { steadyMs, release }: Context): string => {
  const { monmap, quorum } = state
  const outOfQuorum = monmap.ranks.filter((_, rank) => !quorum.ranks.includes(rank))
  return (
    `${monmap.ranks.length} daemons, quorum ${quorumNames(state).join(',')} ` +
    `(age ${printTimespan(Math.max(0, steadyMs - quorum.sinceMs))})` +
    (release >= SINCE.leaderInStatus ? ` [leader: ${monmap.ranks[quorum.leader] ?? ''}]` : '') +
    (outOfQuorum.length === 0 ? '' : `, out of quorum: ${outOfQuorum.join(', ')}`)
  )
}

const printProgress = (messages: readonly string[]): string =>
  messages.length === 0 ? '' : `${SECTION_BREAK}  progress:\n${messages.map((m) => `    ${m}\n`).join('')}`
