/**
 * The events of an election. The tags are the actions of spec/MonElection.tla and the names in traces.
 *
 * Messages arrive here after the checks that do not depend on the election: the sender has the same fsid and election
 * strategy, and its monmap is not newer.
 */
import type { Epoch, Rank } from '#base/brand.ts'
import type { Scores } from './scores.ts'
import type { PeerInfo } from './state.ts'
import type { ElectionAction } from './transitions.ts'

/** The scores that accompany each event in which a monitor may become a candidate or vote. */
interface EventWithScores {
  /** How this monitor scores each rank now. */
  readonly scores: Scores
}

/** The process starts and has read its epoch from the store, 0 when there is none. */
export interface Restart {
  readonly _tag: 'Restart'
  readonly persistedEpoch: Epoch
  readonly rank: Rank
  readonly size: number
  readonly self: PeerInfo
}

/** The process stops; a crash is recorded as this event afterwards. */
interface Shutdown {
  readonly _tag: 'Shutdown'
}

/**
 * The monitor probes again, whatever its mode was, and has looked up its rank in its current monmap.
 * Election messages are ignored until `StartElection`.
 * Source: ceph src/mon/Monitor.cc Monitor::bootstrap.
 */
export interface Bootstrap {
  readonly _tag: 'Bootstrap'
  readonly rank: Rank
  readonly size: number
  /** The `PeerInfo` that this monitor sends with its votes from now on; absent if unchanged. */
  readonly self?: PeerInfo
}

/**
 * Probing has found a quorum to join, or enough monitors to form a new quorum.
 * Source: ceph src/mon/Monitor.cc Monitor::start_election.
 */
interface StartElection extends EventWithScores {
  readonly _tag: 'StartElection'
}

/**
 * This monitor is the only one in the monmap.
 * Source: ceph src/mon/Monitor.cc Monitor::win_standalone_election.
 */
interface StandaloneVictory {
  readonly _tag: 'StandaloneVictory'
}

export interface ReceivePropose extends EventWithScores {
  readonly _tag: 'ReceivePropose'
  readonly from: Rank
  readonly epoch: Epoch
  /** How the sender scored each rank when it became a candidate. */
  readonly senderScores: Scores
}

export interface ReceiveAck extends PeerInfo {
  readonly _tag: 'ReceiveAck'
  readonly from: Rank
  readonly epoch: Epoch
}

export interface ReceiveVictory extends EventWithScores {
  readonly _tag: 'ReceiveVictory'
  readonly from: Rank
  readonly epoch: Epoch
  readonly quorum: readonly Rank[]
  /** Connection features that all members of the quorum have, u64. */
  readonly quorumFeatures: bigint
  /** Monitor features that all members of the quorum have, u64. */
  readonly monFeatures: bigint
  /** The oldest release in the quorum. */
  readonly release: number
  /** The leader's command table, still encoded. */
  readonly commandBytes: Buffer
}

/** The election timer, started by the effect `StartElectionTimer`, has expired. */
interface ElectionTimeout extends EventWithScores {
  readonly _tag: 'ElectionTimeout'
  /** Whether this monitor was ever part of a quorum: if not, it probes again instead of becoming a candidate. */
  readonly hasEverJoined: boolean
}

/** The write that `PersistEpoch` requested is on disk. */
export interface EpochPersisted {
  readonly _tag: 'EpochPersisted'
  readonly epoch: Epoch
}

interface Events {
  readonly Restart: Restart
  readonly Shutdown: Shutdown
  readonly Bootstrap: Bootstrap
  readonly StartElection: StartElection
  readonly StandaloneVictory: StandaloneVictory
  readonly ReceivePropose: ReceivePropose
  readonly ReceiveAck: ReceiveAck
  readonly ReceiveVictory: ReceiveVictory
  readonly ElectionTimeout: ElectionTimeout
  readonly EpochPersisted: EpochPersisted
}

/** Any event. When the specification gains an action, compilation fails until its event is added here and its transitions in machine.ts. */
export type ElectionEvent = Events[ElectionAction]
