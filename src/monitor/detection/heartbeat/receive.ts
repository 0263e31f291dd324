/** Passes what arrives from peers to the failure detector: heartbeats, other messages and lost sockets. */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { type Heartbeat, isSameReport } from '#ceph/codec/type/heartbeat.ts'
import { rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Message } from '#ceph/message/message.ts'
import { MON_PING_OP } from '#ceph/message/mon-ping.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { afterEcho, afterHeartbeat, afterRefusal, isDown } from '#consensus/detector/link.ts'
import { transferMsOf } from '#consensus/detector/load.ts'
import { ACTIVE_ROUNDS, RECONNECT_MS, ROUND_MS } from '#consensus/detector/tuning.ts'
import { effectiveMonmap } from '#monitor/core/peer-address.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { usesFastTimeouts } from '#monitor/lease/option.ts'
import { ping } from '#monitor/quorum/election/ping.ts'
import { shortenVoteWait } from '#monitor/quorum/election/vote-wait.ts'
import { rankOfConnection } from '#monitor/quorum/peer.ts'
import { clockOf, linkTo, updateLink, updatePeers } from '../peer/access.ts'
import { watchCephTerm } from '../peer/ceph-term.ts'
import { shedsWork } from '../peer/pace.ts'
import { programOf } from '../peer/support.ts'
import { endQuorumIfPartnerIsGone, renewReport } from './heartbeat.ts'
import { endMissedElection } from './pre-vote.ts'
import { beginsRound, hurry, partnerRanks, watchedRanks } from './round.ts'
import { sendHeartbeat } from './send.ts'

/** Handles a lost socket. A refusal marks the link as down, because the peer has exited. After any other loss, a ping reconnects. */
export const handlePeerLost = (turn: Turn<'peer'>, addrs: EntityAddrvec, isRefused: boolean): void => {
  const { state } = turn
  const rank = rankOfAddrs(effectiveMonmap(state), addrs)
  const link = linkTo(state, rank)
  if (!isRefused && partnerRanks(state).includes(rank) && usesFastTimeouts(turn)) ping(turn, rank)
  if (!isRefused || rank < 0 || link.status === 'refused') return
  updateLink(turn, rank, afterRefusal(link))
  shortenVoteWait(turn)
  endQuorumIfPartnerIsGone(turn)
  renewReport(turn)
}

/** Updates the sender's link, and renews the report if anything is new. A monitor of another cluster may have a peer's address and key. */
export const handleHeartbeat = (turn: Turn<'peer'>, from: number, heartbeat: Heartbeat): void => {
  const { state, steadyMs, awakeMs } = turn
  if (heartbeat.fsid !== state.config.fsid) return
  const { monmapChangedMs } = state.peers
  const before = linkTo(state, from)
  const isReconnecting =
    heartbeat.report.monmapEpoch > state.monmap.epoch || awakeMs - monmapChangedMs < RECONNECT_MS
  const link = afterHeartbeat(clockOf(state, awakeMs), before, { heartbeat, steadyMs, isReconnecting })
  updateLink(turn, from, { ...link, isUnsupported: false })
  watchCephTerm(turn, watchedRanks(turn.state))
  hurry(turn, Math.min(heartbeat.roundsLeft - 1, ACTIVE_ROUNDS))
  endMissedElection(turn, heartbeat.report, before.heartbeat?.report)
  const isNews =
    link.status !== before.status ||
    link.stalls !== before.stalls ||
    heartbeat.status !== before.heartbeat?.status ||
    !isSameReport(heartbeat.report, before.heartbeat.report)
  if (isNews) renewReport(turn)
  const isLinkComingUp = heartbeat.status !== 'up' || (before.status !== 'up' && before.sentMs < awakeMs)
  if (isLinkComingUp) sendHeartbeat(turn, from)
  else if (beginsRound(turn, from)) turn.defer({ _tag: 'HeartbeatRound' })
}

/**
 * Runs before each peer message is dispatched. It allows for the transfer time of large messages, recognizes peers of another version, and
 * takes their messages as signs of life. It answers a probe with a heartbeat first, so that the prober knows this monitor's plan before it
 * calls an election; starved monitors have no plan.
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
  if (programOf(turn.state, from) !== 'current') {
    const echoed = afterEcho(clockOf(turn.state, turn.awakeMs), link)
    updateLink(turn, from, { ...echoed, heartbeat: undefined, receivedMs: turn.awakeMs })
    return
  }
  const mayBeBack = isPing && isDown(link) && turn.awakeMs - link.sentMs >= ROUND_MS
  if ((!isProbe && !mayBeBack) || (shedsWork(turn.state) && link.status === 'up')) return
  hurry(turn)
  renewReport(turn)
  sendHeartbeat(turn, from)
}
