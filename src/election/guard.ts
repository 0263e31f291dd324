/**
 * The guards of the statechart. Each is a pure predicate of the context and the event.
 *
 * Source: ceph src/mon/ElectionLogic.cc propose_classic_prefix, propose_classic_handler,
 *         propose_connectivity_handler, receive_ack, end_election_period, victory_makes_sense, receive_victory_claim;
 *         src/mon/Elector.cc Elector::dispatch.
 */
import type { ReceiveAck, ReceivePropose, ReceiveVictory } from './event.ts'
import { joinEpoch } from './handler.ts'
import { beats, mayLead, prefers } from './scores.ts'
import type { ElectionContext } from './state.ts'

/** The proposal is for an earlier epoch. */
export const proposeIsOld = ({ epoch }: ElectionContext, propose: ReceivePropose): boolean =>
  propose.epoch < epoch

/** The proposal opens an epoch that this monitor has not seen. */
export const proposeIsNew = ({ epoch }: ElectionContext, propose: ReceivePropose): boolean =>
  propose.epoch > epoch

/** The sender is not in the current quorum: it has just started and wants to join. */
export const senderIsOutside = ({ quorum }: ElectionContext, { from }: ReceivePropose): boolean =>
  !quorum.includes(from)

/** The context in the epoch of the proposal: as it is, or after joining that epoch when it is new. */
const inProposalEpoch = (context: ElectionContext, propose: ReceivePropose): ElectionContext =>
  proposeIsNew(context, propose) ? joinEpoch(context, propose) : context

/** This monitor may lead, and is a better leader than the sender. */
export const outranksSender = (context: ElectionContext, propose: ReceivePropose): boolean => {
  const { rank, scores } = inProposalEpoch(context, propose)
  return mayLead(scores, rank) && prefers(scores, propose.senderScores, rank, propose.from)
}

/**
 * The sender is a better leader than this monitor, and either is the candidate that this monitor has voted for or is better than
 * that candidate. The two candidates are compared by their own scores, so that the earlier candidate votes for the sender as well.
 */
export const senderWins = (context: ElectionContext, propose: ReceivePropose): boolean => {
  const { scores, leaderAcked, leaderScores } = inProposalEpoch(context, propose)
  const { from, senderScores } = propose
  if (outranksSender(context, propose) || !mayLead(scores, from)) return false
  return (
    leaderAcked === null || leaderAcked === from || prefers(leaderScores, senderScores, from, leaderAcked)
  )
}

/** The vote from an earlier epoch stays valid in the epoch of the proposal. */
export const keepsVote = (context: ElectionContext, propose: ReceivePropose): boolean =>
  proposeIsNew(context, propose) && inProposalEpoch(context, propose).leaderAcked !== null

/**
 * This monitor is a candidate and has sent its proposals. The sender has not voted for it, although the sender is a worse candidate
 * or is in an older epoch.
 *
 * Differs (timing): In an election, a candidate that receives the proposal of a worse candidate sends its own proposal to that
 *          monitor again; Ceph ignores the worse proposal. The other monitor may have missed the first proposal because it was
 *          still probing, and then both would wait for mon_election_timeout.
 * Source: spec/MonElection.tla Remind.
 */
export const senderNeedsReminder = (context: ElectionContext, propose: ReceivePropose): boolean =>
  !proposeIsNew(context, propose) &&
  (proposeIsOld(context, propose) || outranksSender(context, propose)) &&
  !context.ackedMe.has(propose.from) &&
  context.persistedEpoch === context.epoch

/** The vote is for the current candidacy. */
export const ackIsCurrent = ({ epoch, rank, size }: ElectionContext, ack: ReceiveAck): boolean =>
  ack.epoch === epoch && ack.from !== rank && ack.from < size

/** With this vote every monitor of the map has voted for this one. */
export const ackIsLast = (context: ElectionContext, ack: ReceiveAck): boolean =>
  ackIsCurrent(context, ack) &&
  context.ackedMe.size + (context.ackedMe.has(ack.from) ? 0 : 1) === context.size

/** More than half of the map has voted for this monitor. */
export const hasMajority = ({ ackedMe, size }: ElectionContext): boolean =>
  ackedMe.size > Math.floor(size / 2)

/**
 * A victory that this monitor does not ignore.
 *
 * Differs (safe): A monitor ignores a VICTORY message from a peer that is a worse leader than itself, because a peer's message
 *          may be wrong. Ceph's monitor fails an assertion and exits.
 */
const victoryCounts = ({ rank, epoch, scores }: ElectionContext, victory: ReceiveVictory): boolean =>
  victory.epoch >= epoch &&
  !(rank < victory.from && beats(scores.length > 0 ? scores : victory.scores, rank, victory.from))

/** The victory ends the election that this monitor takes part in. */
export const victoryEndsElection = (context: ElectionContext, victory: ReceiveVictory): boolean =>
  victoryCounts(context, victory) && victory.epoch === context.epoch + 1

/** The victory is of an election that this monitor has missed. */
export const victoryIsStrange = (context: ElectionContext, victory: ReceiveVictory): boolean =>
  victoryCounts(context, victory) && victory.epoch !== context.epoch + 1
