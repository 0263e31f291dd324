/**
 * Connects the election state machine to the monitor: passes messages and timers to it, and executes its effects.
 *
 * Source: ceph src/mon/Elector.cc; src/mon/Monitor.cc join_election, start_election.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Epoch } from '#base/brand.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { trackerBytes } from '#ceph/codec/type/connection-tracker.ts'
import { decodeCommandTable, type MonCommand } from '#ceph/codec/type/mon-command.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { ELECTION_OP, type MMonElection } from '#ceph/message/mon-election.ts'
import { put, putU64 } from '#ceph/store/transaction.ts'
import type { ElectionEffect } from '#consensus/election/effect.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import { electionStep } from '#consensus/election/step.ts'
import { tableBytes } from '#monitor/client/command/command-table.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { contextOf } from '#monitor/core/context.ts'
import { ownMetadata, ownRelease } from '#monitor/core/release.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { voteLeaseInfo } from '#monitor/lease/lease.ts'
import { usesFastTimeouts } from '#monitor/lease/option.ts'
import { keepStrictEpoch } from '#monitor/lease/strict-epoch.ts'
import { traceElection } from '#monitor/operator/log/trace.ts'
import { reportIfBlocked } from '../admission/blocked.ts'
import { hasEnoughIntact, namesOfRanks, votersHaveEnoughIntact } from '../admission/intact.ts'
import { abstains } from '../admission/marker.ts'
import { isOutvoted } from '../admission/refusal.ts'
import { infoOf, storeInfoOf } from '../admission/store-info.ts'
import { sendToRank } from '../peer.ts'
import { enterPhase } from '../phase.ts'
import { leaveQuorum, loseElection, winElection } from '../quorum.ts'
import { withEpoch } from './connection-tracker.ts'
import { currentScores, sharedScores, barredMetadata } from './peer-scores.ts'
import { ping } from './ping.ts'

/** Passes one event to the election and executes the resulting effects. */
export const runElection = (turn: Turn<'quorum'>, event: ElectionEvent): void => {
  const { election: before } = turn.state
  const [after, effects] = electionStep(before, event)
  const tracker = withEpoch(turn.state.tracker, after.epoch)
  // Empty scores are compared by length: after a recording is loaded, they are no longer the same constant object.
  const areScoresUnchanged =
    after.scores === before.scores || after.scores.length + before.scores.length === 0
  const stableTracker = areScoresUnchanged ? turn.state.stableTracker : tracker
  turn.update({ election: after, tracker, stableTracker })
  traceElection(turn, event, before, after, effects)
  turn.log(10, () => `${event._tag}: ${before.mode} e${before.epoch} -> ${after.mode} e${after.epoch}`)

  if (callsElectionForPeer(event, effects)) logElectionCall(turn)
  const isVetoed = effects.some((effect) => lacksIntactMembers(turn, effect))
  for (const effect of effects) if (!isVetoed || !BEGINS_QUORUM.has(effect._tag)) runEffect(turn, effect)
  if (isVetoed) turn.defer({ _tag: 'Bootstrap', reason: TOO_MANY_ABSTAIN })
}

const BEGINS_QUORUM: ReadonlySet<ElectionEffect['_tag']> = new Set([
  'SendVictory',
  'WinElection',
  'LoseElection',
] as const)
const TOO_MANY_ABSTAIN = 'too many voters abstain'

/**
 * The winner knows from the votes who abstains. Under a leader that does not check this, a peon that abstains checks it instead: Paxos
 * needs every member, so nothing is committed without that peon.
 */
const lacksIntactMembers = ({ state }: Turn, effect: ElectionEffect): boolean => {
  if (effect._tag !== 'WinElection' && effect._tag !== 'LoseElection') return false
  const mustCheck =
    effect._tag === 'WinElection' ||
    (abstains(state) && infoOf(state, state.monmap.ranks[effect.leader] ?? '') === undefined)
  return mustCheck && !hasEnoughIntact(state, namesOfRanks(state, effect.quorum))
}

// Whether a peer's message has made this monitor a candidate, which is logged as calling an election. A retry after a timeout is not logged
// again.
const callsElectionForPeer = (event: ElectionEvent, effects: readonly ElectionEffect[]): boolean =>
  (event._tag === 'ReceivePropose' || event._tag === 'ReceiveVictory') &&
  (['SendPropose', 'StartElectionTimer'] as const).every((tag) => effects.some(({ _tag }) => _tag === tag))

const logElectionCall = (turn: Turn): void =>
  turn.clusterLog('cluster', 'info', `mon.${turn.state.config.name} calling monitor election`)

const runEffect = (turn: Turn<'quorum'>, effect: ElectionEffect): void => {
  const { options } = turn.state.config
  switch (effect._tag) {
    case 'PersistEpoch':
      persistEpoch(turn, effect.epoch)
      return
    case 'SendPropose': {
      const fields = { sharing: sharedScores(turn), metadata: barredMetadata(turn, effect.scores) }
      sendToRank(turn, effect.to, electionMessage(turn, ELECTION_OP.PROPOSE, effect.epoch, fields))
      return
    }
    case 'SendAck':
      sendToRank(
        turn,
        effect.to,
        electionMessage(turn, ELECTION_OP.ACK, effect.epoch, {
          metadata: ownMetadata(turn.state),
          sharing: voteLeaseInfo(turn),
        }),
      )
      // The PROPOSE may have been queued for a long time. The reply to this ping arrives after any VICTORY, and shows whether the election
      // is over.
      if (usesFastTimeouts(turn) && turn.state.pings.lastAckMs.has(effect.to)) ping(turn, effect.to)
      return
    case 'SendVictory':
      sendToRank(
        turn,
        effect.to,
        electionMessage(turn, ELECTION_OP.VICTORY, effect.epoch, {
          quorum: new Set(effect.quorum),
          quorumFeatures: effect.quorumFeatures,
          monFeatures: effect.monFeatures,
          release: effect.release,
          sharing: tableBytes(ownCommands(turn)),
        }),
      )
      return
    case 'StartElectionTimer': {
      // A voter waits a second longer than its candidate does.
      const ms = options.ms('mon_election_timeout') + (effect.kind === 'deferred' ? DEFER_EXTRA_MS : 0)
      turn.emit({ _tag: 'StartTimer', timer: 'election', ms })
      return
    }
    case 'StopElectionTimer':
      turn.emit({ _tag: 'StopTimer', timer: 'election' })
      return
    case 'JoinElection':
      joinElection(turn)
      return
    case 'WinElection':
      turn.update({ leaderCommands: ownCommands(turn) })
      turn.count('mon.election_win')
      winElection(turn, effect)
      return
    case 'LoseElection':
      adoptLeaderCommands(turn, effect.commandBytes)
      turn.count('mon.election_lose')
      loseElection(turn, effect)
      return
    case 'CallBootstrap':
      turn.defer({ _tag: 'Bootstrap', reason: 'requested by the election' })
  }
}

const persistEpoch = (turn: Turn, epoch: Epoch): void => {
  const { state } = turn
  const beginsQuorum = state.election.mode === 'leader' || state.election.mode === 'peon'
  turn.write(
    [
      putU64('monitor', 'election_epoch', BigInt(epoch)),
      put('monitor', 'connectivity_scores', trackerBytes(state.tracker)),
      ...(beginsQuorum ? [] : keepStrictEpoch(state, epoch)),
    ],
    { durable: true, then: { machine: 'election', event: { _tag: 'EpochPersisted', epoch } } },
  )
}

const DEFER_EXTRA_MS = 1000
const ownCommands = (turn: Turn): readonly MonCommand[] => monCommands(contextOf(turn).release)

const joinElection = (turn: Turn<'quorum'>): void => {
  // This effect also precedes a victory or a defeat: count each election once.
  if (turn.state.phase !== 'electing') turn.count('mon.num_elections')
  leaveQuorum(turn)
  turn.emit({ _tag: 'StopTimer', timer: 'probe' })
  enterPhase(turn, 'JoinElection')
}

const adoptLeaderCommands = (turn: Turn<'quorum'>, bytes: Buffer): void => {
  const table = decodeFrom(decodeCommandTable, bytes)
  if (E.isRight(table)) turn.update({ leaderCommands: table.right })
  else turn.log(0, 'the command table of the new leader cannot be decoded; keeping the previous table')
}

const NO_BYTES = Buffer.alloc(0)

const electionMessage = (
  turn: Turn,
  op: number,
  epoch: number,
  fields: Partial<MMonElection>,
): MMonElection => {
  const { config, monmap, tracker } = turn.state
  const { monFeatures, release } = ownRelease(turn.state)
  return {
    _tag: 'MMonElection',
    fsid: config.fsid,
    op,
    epoch,
    monmapBytes: monMapBytes(monmap),
    quorum: new Set(),
    quorumFeatures: 0n,
    sharing: NO_BYTES,
    monFeatures,
    metadata: new Map(),
    release,
    scoring: trackerBytes(tracker),
    strategy: monmap.strategy,
    storeInfo: storeInfoOf(turn.state),
    ...fields,
  }
}

/**
 * Becomes a candidate after probing has found enough monitors, unless `quorum exit` keeps this monitor out of elections.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::start_election; src/mon/ElectionLogic.cc ElectionLogic::start.
 */
export const startElection = (turn: Turn<'quorum'>): void => {
  logElectionCall(turn)
  turn.count('mon.election_call')
  joinElection(turn)
  const { participation } = turn.state
  if (participation === 'none') return
  turn.defer({ _tag: 'Election', event: { _tag: 'StartElection', scores: currentScores(turn) } })
  if (participation === 'leaving') turn.update({ participation: 'none' })
}

/**
 * Handles the election timer, which ends a candidate's wait for votes, or a voter's wait for VICTORY.
 *
 * Differs (timing): A candidate that has no majority when its election times out returns to probing. Ceph's candidate calls the next election
 * at once: it keeps its voters, so a majority that needs one of them never forms, and a lone survivor stays `electing`, which Rook's
 * `restore-quorum` refuses.
 * Source: `Bootstrap` in spec/MonElection.tla.
 */
export const handleElectionTimeout = (turn: Turn<'quorum'>): void => {
  const { participation, hasEverJoined, election, monmap } = turn.state
  if (participation === 'none') return
  reportIfBlocked(turn)
  if (!votersHaveEnoughIntact(turn.state) || isOutvoted(turn)) {
    turn.defer({
      _tag: 'Bootstrap',
      reason: isOutvoted(turn) ? 'the quorum has another history' : TOO_MANY_ABSTAIN,
    })
    return
  }
  if (election.mode === 'candidate' && 2 * election.ackedMe.size <= monmap.ranks.length) {
    turn.defer({ _tag: 'Bootstrap', reason: 'only a minority has voted for this monitor' })
    return
  }
  const scores = currentScores(turn)
  turn.defer({ _tag: 'Election', event: { _tag: 'ElectionTimeout', hasEverJoined, scores } })
}
