/**
 * The effects of an election. They are run in order, and a message that follows a `PersistEpoch` is sent only when that
 * write is on disk: a monitor that forgot its vote in a restart could vote twice.
 */
import type { Epoch, Rank } from '#base/brand.ts'
import type { Scores } from './scores.ts'

/** Write the epoch to the store (prefix `monitor`, key `election_epoch`, u32); the event `EpochPersisted` reports completion. */
interface PersistEpoch {
  readonly _tag: 'PersistEpoch'
  readonly epoch: Epoch
}

interface SendPropose {
  readonly _tag: 'SendPropose'
  readonly to: Rank
  readonly epoch: Epoch
  /** This monitor's score for each rank, from when it became a candidate. */
  readonly scores: Scores
}

/** A vote. The message also carries this monitor's own `PeerInfo`. */
interface SendAck {
  readonly _tag: 'SendAck'
  readonly to: Rank
  readonly epoch: Epoch
}

/** Announces the victory to a member of the new quorum. The message also carries the command table. */
export interface SendVictory {
  readonly _tag: 'SendVictory'
  readonly to: Rank
  readonly epoch: Epoch
  readonly quorum: readonly Rank[]
  readonly quorumFeatures: bigint
  readonly monFeatures: bigint
  readonly release: number
}

/** Starts the election timer, replacing a running timer. `normal`: mon_election_timeout; `deferred`: one second more. */
interface StartElectionTimer {
  readonly _tag: 'StartElectionTimer'
  readonly kind: 'normal' | 'deferred'
}

interface StopElectionTimer {
  readonly _tag: 'StopElectionTimer'
}

/**
 * The monitor leaves its quorum, if it is in one, and is electing: Paxos and the services restart.
 * This effect also precedes `WinElection` and `LoseElection`, and may occur several times in one list.
 * Source: ceph src/mon/Monitor.cc Monitor::join_election.
 */
interface JoinElection {
  readonly _tag: 'JoinElection'
}

/** This monitor becomes the leader. Source: ceph src/mon/Monitor.cc Monitor::win_election. */
export interface WinElection {
  readonly _tag: 'WinElection'
  readonly epoch: Epoch
  readonly quorum: readonly Rank[]
  readonly quorumFeatures: bigint
  readonly monFeatures: bigint
  readonly release: number
  readonly metadata: ReadonlyMap<Rank, ReadonlyMap<string, string>>
}

/** This monitor becomes a peon. Source: ceph src/mon/Monitor.cc Monitor::lose_election. */
export interface LoseElection {
  readonly _tag: 'LoseElection'
  readonly epoch: Epoch
  readonly leader: Rank
  readonly quorum: readonly Rank[]
  readonly quorumFeatures: bigint
  readonly monFeatures: bigint
  readonly release: number
  readonly commandBytes: Buffer
}

/** The monitor must probe again, and then delivers the event `Bootstrap`. The election is already in mode `probing`. */
interface CallBootstrap {
  readonly _tag: 'CallBootstrap'
}

export type ElectionEffect =
  | PersistEpoch
  | SendPropose
  | SendAck
  | SendVictory
  | StartElectionTimer
  | StopElectionTimer
  | JoinElection
  | WinElection
  | LoseElection
  | CallBootstrap
