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

/** Returns whether the proposal is for an earlier epoch. */
export const proposeIsOld = ({ epoch }: ElectionContext, propose: ReceivePropose): boolean =>
  propose.epoch < epoch

/** Returns whether the proposal starts an epoch that this monitor has not seen. */
export const proposeIsNew = ({ epoch }: ElectionContext, propose: ReceivePropose): boolean =>
  propose.epoch > epoch

/** Returns whether the sender is outside the current quorum, for example because it has just started and wants to join. */
export const senderIsOutside = ({ quorum }: ElectionContext, { from }: ReceivePropose): boolean =>
  !quorum.includes(from)

/** Returns the context after joining the proposal's epoch if that epoch is new, otherwise unchanged. */
const inProposalEpoch = (context: ElectionContext, propose: ReceivePropose): ElectionContext =>
  proposeIsNew(context, propose) ? joinEpoch(context, propose) : context

/** Returns whether this monitor may lead, and is a better leader than the sender. */
export const outranksSender = (context: ElectionContext, propose: ReceivePropose): boolean => {
  const { rank, scores } = inProposalEpoch(context, propose)
  return mayLead(scores, rank) && prefers(scores, propose.senderScores, rank, propose.from)
}

/**
 * Returns whether the sender is a better leader than this monitor, and is also the same as or better than any candidate that this monitor
 * has voted for. The two candidates are compared by their own scores, so that the earlier candidate votes for the sender as well.
 */
export const senderWins = (context: ElectionContext, propose: ReceivePropose): boolean => {
  const { scores, leaderAcked, leaderScores } = inProposalEpoch(context, propose)
  const { from, senderScores } = propose
  if (outranksSender(context, propose) || !mayLead(scores, from)) return false
  return (
    leaderAcked === null || leaderAcked === from || prefers(leaderScores, senderScores, from, leaderAcked)
  )
}

/** Returns whether the vote from an earlier epoch stays valid in the epoch of the proposal. */
export const keepsVote = (context: ElectionContext, propose: ReceivePropose): boolean =>
  proposeIsNew(context, propose) && inProposalEpoch(context, propose).leaderAcked !== null

/**
 * Returns whether this candidate should resend its proposal to the sender: the proposals have gone out, but the sender has not voted for
 * this monitor, although the sender is a worse candidate or is in an older epoch.
 *
 * Differs (timing): In an election, a candidate that receives the proposal of a worse candidate sends its own proposal to that
 *          monitor again; Ceph ignores the worse proposal. The other monitor may have missed the first proposal because it was
 *          still probing, and then both would wait for mon_election_timeout.
 * Source: `Remind` in spec/MonElection.tla.
 */
export const senderNeedsReminder = (context: ElectionContext, propose: ReceivePropose): boolean =>
  !proposeIsNew(context, propose) &&
  (proposeIsOld(context, propose) || outranksSender(context, propose)) &&
  !context.ackedMe.has(propose.from) &&
  context.persistedEpoch === context.epoch

/** Returns whether the vote is for the current candidacy. */
export const ackIsCurrent = ({ epoch, rank, size }: ElectionContext, ack: ReceiveAck): boolean =>
  ack.epoch === epoch && ack.from !== rank && ack.from < size

/** Returns whether this vote is the last one missing, so that every monitor in the monmap has voted for this monitor. */
export const ackIsLast = (context: ElectionContext, ack: ReceiveAck): boolean =>
  ackIsCurrent(context, ack) &&
  context.ackedMe.size + (context.ackedMe.has(ack.from) ? 0 : 1) === context.size

/** Returns whether more than half of the monitors have voted for this monitor. */
export const hasMajority = ({ ackedMe, size }: ElectionContext): boolean =>
  ackedMe.size > Math.floor(size / 2)

/**
 * Returns whether a VICTORY message is valid. This monitor ignores an invalid message.
 *
 * Differs (safe): A monitor ignores a VICTORY message from a peer that is a worse leader than itself, because a peer's message
 *          may be wrong. Ceph's monitor fails an assertion and exits.
 */
const isValidVictory = ({ rank, epoch, scores }: ElectionContext, victory: ReceiveVictory): boolean =>
  victory.epoch >= epoch &&
  !(rank < victory.from && beats(scores.length > 0 ? scores : victory.scores, rank, victory.from))

/** Returns whether the victory concludes the election that this monitor takes part in. */
export const victoryEndsElection = (context: ElectionContext, victory: ReceiveVictory): boolean =>
  isValidVictory(context, victory) && victory.epoch === context.epoch + 1

/** Returns whether the victory belongs to an election that this monitor has missed. */
export const victoryIsOfMissedElection = (context: ElectionContext, victory: ReceiveVictory): boolean =>
  isValidVictory(context, victory) && victory.epoch !== context.epoch + 1
