/**
 * The scores that monitors exchange in pings and in election messages, and the scores that an election uses.
 *
 * Source: ceph src/mon/Elector.cc assimilate_connection_reports, dispatch; src/mon/ElectionLogic.cc
 *         reset_stable_tracker.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '#ceph/codec/reader.ts'
import {
  decodeConnectionTracker,
  trackerBytes,
  type ConnectionTracker,
} from '#ceph/codec/type/connection-tracker.ts'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { MMonElection } from '#ceph/message/mon-election.ts'
import { MAY_NOT_LEAD, type Scores } from '#consensus/election/scores.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { barredRanks, planOf } from '#monitor/detection/peer/gate.ts'
import { isEligible } from '#monitor/detection/peer/support.ts'
import { receivePeerReport, withinRanks } from './connection-tracker.ts'
import { electionScores, keepsLeader } from './strategy.ts'

/** A peer's reports on connections between monitors of the monmap; undefined when they cannot be decoded. */
const peerTracker = (turn: Turn, from: number, bytes: Buffer): ConnectionTracker | undefined => {
  const tracker = decodeFrom(decodeConnectionTracker, bytes)
  if (E.isRight(tracker)) return withinRanks(tracker.right, turn.state.monmap.ranks.length)
  turn.log(0, `cannot decode the connectivity scores from rank ${from}`)
  return undefined
}

/** Adopts a peer's newer reports. Returns all of the peer's reports, or undefined when they cannot be decoded. */
export const learnScores = (
  turn: Turn<'quorum'>,
  from: number,
  bytes: Buffer,
): ConnectionTracker | undefined => {
  const tracker = peerTracker(turn, from, bytes)
  if (tracker !== undefined) turn.update({ tracker: receivePeerReport(turn.state.tracker, tracker) })
  return tracker
}

const withBarred = (scores: Scores, barred: readonly number[]): Scores =>
  scores.map((score, rank) => (barred.includes(rank) ? MAY_NOT_LEAD : score))

/** Returns the current election score of each rank. */
export const currentScores = ({ state }: Turn): Scores =>
  withBarred(electionScores(state.monmap, state.tracker), barredRanks(state))

const BARRED_FIELD = 'monclave_barred'

/** The metadata of a PROPOSE: the ranks that the pre-vote has barred in its `scores`. Only monitors that hold pre-votes get any. */
export const barredMetadata = ({ state }: Turn, scores: Scores): ReadonlyMap<string, string> => {
  const barred = [...scores.keys()].filter((rank) => scores[rank] === MAY_NOT_LEAD && isEligible(state, rank))
  return new Map(barred.length === 0 ? [] : [[BARRED_FIELD, barred.join()]])
}

const usesConnectivityStrategy = (turn: Turn): boolean =>
  turn.state.monmap.strategy === ELECTION_STRATEGY.connectivity

/** Returns the scores of a PROPOSE's sender: from the message in the `connectivity` strategy, otherwise derived from the monmap. */
export const scoresOfSender = (turn: Turn, from: number, { sharing, metadata }: MMonElection): Scores => {
  const tracker =
    usesConnectivityStrategy(turn) && sharing.length > 0 ? peerTracker(turn, from, sharing) : undefined
  const barred = metadata.get(BARRED_FIELD)?.split(',').map(Number) ?? []
  return withBarred(electionScores(turn.state.monmap, tracker ?? turn.state.tracker), barred)
}

const NO_BYTES = Buffer.alloc(0)

/** Encodes the connection reports for this monitor's PROPOSE messages, as they were when it became a candidate. */
export const sharedScores = (turn: Turn): Buffer =>
  usesConnectivityStrategy(turn) ? trackerBytes(turn.state.stableTracker) : NO_BYTES

/**
 * Whether to ignore a PROPOSE. A peon ignores it if the sender is outside the quorum and the peon would vote as before. The tiebreaker
 * ignores it if the sender's site is down; that site's monitors rejoin through the other site.
 *
 * Differs (timing): A peon ignores no sender that the pre-vote admits. After a short absence the sender may still have the best score, so
 * the leader would vote for it, and the peons would notice only when their leases expire.
 */
export const ignoresProposal = (turn: Turn, from: number): boolean => {
  const { phase, quorum, config, monmap } = turn.state
  if (
    config.name === monmap.tiebreakerMon &&
    monmap.stretchMarkedDownMons.has(monmap.ranks[from] ?? '') &&
    monmap.minMonRelease >= SINCE.tiebreakerIgnoresLostSite
  )
    return usesConnectivityStrategy(turn)
  return (
    usesConnectivityStrategy(turn) &&
    planOf(turn.state) === null &&
    phase === 'peon' &&
    !quorum.ranks.some((member) => member === from) &&
    keepsLeader(currentScores(turn), quorum.leader, config.options.float('mon_elector_ignore_propose_margin'))
  )
}
