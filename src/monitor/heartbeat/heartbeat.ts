/**
 * Sends and receives heartbeats, and ends a quorum whose leader or peon is gone. Ceph's monitors notice that after two lease periods; their
 * timeouts remain as a backstop. Heartbeats are frequent while clients are active or something is wrong, and peers follow that pace.
 */
import type { EntityAddrvec } from '../../codec/type/entity-addr.ts'
import { type Heartbeat, isSameReport, type LinkReport } from '../../codec/type/heartbeat.ts'
import { afterLag, commonSlackMs, ownSlackMs, transferMsOf } from '../../detector/allowance.ts'
import { NO_COMMITS } from '../../detector/commit.ts'
import {
  afterEcho,
  afterHeartbeat,
  afterIdleRound,
  afterLoss,
  afterRefusal,
  afterRound,
  isDown,
} from '../../detector/link.ts'
import {
  ACTIVE_ROUNDS,
  ECHO_ROUNDS,
  IDLE_ROUND_MS,
  REPORT_DELAY_MS,
  ROUND_MS,
} from '../../detector/tuning.ts'
import { rankOfAddrs } from '../../map/mon-map/rank.ts'
import type { Message } from '../../message/message.ts'
import { MON_PING_OP } from '../../message/mon-ping.ts'
import { PROBE_OP } from '../../message/mon-probe.ts'
import type { RawMessage } from '../../message/raw.ts'
import type { SegmentCounts } from '../../net/contract.ts'
import { GRADE } from '../../pre-vote/plan.ts'
import { describeLinkFault } from '../../service/health/link.ts'
import { usesFastTimeouts } from '../lease/option.ts'
import { effectiveMonmap } from '../peer/address.ts'
import { moveClients } from '../peer/client.ts'
import { sendPeerMessage } from '../peer/message.ts'
import { isOverloaded, situationOf } from '../peer/situation.ts'
import { linkTo, peerRanks, updateLink, updatePeers } from '../peer/state.ts'
import { isEnabled, programOf } from '../peer/support.ts'
import { rankOfConnection } from '../quorum/peer.ts'
import { ping } from '../quorum/ping.ts'
import { shortenVoteWait } from '../quorum/vote-wait.ts'
import type { MonitorState } from '../state.ts'
import type { Turn } from '../turn.ts'
import { lateRanks, takeBlame } from './commit.ts'
import { applyPlan, countPreVoteRound, endMissedElection, preferredLeaders } from './pre-vote.ts'
import { nextReport } from './report.ts'

const hasPeers = ({ config, rank, monmap }: MonitorState): boolean =>
  !config.isLegacy && rank >= 0 && monmap.ranks.length > 1

/** The monitors without which this monitor's quorum ends: a leader's peons, or a peon's leader. */
const partnerRanks = ({ phase, quorum, rank }: MonitorState): readonly number[] =>
  phase === 'leader'
    ? quorum.ranks.filter((member) => member !== rank)
    : phase === 'peon'
      ? [quorum.leader]
      : []

/**
 * The peers that get heartbeats. On a link that is down they would only be queued; the queued ones, or the peer's next message, bring it
 * up again. A peer without heartbeats replies to them as to pings, which is worth the traffic only where it makes failover faster.
 */
const watchedRanks = (state: MonitorState): readonly number[] =>
  peerRanks(state).filter(
    (rank) =>
      !isDown(linkTo(state, rank)) &&
      (programOf(state, rank) === 'current' ||
        (state.lease.rule === 'strict' && partnerRanks(state).includes(rank))),
  )

/** An idle peon's round begins with its leader's heartbeat, which saves wakeups. So its timer fires only when that heartbeat is overdue. */
const startRound = (turn: Turn<'peer'>, roundsLeft: number): void => {
  const { state } = turn
  const followsLeader = state.phase === 'peon' && programOf(state, state.quorum.leader) === 'current'
  const idleMs = IDLE_ROUND_MS + (followsLeader ? ECHO_ROUNDS * ROUND_MS : 0)
  const ms = roundsLeft > 0 ? ROUND_MS : idleMs
  updatePeers(turn, { roundsLeft, roundDueMs: turn.awakeMs + ms })
  turn.emit({ _tag: 'StartTimer', timer: 'heartbeat', ms })
}

/** Makes heartbeats frequent for the next `rounds`. */
export const hurry = (turn: Turn<'peer'>, rounds = ACTIVE_ROUNDS): void => {
  const { roundsLeft } = turn.state.peers
  if (rounds <= roundsLeft || !hasPeers(turn.state)) return
  if (roundsLeft > 0) updatePeers(turn, { roundsLeft: rounds })
  else {
    startRound(turn, rounds)
    scheduleReport(turn)
  }
}

/** Monitors that all lag wait for the next round. */
const scheduleReport = (turn: Turn<'peer'>): void => {
  if (turn.state.peers.isReportDue) return
  updatePeers(turn, { isReportDue: true })
  const ms = commonSlackMs({ ...situationOf(turn), isOverloaded: false }) > 0 ? ROUND_MS : REPORT_DELAY_MS
  turn.emit({ _tag: 'StartTimer', timer: 'report', ms })
}

const sendHeartbeat = (turn: Turn<'peer'>, rank: number): void => {
  const { peers, config } = turn.state
  const { heartbeat, receivedMs, status } = linkTo(turn.state, rank)
  if (peers.report === undefined) return
  updateLink(turn, rank, { sentMs: turn.awakeMs })
  sendPeerMessage(turn, rank, {
    _tag: 'Heartbeat',
    startedMs: config.startedMs,
    sentMs: turn.steadyMs,
    echoMs: heartbeat?.sentMs ?? 0,
    heldMs: heartbeat === undefined ? 0 : turn.awakeMs - receivedMs,
    status: status === 'refused' ? 'down' : status,
    lagMs: peers.load.lagMs,
    slackMs: ownSlackMs(situationOf(turn)),
    roundsLeft: peers.roundsLeft,
    report: peers.report,
    late: lateRanks(turn.state),
    limitMs: peers.commits.limitMs,
    hasDsack: peers.hasDsack,
  })
}

export const sendReport = (turn: Turn<'peer'>, ranks = watchedRanks(turn.state)): void => {
  if (turn.state.peers.isReportDue) turn.emit({ _tag: 'StopTimer', timer: 'report' })
  updatePeers(turn, { isReportDue: false })
  for (const rank of ranks) sendHeartbeat(turn, rank)
}

const logFaults = (turn: Turn, { names, faults }: LinkReport, last: LinkReport | undefined): void => {
  for (const [rank, name] of last === undefined || !isEnabled(turn.state) ? [] : names.entries()) {
    const fault = faults[rank] ?? ''
    if (fault !== (last?.faults[last.names.indexOf(name)] ?? ''))
      turn.log(0, describeLinkFault({ from: turn.state.config.name, to: name, fault }))
  }
}

/** Renews this monitor's report, and acts on it. */
const renewReport = (turn: Turn<'peer'>): void => {
  const { state } = turn
  const { report: last } = state.peers
  if (state.phase === 'shutdown' || state.monmap.ranks[state.rank] !== state.config.name) return
  if (last === undefined && !hasPeers(state)) return
  const { report, supportedRounds } = nextReport(turn)
  const hasChanged = last === undefined || !isSameReport(report, last)
  updatePeers(turn, { report, supportedRounds })
  logFaults(turn, report, last)
  applyPlan(turn, last?.plan ?? null)
  moveClients(turn)
  if (!hasChanged) return
  hurry(turn)
  scheduleReport(turn)
}

const isInTrouble = (turn: Turn): boolean => {
  const { state } = turn
  const { quorum, peers } = state
  const isImpaired = (grade: number, rank: number): boolean =>
    grade === GRADE.down
      ? peers.report?.isEnabled === true && quorum.ranks.includes(rank)
      : grade < GRADE.good
  const needsHeartbeats = (rank: number): boolean => {
    const { silentRounds, heartbeat } = linkTo(state, rank)
    // The first version with heartbeats, whose heartbeats lack `late`, sends them only while they are frequent.
    const isFirstVersion = heartbeat !== undefined && heartbeat.late === undefined
    return silentRounds > ECHO_ROUNDS || isFirstVersion
  }
  return (
    quorum.ranks.length === 0 ||
    isOverloaded(turn) ||
    peers.disk.status !== 'well' ||
    peers.report?.grades.some(isImpaired) === true ||
    watchedRanks(state).some(needsHeartbeats) ||
    lateRanks(state).length > 0 ||
    preferredLeaders(state).length > 0
  )
}

/** Called when something in this monitor's report may have changed. */
export const reviewLinks = (turn: Turn<'peer'>): void => {
  if (isInTrouble(turn)) hurry(turn)
  renewReport(turn)
}

/** Only the strict lease protocol allows a quorum to end before Ceph's timeouts do. */
const endQuorumIfPartnerIsGone = (turn: Turn): void => {
  const { state } = turn
  const gone = partnerRanks(state).find((rank) => isDown(linkTo(state, rank)))
  if (gone === undefined || state.lease.rule === 'ceph' || !usesFastTimeouts(turn)) return
  const why = linkTo(state, gone).status === 'refused' ? 'refuses connections' : 'is silent'
  turn.defer({ _tag: 'Bootstrap', reason: `mon.${state.monmap.ranks[gone]} ${why}` })
}

export const runHeartbeatRound = (turn: Turn<'peer'>): void => {
  const { state } = turn
  const { load, roundDueMs, roundsLeft } = state.peers
  if (!hasPeers(state)) {
    updatePeers(turn, { roundsLeft: 0, roundDueMs: Infinity })
    return
  }
  updatePeers(turn, {
    load: afterLag(load, roundsLeft > 0 ? ROUND_MS : IDLE_ROUND_MS, turn.awakeMs - roundDueMs),
  })
  startRound(turn, Math.max(0, roundsLeft - 1))
  const [ranks, at] = [watchedRanks(state), situationOf(turn)]
  for (const rank of ranks) {
    const link = linkTo(state, rank)
    // Peers slow down a round before this monitor does, which is not silence.
    updateLink(
      turn,
      rank,
      roundsLeft > 1 ? afterRound(at, link, state.quorum.ranks.includes(rank)) : afterIdleRound(at, link),
    )
  }
  if (ranks.some((rank) => isDown(linkTo(turn.state, rank)))) shortenVoteWait(turn)
  endQuorumIfPartnerIsGone(turn)
  countPreVoteRound(turn)
  reviewLinks(turn)
  sendReport(turn, ranks)
  if (roundsLeft > 0 && isEnabled(state)) turn.emit({ _tag: 'MeasureLoss' })
}

/** A peer of an earlier version is assumed to have this machine's settings. */
export const handleSegmentsLost = (turn: Turn<'peer'>, connection: number, segments: SegmentCounts): void => {
  const rank = rankOfConnection(turn, connection)
  const link = linkTo(turn.state, rank)
  const hasDsack = link.heartbeat?.hasDsack ?? turn.state.peers.hasDsack
  updateLink(turn, rank, afterLoss(situationOf(turn), link, { ...segments, hasDsack }))
  renewReport(turn)
}

/** A refused connection means that the peer's process has exited. After any other loss, a ping reconnects. */
export const handlePeerLost = (turn: Turn<'peer'>, addrs: EntityAddrvec, isRefused: boolean): void => {
  const { state } = turn
  const rank = rankOfAddrs(effectiveMonmap(state), addrs)
  const link = linkTo(state, rank)
  if (!isRefused && partnerRanks(state).includes(rank) && usesFastTimeouts(turn)) ping(turn, rank)
  if (!isRefused || rank < 0 || link.status === 'refused') return
  updateLink(turn, rank, afterRefusal(situationOf(turn), link, state.quorum.ranks.includes(rank)))
  shortenVoteWait(turn)
  endQuorumIfPartnerIsGone(turn)
  renewReport(turn)
}

/** A partner that has just taken part in the election gets a new timeout, although its echo is still missing. */
export const watchPartners = (turn: Turn<'peer'>): void => {
  for (const rank of partnerRanks(turn.state)) {
    const link = linkTo(turn.state, rank)
    if (isDown(link)) updateLink(turn, rank, { status: 'unknown', silentRounds: 0 })
  }
}

export const forgetCommits = (turn: Turn<'peer'>): void =>
  updatePeers(turn, { accepts: [], commits: NO_COMMITS })

export const handleHeartbeat = (turn: Turn<'peer'>, from: number, heartbeat: Heartbeat): void => {
  const { state, steadyMs } = turn
  const { peers, quorum, config, rank } = state
  const before = linkTo(state, from)
  const hasFaultyEnd = [peers.report, heartbeat.report].some((end) =>
    quorum.ranks.some((member) => end?.reach[member] === GRADE.faulty),
  )
  const drift = config.options.float('monclave_clock_drift')
  const link = afterHeartbeat(situationOf(turn), before, { heartbeat, steadyMs, hasFaultyEnd, drift })
  updateLink(turn, from, { ...link, isUnsupported: false })
  hurry(turn, Math.min(heartbeat.roundsLeft - 1, ACTIVE_ROUNDS))
  endMissedElection(turn, heartbeat.report, before.heartbeat?.report)
  const isBlamed =
    heartbeat.late?.includes(rank) === true &&
    state.phase === 'peon' &&
    heartbeat.report.quorumEpoch === quorum.epoch
  if (isBlamed) takeBlame(turn, heartbeat.limitMs ?? Infinity)
  const isNews =
    link.status !== before.status ||
    link.probations !== before.probations ||
    heartbeat.status !== before.heartbeat?.status ||
    !isSameReport(heartbeat.report, before.heartbeat.report)
  if (isNews || isBlamed) renewReport(turn)
  if (heartbeat.status !== 'up' || (before.status !== 'up' && before.sentMs < turn.awakeMs))
    sendHeartbeat(turn, from)
  else if (turn.state.peers.roundsLeft === 0 && state.phase === 'peon' && from === quorum.leader)
    runHeartbeatRound(turn)
}

/** Called before any message of a monitor is handled. So the reply to a probe follows a heartbeat. */
export const observeMessage = (
  turn: Turn<'peer'>,
  connection: number,
  message: Message,
  raw: RawMessage,
): void => {
  const { load, report } = turn.state.peers
  const transferMs = transferMsOf(raw.front.length + raw.data.length)
  if (transferMs > load.transferMs) updatePeers(turn, { load: { ...load, transferMs } })
  const isPing = message._tag === 'MMonPing' && message.padding === undefined
  const isProbe =
    message._tag === 'MMonProbe' && message.op === PROBE_OP.PROBE && message.storeInfo !== undefined
  const from = isPing || isProbe || report?.isEnabled !== true ? rankOfConnection(turn, connection) : -1
  if (from < 0 || from === turn.state.rank) return
  if (isPing && message.op === MON_PING_OP.PING_REPLY && message.stamp.sec === 0)
    updateLink(turn, from, { isUnsupported: true })
  const link = linkTo(turn.state, from)
  if (programOf(turn.state, from) !== 'current' || turn.state.config.isLegacy) {
    updateLink(turn, from, { ...afterEcho(link), heartbeat: undefined, receivedMs: turn.awakeMs })
    return
  }
  if (!isProbe && !(isPing && isDown(link) && turn.awakeMs - link.sentMs >= ROUND_MS)) return
  hurry(turn)
  renewReport(turn)
  sendHeartbeat(turn, from)
}
