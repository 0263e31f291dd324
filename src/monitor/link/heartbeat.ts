/**
 * Sends and receives heartbeats. A healthy quorum sends none: a monitor begins when it is outside a quorum or sees a delay, its peers
 * follow, and all stop a few seconds after the last reason has gone.
 */
import type { Heartbeat, LinkReport } from '../../codec/type/heartbeat.ts'
import type { Message } from '../../message/message.ts'
import { MON_PING_OP } from '../../message/mon-ping.ts'
import type { RawMessage } from '../../message/raw.ts'
import type { SegmentCounts } from '../../net/contract.ts'
import { GRADE } from '../../pre-vote/plan.ts'
import { describeLinkFault } from '../../service/health/link.ts'
import { sendPeerMessage } from '../quorum/peer-message.ts'
import { rankOfConnection } from '../quorum/peer.ts'
import type { MonitorState } from '../state.ts'
import type { Turn } from '../turn.ts'
import { moveClients } from './client.ts'
import {
  countSilentRound,
  extendLossProbation,
  isSuspect,
  markLinkDown,
  measureHeartbeat,
  recordLoss,
} from './measure.ts'
import { applyPlan, countPreVoteRound, preferredLeaders, endMissedElection } from './pre-vote.ts'
import { isEnabled, nextReport, supportsHeartbeats } from './report.ts'
import { linkTo, NO_LINKS, peerRanks, ROUND_MS, updateLink, updateLinks } from './state.ts'
import { PROBE_OP } from '../../message/mon-probe.ts'
import { commonSlackMs, measureLag, ownSlackMs, recordReceivedBytes } from './lag.ts'

/** For how many rounds heartbeats continue after a lasting reason has gone, and after a single delay or timeout. */
const ROUNDS = { usual: 12, suspicion: 50 }
/** Peers stop up to so many rounds before this monitor, which is not silence. */
const LAST_ROUNDS = 3
/** A changed report is sent after this time, together with the changes that follow from it. Monitors that all lag wait for the next round. */
const REPORT_DELAY_MS = 2

const startRound = (turn: Turn<'link'>): void => {
  updateLinks(turn, { roundDueMs: turn.awakeMs + ROUND_MS })
  turn.emit({ _tag: 'StartTimer', timer: 'heartbeat', ms: ROUND_MS })
}

const continueFor = (turn: Turn<'link'>, rounds: number): void => {
  const { roundsLeft } = turn.state.links
  if (rounds <= roundsLeft) return
  updateLinks(turn, { roundsLeft: rounds })
  if (roundsLeft === 0) startRound(turn)
}

const sendHeartbeat = (turn: Turn<'link'>, rank: number): void => {
  const { links, config } = turn.state
  const { heartbeat, receivedMs, status } = linkTo(turn.state, rank)
  if (links.report === undefined) return
  updateLink(turn, rank, { sentMs: turn.awakeMs })
  sendPeerMessage(turn, rank, {
    _tag: 'Heartbeat',
    startedMs: config.startedMs,
    sentMs: turn.steadyMs,
    echoMs: heartbeat?.sentMs ?? 0,
    heldMs: heartbeat === undefined ? 0 : turn.awakeMs - receivedMs,
    status,
    lagMs: links.lagMs,
    slackMs: ownSlackMs(turn),
    roundsLeft: links.roundsLeft,
    report: links.report,
  })
}

/** Heartbeats on a link that is down would only be queued. The queued ones, or the peer's next message, bring it up again. */
const activeRanks = (state: MonitorState): readonly number[] =>
  peerRanks(state).filter((rank) => linkTo(state, rank).status !== 'down' && supportsHeartbeats(state, rank))

export const sendReport = (turn: Turn<'link'>, ranks = activeRanks(turn.state)): void => {
  turn.emit({ _tag: 'StopTimer', timer: 'report' })
  updateLinks(turn, { isReportDue: false })
  for (const rank of ranks) sendHeartbeat(turn, rank)
}

const logFaults = (turn: Turn, { names, faults }: LinkReport, last: LinkReport | undefined): void => {
  for (const [rank, name] of last === undefined ? [] : names.entries()) {
    const fault = faults[rank] ?? ''
    if (fault !== (last?.faults[last.names.indexOf(name)] ?? ''))
      turn.log(0, describeLinkFault({ from: turn.state.config.name, to: name, fault }))
  }
}

/** Renews this monitor's report, and acts on it. */
const renewReport = (turn: Turn<'link'>): void => {
  const { state } = turn
  const { report: last, roundsLeft, isReportDue } = state.links
  if (roundsLeft === 0 || state.phase === 'shutdown' || state.monmap.ranks[state.rank] !== state.config.name)
    return
  const { report, supportedRounds } = nextReport(turn)
  updateLinks(turn, { report, supportedRounds })
  logFaults(turn, report, last)
  applyPlan(turn, last?.plan ?? null)
  moveClients(turn)
  if (isReportDue || JSON.stringify(report) === JSON.stringify(last)) return
  updateLinks(turn, { isReportDue: true })
  turn.emit({ _tag: 'StartTimer', timer: 'report', ms: commonSlackMs(turn) > 0 ? ROUND_MS : REPORT_DELAY_MS })
}

const hasLastingReason = (state: MonitorState): boolean => {
  const { quorum, links, diskLatency } = state
  const isImpaired = (grade: number, rank: number): boolean =>
    grade === GRADE.down ? quorum.ranks.includes(rank) : grade < GRADE.good
  return (
    quorum.ranks.length === 0 ||
    diskLatency.status !== 'well' ||
    links.report?.grades.some(isImpaired) === true ||
    activeRanks(state).some((rank) => linkTo(state, rank).silentRounds >= LAST_ROUNDS) ||
    preferredLeaders(state).length > 0
  )
}

/** Called when something in this monitor's report may have changed. */
export const reviewLinks = (turn: Turn<'link'>): void => {
  if (hasLastingReason(turn.state) && isEnabled(turn.state)) continueFor(turn, ROUNDS.usual)
  renewReport(turn)
}

/** Measures all links for a while, because a message was late. */
export const suspectLinks = (turn: Turn<'link'>): void => {
  if (!isEnabled(turn.state)) return
  continueFor(turn, ROUNDS.suspicion)
  if (turn.state.links.report === undefined) renewReport(turn)
}

/** A peer refuses connections, or its lease messages have timed out. If its heartbeats still arrive, it has only left the quorum. */
export const handleLinkLost = (turn: Turn<'link'>, rank: number, isRefused: boolean): void => {
  const link = linkTo(turn.state, rank)
  if (link.isRefused || (!isRefused && link.status === 'up' && link.silentRounds < LAST_ROUNDS)) return
  markLinkDown(turn, rank, isRefused)
  if (!isRefused) suspectLinks(turn)
  renewReport(turn)
}

export const handleSegmentsLost = (turn: Turn<'link'>, connection: number, segments: SegmentCounts): void => {
  const rank = rankOfConnection(turn, connection)
  if (rank < 0 || turn.state.links.roundsLeft === 0) return
  recordLoss(turn, rank, segments)
  if (isSuspect(turn, linkTo(turn.state, rank))) continueFor(turn, ROUNDS.usual)
  renewReport(turn)
}

const stopHeartbeats = (turn: Turn<'link'>): void => {
  const { links, monmap } = turn.state
  const peers = [...links.peers]
    .filter(([name]) => monmap.mons.has(name))
    .map(([name, link]) => {
      const status = link.status === 'down' ? 'down' : 'unknown'
      return [name, { ...link, status, silentRounds: 0, heartbeat: undefined }] as const
    })
  updateLinks(turn, { ...NO_LINKS, peers: new Map(peers), suspendedMs: links.suspendedMs })
}

export const runHeartbeatRound = (turn: Turn<'link'>): void => {
  const { state } = turn
  const roundsLeft = state.links.roundsLeft - 1
  if (roundsLeft <= 0) {
    stopHeartbeats(turn)
    return
  }
  measureLag(turn)
  updateLinks(turn, { roundsLeft })
  startRound(turn)
  const ranks = activeRanks(state)
  if (roundsLeft > LAST_ROUNDS) for (const rank of ranks) countSilentRound(turn, rank)
  for (const rank of ranks) extendLossProbation(turn, rank)
  countPreVoteRound(turn)
  reviewLinks(turn)
  sendReport(turn, ranks)
  turn.emit({ _tag: 'MeasureLoss' })
}

export const handleHeartbeat = (turn: Turn<'link'>, from: number, heartbeat: Heartbeat): void => {
  continueFor(turn, Math.min(heartbeat.roundsLeft - 1, ROUNDS.suspicion))
  if (turn.state.links.roundsLeft === 0) return
  const before = linkTo(turn.state, from)
  const wasUp = before.status === 'up'
  endMissedElection(turn, heartbeat.report, before.heartbeat?.report)
  measureHeartbeat(turn, from, heartbeat)
  renewReport(turn)
  if (heartbeat.status !== 'up' || (!wasUp && linkTo(turn.state, from).sentMs < turn.awakeMs))
    sendHeartbeat(turn, from)
}

/** Called before any message of a monitor is handled. So the reply to a probe follows a heartbeat. */
export const observeMessage = (
  turn: Turn<'link'>,
  connection: number,
  message: Message,
  raw: RawMessage,
): void => {
  if (turn.state.links.roundsLeft > 0) recordReceivedBytes(turn, raw.front.length + raw.data.length)
  const isPing = message._tag === 'MMonPing' && message.padding === undefined
  const isProbe =
    message._tag === 'MMonProbe' && message.op === PROBE_OP.PROBE && message.storeInfo !== undefined
  const from = isPing || isProbe ? rankOfConnection(turn, connection) : -1
  if (from < 0 || from === turn.state.rank) return
  if (isPing && message.op === MON_PING_OP.PING_REPLY && message.stamp.sec === 0)
    updateLink(turn, from, { isUnsupported: true })
  const { status, sentMs } = linkTo(turn.state, from)
  const isDue = isProbe || (status === 'down' && turn.awakeMs - sentMs >= ROUND_MS)
  if (!isDue || !isEnabled(turn.state)) return
  continueFor(turn, ROUNDS.usual)
  renewReport(turn)
  sendHeartbeat(turn, from)
}
