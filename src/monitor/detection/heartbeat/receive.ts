/** Passes what arrives from peers to the failure detector: heartbeats, other messages, lost sockets and TCP's counters. */
import type { EntityAddrvec } from '../../../codec/type/entity-addr.ts'
import { type Heartbeat, isSameReport } from '../../../codec/type/heartbeat.ts'
import { transferMsOf } from '../../../detector/allowance.ts'
import { afterEcho, afterHeartbeat, afterLoss, afterRefusal, isDown } from '../../../detector/link.ts'
import { ACTIVE_ROUNDS, RECONNECT_MS, ROUND_MS } from '../../../detector/tuning.ts'
import { rankOfAddrs } from '../../../map/mon-map/rank.ts'
import type { Message } from '../../../message/message.ts'
import { MON_PING_OP } from '../../../message/mon-ping.ts'
import { PROBE_OP } from '../../../message/mon-probe.ts'
import type { RawMessage } from '../../../message/raw.ts'
import type { SegmentCounts } from '../../../net/contract.ts'
import { GRADE } from '../../../pre-vote/plan.ts'
import { usesFastTimeouts } from '../../lease/option.ts'
import { effectiveMonmap } from '../../core/peer-address.ts'
import { situationOf } from '../peer/situation.ts'
import { programOf } from '../peer/support.ts'
import { rankOfConnection } from '../../quorum/peer.ts'
import { ping } from '../../quorum/election/ping.ts'
import { shortenVoteWait } from '../../quorum/election/vote-wait.ts'
import { hasSlowPace } from '../peer/slow-pace.ts'
import type { MonitorState } from '../../core/state.ts'
import type { Turn } from '../../core/turn.ts'
import { takeBlame } from './commit.ts'
import { endMissedElection } from './pre-vote.ts'
import { hurry, partnerRanks } from './pace.ts'
import { sendHeartbeat } from './send.ts'
import { endQuorumIfPartnerIsGone, renewReport, runHeartbeatRound } from './heartbeat.ts'
import { isWithdrawn, linkTo, updateLink, updatePeers } from '../peer/access.ts'

/** Whether one end of the link to `rank` is left out. */
const isAvoidedLink = (state: MonitorState, rank: number): boolean =>
  isWithdrawn(state) || linkTo(state, rank).heartbeat?.report.isWithdrawn === true

/**
 * Adds TCP's retransmission counts to the peer's link. They show loss only if the peer's kernel reports duplicates (D-SACK). Version 0.2.0
 * does not say whether it does, so this machine's `tcp_dsack` is assumed.
 */
export const handleSegmentsLost = (turn: Turn<'peer'>, connection: number, segments: SegmentCounts): void => {
  const rank = rankOfConnection(turn, connection)
  const link = linkTo(turn.state, rank)
  const hasDsack = link.heartbeat?.hasDsack ?? turn.state.peers.hasDsack
  updateLink(
    turn,
    rank,
    afterLoss(situationOf(turn), link, { ...segments, hasDsack, isAvoided: isAvoidedLink(turn.state, rank) }),
  )
  renewReport(turn)
}

/** Handles a lost socket. A refusal marks the link as down, because the peer has exited. After any other loss, a ping reconnects. */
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

/** Updates the sender's link, takes the blame if the leader names this monitor, and renews the report if anything is new. */
export const handleHeartbeat = (turn: Turn<'peer'>, from: number, heartbeat: Heartbeat): void => {
  const { state, steadyMs } = turn
  const { peers, quorum, config, rank } = state
  const before = linkTo(state, from)
  const hasFaultyEnd = [peers.report, heartbeat.report].some((end) =>
    quorum.ranks.some((member) => end?.reach[member] === GRADE.faulty),
  )
  const drift = config.options.float('monclave_clock_drift')
  const isReconnecting =
    heartbeat.report.monmapEpoch > state.monmap.epoch ||
    turn.awakeMs - (peers.monmapChangedMs ?? -Infinity) < RECONNECT_MS
  const isAvoided = isAvoidedLink(state, from)
  const link = afterHeartbeat(situationOf(turn), before, {
    heartbeat,
    steadyMs,
    hasFaultyEnd,
    drift,
    isReconnecting,
    isAvoided,
  })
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
  const isLinkComingUp = heartbeat.status !== 'up' || (before.status !== 'up' && before.sentMs < turn.awakeMs)
  const beginsIdleRound =
    turn.state.peers.roundsLeft === 0 && state.phase === 'peon' && from === quorum.leader
  if (isLinkComingUp) sendHeartbeat(turn, from)
  else if (beginsIdleRound) runHeartbeatRound(turn)
}

/**
 * Runs before each peer message is dispatched. It allows for the transfer time of large messages, recognizes peers without heartbeats, and
 * takes their messages as signs of life. It answers a probe with a heartbeat first, so that the prober knows this monitor's plan before it
 * calls an election; at the slow pace there is no plan.
 */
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
  const mayBeBack = isPing && isDown(link) && turn.awakeMs - link.sentMs >= ROUND_MS
  if ((!isProbe && !mayBeBack) || (hasSlowPace(turn.state) && link.status === 'up')) return
  hurry(turn)
  renewReport(turn)
  sendHeartbeat(turn, from)
}
