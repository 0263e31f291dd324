/**
 * Validates election messages from peer monitors and converts them to election events.
 *
 * Source: ceph src/mon/Elector.cc Elector::dispatch, handle_propose, handle_ack, handle_victory, handle_nak.
 */
import * as E from 'fp-ts/lib/Either.js'
import { epoch as toEpoch, rank as toRank } from '#base/brand.ts'
import { ELECTION_OP, type MMonElection } from '#ceph/message/mon-election.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import { isCatchingUp } from '#monitor/commit/sync/back-pressure.ts'
import { sendPeerMessage } from '#monitor/core/peer-message.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isLeftOut, rejects } from '#monitor/detection/peer/gate.ts'
import { recordVoteLeaseInfo } from '#monitor/lease/lease.ts'
import { traceRefusal } from '#monitor/operator/log/trace.ts'
import { abstainIfEmpty, showsCluster } from '../admission/abstention.ts'
import { contradictsVoters } from '../admission/intact.ts'
import { refuseIfDifferent } from '../admission/refusal.ts'
import { recordStoreInfo } from '../admission/store-info.ts'
import { isMoving } from '../monmap/move.ts'
import { decodePeerMonmap, isNewerMonmap, versionOfSender } from '../monmap/peer-monmap.ts'
import { rankOfConnection } from '../peer.ts'
import { runElection } from './election.ts'
import { ignoresProposal, learnScores, currentScores, scoresOfSender } from './peer-scores.ts'
import { beginPing } from './ping.ts'
import { recordLateVoter, shortenVoteWait } from './vote-wait.ts'

/**
 * Handles an election message from a peer monitor. If the sender has a newer monmap, this monitor drops the message, adopts the monmap and
 * probes again. The monmap reaches the store with the log, or else through injected-monmap.ts.
 */
export const handleElection = (
  turn: Turn<'quorum' | 'lease' | 'peer'>,
  connection: number,
  m: MMonElection,
): void => {
  const { state } = turn
  const from = rankOfConnection(turn, connection)
  if (state.participation === 'none' || m.fsid !== state.config.fsid || from < 0) return
  const event = m.op === ELECTION_OP.NAK ? undefined : toElectionEvent(turn, from, connection, m)
  if (!admitSender(turn, connection, m)) {
    if (event !== undefined) traceRefusal(turn, event)
    return
  }
  if (state.phase === 'probing' || state.phase === 'synchronizing') {
    // The election is idle in these phases and ignores the message; this call only records it in the trace.
    if (event !== undefined) runElection(turn, event)
    return
  }
  const peerMap = decodePeerMonmap(turn, m.monmapBytes)
  if (E.isLeft(peerMap)) {
    turn.log(0, `election message from rank ${from} has an unusable monmap: ${peerMap.left}`)
    return
  }
  if (isNewerMonmap(state, peerMap.right, versionOfSender(m))) {
    turn.log(
      0,
      `rank ${from} has monmap epoch ${peerMap.right.epoch}, mine is ${state.monmap.epoch}: adopting it`,
    )
    if (event !== undefined) traceRefusal(turn, event)
    if (m.storeInfo === undefined) abstainIfEmpty(turn)
    turn.update({ monmap: peerMap.right })
    turn.defer({ _tag: 'Bootstrap', reason: 'a newer monmap' })
    return
  }
  if (m.op === ELECTION_OP.NAK) exitForMissingFeatures(turn, from)
  if (event === undefined) return
  // Two monitors with different strategies do not have the same monmap yet.
  if (m.strategy !== state.monmap.strategy) {
    traceRefusal(turn, event)
    return
  }
  // Probe again, because only probes announce a move. A better candidate that missed them ignores this monitor, and both would keep winning
  // elections.
  if (
    event._tag === 'ReceivePropose' &&
    isMoving(state) &&
    state.phase === 'leader' &&
    !state.areServicesActive
  ) {
    traceRefusal(turn, event)
    turn.defer({ _tag: 'Bootstrap', reason: 'a peer may not know the new address' })
    return
  }
  if (event._tag !== 'ReceiveVictory' && rejectElection(turn, from, event)) return
  if (m.scoring.length > 0) learnScores(turn, from, m.scoring)
  beginPing(turn, from)
  const withCurrentScores = 'scores' in event ? { ...event, scores: currentScores(turn) } : event
  if (event._tag === 'ReceiveAck') recordVoteLeaseInfo(turn, from, event.epoch, m.sharing)
  // A distant monitor that was probing has ignored the PROPOSE. Its own arrives too late, and would end each new quorum in the same way.
  if (event._tag !== 'ReceiveVictory' && state.phase === 'leader') recordLateVoter(turn, from)
  if (event._tag !== 'ReceiveAck' && isCatchingUp(turn, from)) recordLateVoter(turn, from)
  if (withCurrentScores._tag === 'ReceivePropose' && ignoresProposal(turn, from))
    traceRefusal(turn, withCurrentScores)
  else runElection(turn, withCurrentScores)
  shortenVoteWait(turn)
}

/** Refuses a message that the pre-vote does not allow, and returns whether it has done so. */
const rejectElection = (turn: Turn<'peer'>, from: number, event: ElectionEvent): boolean => {
  const { quorum } = turn.state
  // A vote that arrives after the election has no effect on it.
  if (!('epoch' in event) || (event._tag === 'ReceiveAck' && quorum.ranks.length > 0)) return false
  // The proposal of a member that is left out still ends the quorum, which that member has left.
  const endsQuorum = quorum.ranks.includes(from) && event.epoch > quorum.epoch && isLeftOut(turn, from)
  if (!endsQuorum && !rejects(turn, from)) return false
  traceRefusal(turn, event)
  sendPeerMessage(turn, from, { _tag: 'Rejected', epoch: event.epoch })
  if (endsQuorum) turn.defer({ _tag: 'Bootstrap', reason: `rank ${from} has left the quorum` })
  return true
}

const exitForMissingFeatures = (turn: Turn, from: number): void =>
  turn.emit({
    _tag: 'Exit',
    code: 0,
    reason: `rank ${from} says that this monitor lacks required features`,
  })

/** Checks the sender's store, and returns whether the message may have an effect. */
const admitSender = (turn: Turn<'quorum' | 'lease'>, connection: number, m: MMonElection): boolean => {
  if (refuseIfDifferent(turn, connection, m)) return false
  const name = recordStoreInfo(turn, connection, m) ?? ''
  if (showsCluster(m)) abstainIfEmpty(turn)
  return m.op !== ELECTION_OP.ACK || !contradictsVoters(turn.state, name)
}

/** A message is invalid if its epoch is this far ahead of ours, or this close to the u32 maximum. */
const EPOCH_LEAP_MAX = 2 ** 28
const EPOCH_MAX = 2 ** 32 - EPOCH_LEAP_MAX

const isPlausible = (turn: Turn, from: number, m: MMonElection): boolean => {
  const { election, monmap, rank } = turn.state
  if (m.epoch > election.epoch + EPOCH_LEAP_MAX || m.epoch > EPOCH_MAX) return false
  if (m.op !== ELECTION_OP.VICTORY) return true
  const size = monmap.ranks.length
  const isMajority = 2 * m.quorum.size > size && [...m.quorum].every((r) => r >= 0 && r < size)
  return isMajority && m.quorum.has(from) && m.quorum.has(rank)
}

/**
 * Converts a message to an election event. Returns undefined for a message that a correct monitor never sends; some of those crash
 * ceph-mon.
 */
const toElectionEvent = (
  turn: Turn,
  rank: number,
  connection: number,
  m: MMonElection,
): ElectionEvent | undefined => {
  if (!isPlausible(turn, rank, m)) {
    turn.log(
      0,
      `election message from rank ${rank} ignored: epoch ${m.epoch}, quorum ${[...m.quorum].join()}`,
    )
    return undefined
  }
  const from = toRank(rank)
  const epoch = toEpoch(m.epoch)
  switch (m.op) {
    case ELECTION_OP.PROPOSE:
      // Only odd epochs are elections; Ceph's monitor treats an even one as an internal error.
      if (m.epoch % 2 === 0) return undefined
      return {
        _tag: 'ReceivePropose',
        from,
        epoch,
        scores: currentScores(turn),
        senderScores: scoresOfSender(turn, rank, m),
      }
    case ELECTION_OP.ACK:
      return {
        _tag: 'ReceiveAck',
        from,
        epoch,
        connectionFeatures: turn.state.monConnections.get(connection)?.features ?? 0n,
        monFeatures: m.monFeatures,
        release: m.release,
        metadata: m.metadata,
      }
    case ELECTION_OP.VICTORY:
      return {
        _tag: 'ReceiveVictory',
        from,
        epoch,
        quorum: [...m.quorum].sort((a, b) => a - b).map(toRank),
        quorumFeatures: m.quorumFeatures,
        monFeatures: m.monFeatures,
        release: m.release,
        commandBytes: m.sharing,
        scores: currentScores(turn),
      }
    default:
      return undefined
  }
}
