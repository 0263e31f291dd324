/** Builds this monitor's report from its links and from the reports of its peers. */
import type { LinkReport } from '../../codec/type/heartbeat.ts'
import { ELECTION_STRATEGY, isDisallowedLeader } from '../../map/mon-map/mon-map.ts'
import { minQuorum } from '../../map/mon-map/rank.ts'
import {
  bestOffer,
  GRADE,
  isSamePlan,
  isSupported,
  offerOf,
  type Plan,
  type Reports,
} from '../../pre-vote/plan.ts'
import { gradeOfDisk, isDiskSuspect } from '../disk/state.ts'
import { minIntact } from '../quorum/admission/intact.ts'
import { abstains } from '../quorum/admission/marker.ts'
import { acceptedMoves } from '../quorum/move.ts'
import { isCephMon } from '../release.ts'
import type { MonitorState } from '../state.ts'
import type { Turn } from '../turn.ts'
import { gradeOfLink, isSuspect, probationOf } from './measure.ts'
import { isWithdrawn, type Link, linkTo, peerRanks } from './state.ts'

/** Monitors notice a lost peer up to two rounds apart. Until then, the last to notice offers a plan in which the others are barred. */
const settleRounds = ({ barred }: Plan): number => (barred.length > 0 ? 3 : 2)

/** False for a ceph-mon, and for an earlier version of Monclave. */
export const supportsHeartbeats = (state: MonitorState, rank: number): boolean => {
  const name = state.monmap.ranks[rank] ?? ''
  const peer = state.admission.peers.get(name)
  return (
    !linkTo(state, rank).isUnsupported &&
    (peer === undefined ? !isCephMon(state, name) : peer.info !== undefined)
  )
}

/** Why this monitor takes no part in the pre-vote, which needs all monitors of the monmap to support it. */
const whyDisabled = (state: MonitorState): string | undefined => {
  const { config, rank, monmap } = state
  if (config.isLegacy) return 'the recording is from a version without a pre-vote'
  if (rank < 0) return 'this monitor is not in the monmap'
  const [moved] = acceptedMoves(state).keys()
  if (moved !== undefined) return `the new address of mon.${moved} is not committed yet`
  const other = peerRanks(state).find((peer) => !supportsHeartbeats(state, peer))
  return other === undefined
    ? undefined
    : `mon.${monmap.ranks[other]} is a ceph-mon or an earlier version of Monclave`
}

export const isEnabled = (state: MonitorState): boolean =>
  state.monmap.ranks.length > 1 && whyDisabled(state) === undefined

export const hasSameRanks = ({ monmap }: MonitorState, { monmapEpoch, names }: LinkReport): boolean =>
  monmapEpoch === monmap.epoch && names.join() === monmap.ranks.join()

/** This monitor's last report, and those of the peers whose links are up at both ends. */
export const reportsOf = (state: MonitorState): Reports<LinkReport> =>
  state.monmap.ranks.map((_, rank) => {
    const { status, heartbeat } = linkTo(state, rank)
    const isUp = status === 'up' && heartbeat?.status === 'up'
    const report = rank === state.rank ? state.links.report : isUp ? heartbeat.report : undefined
    return report !== undefined && hasSameRanks(state, report) ? report : undefined
  })

/**
 * Why elections follow Ceph's rules alone; undefined if this monitor and all peers that it hears take part in the pre-vote. A peer with an
 * older monmap is ignored: it adopts this one when it probes.
 */
export const whyPreVoteIsOff = (state: MonitorState): string | undefined => {
  const { monmap, links } = state
  const reason = whyDisabled(state)
  if (reason !== undefined) return reason
  if (links.suspendedMs !== undefined) return 'it is suspended, because its plan led to no quorum'
  for (const rank of peerRanks(state)) {
    const { status, heartbeat } = linkTo(state, rank)
    if (status !== 'up' || heartbeat === undefined || heartbeat.report.monmapEpoch < monmap.epoch) continue
    if (!hasSameRanks(state, heartbeat.report)) return `mon.${monmap.ranks[rank]} has another monmap`
    if (!heartbeat.report.isEnabled) return `it is off on mon.${monmap.ranks[rank]}`
  }
  return undefined
}

export const isInEffect = (state: MonitorState): boolean =>
  state.monmap.ranks.length > 1 && whyPreVoteIsOff(state) === undefined

/** Whether the monmap lets this rank lead. */
export const isEligible = ({ monmap }: MonitorState, rank: number): boolean =>
  monmap.strategy === ELECTION_STRATEGY.classic || !isDisallowedLeader(monmap, monmap.ranks[rank] ?? '')

/** A process does not know how often it has been restarted, so it believes its peers. */
const ownGrade = (turn: Turn, reports: Reports<LinkReport>): number => {
  const { participation, rank } = turn.state
  if (participation !== 'full') return GRADE.down
  const keepsRestarting = reports.some((report) => report?.faults[rank] === 'restarts')
  return Math.min(gradeOfDisk(turn), keepsRestarting ? GRADE.recovering : GRADE.good)
}

const faultOf = (turn: Turn, link: Link): string =>
  probationOf(turn, link)?.cause ?? (link.status !== 'down' ? '' : link.isRefused ? 'refused' : 'down')

/** Whether this monitor, or a peer that it hears, has put its link to `rank` on probation. */
export const isOnProbationAnywhere = (state: MonitorState, rank: number): boolean =>
  reportsOf(state).some((report) => !['', 'down', 'refused'].includes(report?.faults[rank] ?? ''))

/** Whether both ends have measured the link. A member's last report may precede the current monmap. */
const isKnown = (state: MonitorState, rank: number): boolean => {
  const { status, heartbeat } = linkTo(state, rank)
  if (status !== 'up' || heartbeat === undefined) return status === 'down'
  return (
    heartbeat.status !== 'unknown' &&
    (hasSameRanks(state, heartbeat.report) || !state.quorum.ranks.includes(rank))
  )
}

/** This monitor's report without its offer and plan. */
const measuredReport = (turn: Turn, reports: Reports<LinkReport>): LinkReport => {
  const { state } = turn
  const { monmap, rank, phase, quorum, links } = state
  const grade = ownGrade(turn, reports)
  const peerLinks = monmap.ranks.map((_, other) => (other === rank ? undefined : linkTo(state, other)))
  const grades = peerLinks.map((link) => (link === undefined ? grade : gradeOfLink(turn, link)))
  const gradeAtPeer = (peer: number): number =>
    Math.min(reports[peer]?.grades[rank] ?? GRADE.down, reports[peer]?.grades[peer] ?? GRADE.down)
  return {
    monmapEpoch: monmap.epoch,
    names: monmap.ranks,
    isEnabled: isEnabled(state) && links.suspendedMs === undefined,
    grades,
    faults: peerLinks.map((link) => (link === undefined ? '' : faultOf(turn, link))),
    suspects: peerRanks(state).filter((peer) => isDiskSuspect(state) || isSuspect(turn, linkTo(state, peer))),
    isComplete: peerRanks(state).every((peer) => isKnown(state, peer)),
    reach: grades.map((own, peer) => (peer === rank ? grade : Math.min(grade, own, gradeAtPeer(peer)))),
    offer: null,
    plan: null,
    isLeader: phase === 'leader',
    isSyncing: phase === 'synchronizing',
    isWithdrawn: isWithdrawn(state),
    abstains: abstains(state),
    quorum: quorum.ranks,
    quorumEpoch: quorum.ranks.length > 0 ? quorum.epoch : (links.report?.quorumEpoch ?? quorum.epoch),
  }
}

/** A member that syncs its store may need hours, so the others must be able to elect without it. */
const canElect = (reports: Reports<LinkReport>, members: readonly number[]): boolean => {
  const ready = members.filter((member) => reports[member]?.isSyncing === false)
  const intact = ready.filter((member) => reports[member]?.abstains === false)
  return ready.length >= minQuorum(reports.length) && intact.length >= minIntact(reports.length)
}

/** Returns this monitor's report, and for how many rounds a majority has supported its offer. */
export const nextReport = (turn: Turn): { readonly report: LinkReport; readonly supportedRounds: number } => {
  const { state } = turn
  const { rank, links } = state
  const lastReports = reportsOf(state)
  const measured = measuredReport(turn, lastReports)
  if (!isInEffect(state)) return { report: measured, supportedRounds: 0 }
  const reports = lastReports.with(rank, measured)
  const withOffer = (offer: Plan | null): LinkReport => ({
    ...measured,
    offer,
    plan: bestOffer(reports.with(rank, { ...measured, offer })),
  })
  const mayOffer = isEligible(state, rank) && !measured.isSyncing
  const offer = offerOf(
    measured.reach,
    (member) => reports[member]?.reach,
    (members) => mayOffer && canElect(reports, members),
  )
  const report = withOffer(offer)
  const isSteady =
    offer !== null &&
    isSamePlan(offer, lastReports[rank]?.offer ?? null) &&
    offer.members.every((member) => reports[member]?.isComplete === true) &&
    isSupported(reports.with(rank, report), offer)
  if (!isSteady) return { report, supportedRounds: 0 }
  const { supportedRounds } = links
  return {
    report: withOffer({ ...offer, isSettled: supportedRounds >= settleRounds(offer) }),
    supportedRounds,
  }
}
