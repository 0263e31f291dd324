/**
 * Builds the data of the status page: the quorum as its monitors see it, merged by the monitor that serves the page. Connectivity
 * between monitors is taken from their own reports, and is shown as unknown if there is no report.
 */
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import { entityTypeName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { healthStatusName } from '#ceph/codec/type/health.ts'
import { MONCLAVE_VERSION_FIELD, NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { monOfRank } from '#ceph/map/mon-map/rank.ts'
import { ownMetadata } from '#monitor/core/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { isAway } from '#monitor/detection/peer/access.ts'
import { whyPreVoteIsOff } from '#monitor/detection/peer/support.ts'
import { overallHealth, type Health } from '#service/health/status.ts'
import { claimToShow } from '#service/message/sender.ts'
import { pageKeyOf, passOf, peerPageUrl } from './access.ts'
import { buildClusterView } from './cluster-view.ts'
import type { History } from './history.ts'
import { adviceFor, hasLostQuorum } from './outage.ts'
import type { LinkState, MonitorView, View } from './page-data.ts'
import type { PeerReply } from './peer-poller.ts'
import { peerReportOf, type PeerReport } from './peer-report.ts'
import { medianCommitMs, mergeProposals } from './proposals.ts'

/** The maximum number of sessions that are listed; the rest are only counted. */
const SESSIONS_SHOWN_MAX = 100

/** An older report is from before the page was opened, or from a monitor that is no longer polled. */
const REPORT_AGE_MAX_MS = 5000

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
  /** For the links to peers, which usually have the same. */
  readonly token?: string
}

/** Builds the page's data. Lists of events have the newest first. */
export const buildView = (input: ViewInput): View => {
  const { state, history, replies, health, clocks } = input
  const { config, monmap, phase } = state
  const ownReport = peerReportOf(state, history)
  const reports = new Map([[config.name, ownReport], ...currentReports(input)])
  // Unreachable peers are included here: the proposals that they reported remain valid.
  const allReports = [ownReport, ...[...replies.values()].flatMap(({ report }) => report ?? [])]
  const isMember = ownReport.quorum.members.length > 0 && !hasLostQuorum(state)
  const quorum = newestQuorum(
    [...reports.values()].map((report) => report.quorum),
    isMember ? ownReport.quorum : { ...ownReport.quorum, members: [] },
    config.name,
  )
  const isCurrent = quorum.members.includes(config.name)
  const { gaps } = history
  const sinceMs = gaps.lastHeard?.now ?? config.startedMs
  return {
    self: {
      name: config.name,
      phase,
      startedMs: config.startedMs,
      version: config.metadata.get(MONCLAVE_VERSION_FIELD) ?? '',
    },
    nowMs: clocks.now,
    fsid: config.fsid,
    cluster: buildClusterView(state.services),
    quorum: { leader: quorum.members.length === 0 ? null : quorum.leader },
    monitors: monmap.ranks.map((name, rank) => monitorView(input, rank, quorum, reports.get(name))),
    links: monmap.ranks.flatMap((a, i) =>
      monmap.ranks.slice(i + 1).map((b, j) => ({
        between: [a, b] as const,
        reach: linkStateBetween(state, reports, i, i + 1 + j),
      })),
    ),
    preVoteOff: whyPreVoteIsOff(state) ?? null,
    lastCommitted: Math.max(...allReports.map(({ committed }) => committed)),
    outage: isCurrent ? null : { sinceMs, advice: adviceFor(state, quorum.members) },
    health:
      health === undefined || !isCurrent || isRecovering(state) || gaps.isWaking(clocks.awakeMs)
        ? null
        : healthView(health),
    gaps: gaps.list.toReversed(),
    proposals: mergeProposals(allReports.map(({ proposals }) => proposals)),
    lines: history.lines.toSorted((a, b) => a.atMs - b.atMs).reverse(),
    sessions: sessionsView(state),
  }
}

/** Whether a new quorum may still have commits that this monitor lacks. */
export const isRecovering = ({ paxos }: MonitorState): boolean => /recovering|previous/.test(paxos.mode)

/** The reports of the peers that currently reply. */
const currentReports = ({ state, replies, clocks }: ViewInput): readonly (readonly [string, PeerReport])[] =>
  [...replies].flatMap(([name, { report, isSilent, lastReplyMs }]) =>
    report === undefined ||
    isSilent ||
    isAway(state.peers, name) ||
    clocks.awakeMs - lastReplyMs > REPORT_AGE_MAX_MS
      ? []
      : [[name, report] as const],
  )

/** The quorum of the highest epoch. About a quorum with this monitor, only its own word counts: a peer may not know yet that it has ended. */
const newestQuorum = (
  reported: readonly PeerReport['quorum'][],
  own: PeerReport['quorum'],
  name: string,
): PeerReport['quorum'] =>
  reported
    .filter(({ members }) => members.length > 0 && !members.includes(name))
    .reduce(
      (newest, other) => (newest.members.length === 0 || other.epoch > newest.epoch ? other : newest),
      own,
    )

/** As IP:PORT; empty for a monitor that is not in the monmap. */
const addressOf = ({ monmap }: MonitorState, rank: number): string => {
  const [address] = monOfRank(monmap, rank)?.publicAddrs ?? []
  return address === undefined ? '' : printAddr(address).replace(/^v[12]:|\/\d+$/g, '')
}

const programOf = (metadata: ReadonlyMap<string, string> | undefined): string => {
  if (metadata === undefined) return ''
  if (!metadata.has(NEWEST_RELEASE_FIELD)) return 'Ceph’s monitor'
  return `Monclave ${metadata.get(MONCLAVE_VERSION_FIELD)?.replace(/\+.*/, '') ?? '0.8.0 or older'}`
}

const monitorView = (
  { state, replies, clocks, token = '' }: ViewInput,
  rank: number,
  { leader, members }: PeerReport['quorum'],
  report: PeerReport | undefined,
): MonitorView => {
  const { monmap, services, peers, timecheck } = state
  const name = monmap.ranks[rank] ?? ''
  const metadata = rank === state.rank ? ownMetadata(state) : services.monmap.metadata.get(rank)
  const address = addressOf(state, rank)
  const { page = '', pageNonce } = replies.get(name)?.report ?? {}
  const pass = pageNonce && passOf(pageKeyOf(token, monmap.fsid, name), pageNonce)
  const skew = timecheck.skews.get(rank)
  return {
    name,
    address,
    pageUrl: peerPageUrl(page, address, addressOf(state, state.rank), pass) ?? null,
    host: metadata?.get('hostname') ?? '',
    version: report?.version ?? metadata?.get('ceph_version_short') ?? '',
    program: programOf(metadata),
    role: !members.includes(name) ? 'outside' : name === leader ? 'leader' : 'peon',
    phase: report?.phase ?? '',
    isAway: isAway(peers, name) || replies.get(name)?.isSilent === true,
    leaseMs: isAway(peers, name) ? 0 : Math.max(0, Math.round(leaseMs(state, rank, clocks))),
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
  muted: sortedEntries(health.mutes, byBytes).map(([code, { summary, ttl }]) => ({
    code,
    text: health.checks.get(code)?.summary ?? summary,
    untilMs: msOfUtime(ttl) || null,
  })),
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
