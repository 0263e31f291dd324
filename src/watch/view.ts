/**
 * Builds the data of the status page: the quorum as its monitors see it, merged by the monitor that serves the page. Connectivity
 * between monitors is taken from their own reports, and is shown as unknown if there is no report.
 */
import { byNumber, sortedEntries } from '../base/ordered.ts'
import { printAddr } from '../codec/type/entity-addr.ts'
import { entityTypeName, printEntityName } from '../codec/type/entity-name.ts'
import { healthStatusName } from '../codec/type/health.ts'
import { addrsOfRank } from '../map/mon-map/rank.ts'
import { whyPreVoteIsOff } from '../monitor/detection/peer/support.ts'
import type { MonitorState } from '../monitor/core/state.ts'
import { overallHealth, type Health } from '../service/health/status.ts'
import { buildClusterView, type ClusterView } from './cluster-view.ts'
import { medianCommitMs, mergeElections, mergeProposals } from './merge-reports.ts'
import type { History, LogLine } from './history.ts'
import type { PeerReply } from './peer-poller.ts'
import { peerReportOf, type Election, type Proposal, type PeerReport } from './peer-report.ts'
import { claimToShow } from '../service/sender.ts'
import { isAway } from '../monitor/detection/peer/access.ts'

/** The maximum number of sessions that are listed; the rest are only counted. */
const SESSIONS_SHOWN_MAX = 100

export interface Clocks {
  /** ms since 1970. */
  readonly now: number
  readonly bootMs: number
  readonly awakeMs: number
}

/** The input for the page. */
interface ViewInput {
  readonly state: MonitorState
  readonly history: History
  /** The replies of peers, by name. */
  readonly replies: ReadonlyMap<string, PeerReply>
  /** Undefined while the health cannot be read. */
  readonly health: Health | undefined
  readonly clocks: Clocks
}

type LinkState = 'up' | 'down' | 'unknown'

interface MonitorView {
  readonly name: string
  readonly address: string
  readonly host: string
  readonly version: string
  readonly role: 'leader' | 'peon' | 'outside'
  /** The phase that the monitor reports; empty when it has reported none. */
  readonly phase: string
  /** Whether the monitor refuses our connections, or does not reply. */
  readonly isAway: boolean
  /** How much longer the monitor may serve reads under its lease, at most. */
  readonly leaseMs: number
  /** The skew of its clock, as the leader last measured it; null if it has not been measured. */
  readonly skewMs: number | null
  /** The median commit latency, from BEGIN, of the monitor's recent proposals; null when it reports none. */
  readonly commitMs: number | null
}

interface View {
  readonly self: { readonly name: string; readonly phase: string; readonly startedMs: number }
  readonly nowMs: number
  readonly fsid: string
  readonly cluster: ClusterView
  readonly quorum: { readonly epoch: number; readonly sinceMs: number; readonly leader: string | null }
  readonly monitors: readonly MonitorView[]
  readonly links: readonly { readonly between: readonly [string, string]; readonly reach: LinkState }[]
  /** Why the pre-vote is off; null while it is on. */
  readonly preVoteOff: string | null
  readonly lastCommitted: number
  /** Null while the health cannot be read. */
  readonly health: {
    readonly status: string
    readonly checks: readonly { readonly code: string; readonly severity: string; readonly text: string }[]
  } | null
  readonly elections: readonly Election[]
  readonly proposals: readonly Proposal[]
  readonly lines: readonly LogLine[]
  readonly sessions: {
    readonly count: number
    readonly byType: Readonly<Record<string, number>>
    readonly shown: readonly { readonly name: string; readonly address: string; readonly sinceMs: number }[]
  }
}

/** Builds the page's data. Lists of events have the newest first. */
export const buildView = (input: ViewInput): View => {
  const { state, history, replies, health, clocks } = input
  const { config, monmap, phase } = state
  const ownReport = peerReportOf(state, history)
  const reports = new Map([[config.name, ownReport], ...currentReports(state, replies)])
  // Unreachable peers are included here: the history that they reported remains valid.
  const allReports = [ownReport, ...[...replies.values()].flatMap(({ report }) => report ?? [])]
  const quorum = newestQuorum(input, ownReport)
  return {
    self: { name: config.name, phase, startedMs: config.startedMs },
    nowMs: clocks.now,
    fsid: config.fsid,
    cluster: buildClusterView(state.services),
    quorum: {
      epoch: quorum.epoch,
      sinceMs: quorum.sinceMs,
      leader: quorum.members.length === 0 ? null : quorum.leader,
    },
    monitors: monmap.ranks.map((name, rank) => monitorView(input, rank, quorum, reports.get(name))),
    links: monmap.ranks.flatMap((a, i) =>
      monmap.ranks.slice(i + 1).map((b, j) => ({
        between: [a, b] as const,
        reach: linkStateBetween(state, reports, i, i + 1 + j),
      })),
    ),
    preVoteOff: whyPreVoteIsOff(state) ?? null,
    lastCommitted: Math.max(...allReports.map(({ committed }) => committed)),
    health: health === undefined ? null : healthView(health),
    elections: mergeElections(allReports.map(({ elections }) => elections)),
    proposals: mergeProposals(allReports.map(({ proposals }) => proposals)),
    lines: history.lines.toReversed(),
    sessions: sessionsView(state),
  }
}

/** The reports of the peers that currently reply. */
const currentReports = (
  { peers }: MonitorState,
  replies: ReadonlyMap<string, PeerReply>,
): readonly (readonly [string, PeerReport])[] =>
  [...replies].flatMap(([name, { report, isSilent }]) =>
    report === undefined || isSilent || isAway(peers, name) ? [] : [[name, report] as const],
  )

/**
 * The quorum of the highest epoch that any monitor is in. Replies from before this monitor left its own quorum are ignored:
 * they may be about that quorum, which has ended.
 */
const newestQuorum = ({ replies, history }: ViewInput, ownReport: PeerReport): PeerReport['quorum'] => {
  const others = [...replies.values()].flatMap(({ report, lastReplyMs, isSilent }) =>
    report === undefined || isSilent || lastReplyMs <= history.leftQuorumAtMs ? [] : [report.quorum],
  )
  const formedQuorums = [ownReport.quorum, ...others].filter(({ members }) => members.length > 0)
  return formedQuorums.reduce(
    (newest, candidate) => (candidate.epoch > newest.epoch ? candidate : newest),
    formedQuorums[0] ?? ownReport.quorum,
  )
}

const monitorView = (
  { state, replies, clocks }: ViewInput,
  rank: number,
  { leader, members }: PeerReport['quorum'],
  report: PeerReport | undefined,
): MonitorView => {
  const { monmap, services, peers, timecheck } = state
  const name = monmap.ranks[rank] ?? ''
  const metadata = services.monmap.metadata.get(rank)
  const [address] = addrsOfRank(monmap, rank)
  const skew = timecheck.skews.get(rank)
  return {
    name,
    address: address === undefined ? '' : printAddr(address).replace(/^v[12]:|\/\d+$/g, ''),
    host: metadata?.get('hostname') ?? '',
    version: report?.version ?? metadata?.get('ceph_version_short') ?? '',
    role: !members.includes(name) ? 'outside' : name === leader ? 'leader' : 'peon',
    phase: report?.phase ?? '',
    isAway: isAway(peers, name) || replies.get(name)?.isSilent === true,
    leaseMs: Math.max(0, Math.round(leaseMs(state, rank, clocks))),
    skewMs: skew === undefined ? null : skew * 1000,
    commitMs: medianCommitMs(report?.proposals ?? []),
  }
}

/**
 * The remaining time of a monitor's lease. This monitor knows its own lease, and the expiry of the leases that it granted or
 * acknowledged.
 */
const leaseMs = (state: MonitorState, rank: number, { now, bootMs, awakeMs }: Clocks): number => {
  const { lease, paxos, monmap } = state
  if (lease.rule === 'ceph') return paxos.leaseExpireMs - now
  if (rank === state.rank) return lease.readUntilMs - bootMs
  return (lease.readers.get(monmap.ranks[rank] ?? '') ?? 0) - awakeMs
}

/** Returns the state of the link between two ranks. A link is down if either end reports it down: it may be cut in one direction. */
const linkStateBetween = (
  state: MonitorState,
  reports: ReadonlyMap<string, PeerReport>,
  i: number,
  j: number,
): LinkState => {
  const verdicts = [canReach(state, reports, i, j), canReach(state, reports, j, i)]
  return verdicts.includes(false) ? 'down' : verdicts.includes(true) ? 'up' : 'unknown'
}

/** Whether monitor `fromRank` can reach monitor `toRank`, according to the former's report, or else to our connection tracker. */
const canReach = (
  { monmap, peers, quorum, tracker }: MonitorState,
  reports: ReadonlyMap<string, PeerReport>,
  fromRank: number,
  toRank: number,
): boolean | undefined => {
  const [listener = '', speaker = ''] = [monmap.ranks[fromRank], monmap.ranks[toRank]]
  const report = reports.get(listener)
  if (report !== undefined) return report.hears[speaker]
  const isStale = isAway(peers, listener) || isAway(peers, speaker)
  const isMember = quorum.ranks.some((member) => member === fromRank)
  return isStale || !isMember ? undefined : tracker.reports.get(fromRank)?.current.get(toRank)
}

const healthView = (health: Health): View['health'] => ({
  status: healthStatusName(overallHealth(health)),
  checks: [...health.checks]
    .filter(([code]) => !health.mutes.has(code))
    .map(([code, { severity, summary }]) => ({ code, severity: healthStatusName(severity), text: summary })),
})

/** Counts the sessions by the entity type that each peer claims. */
export const sessionCounts = ({ sessions }: MonitorState): ReadonlyMap<string, number> => {
  const counts = new Map<number, number>()
  for (const { claimed } of sessions.values()) {
    const { type } = claimToShow(claimed)
    counts.set(type, (counts.get(type) ?? 0) + 1)
  }
  return new Map(sortedEntries(counts, byNumber).map(([type, count]) => [entityTypeName(type), count]))
}

const sessionsView = (state: MonitorState): View['sessions'] => ({
  count: state.sessions.size,
  byType: Object.fromEntries(sessionCounts(state)),
  shown: [...state.sessions.values()]
    .slice(0, SESSIONS_SHOWN_MAX)
    .map(({ identity, sender, socketAddr, openedMs }) => ({
      // All monitors authenticate as `mon.`, so a monitor's name is looked up by its rank.
      name: sender.kind === 'mon' ? monSessionName(state, sender.rank) : printEntityName(identity.entityName),
      address: printAddr(socketAddr),
      sinceMs: openedMs,
    })),
})

/** Returns the display name of a peer monitor's session. An unreachable peer is marked, because its session stays open. */
const monSessionName = ({ monmap, peers }: MonitorState, rank: number): string => {
  const name = monmap.ranks[rank] ?? '?'
  return `mon.${name}${isAway(peers, name) ? ' (unreachable)' : ''}`
}
