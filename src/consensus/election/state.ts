/**
 * A monitor's election state.
 *
 * The modes are the monitor's states of the same names. Ceph's `electing` is two modes here, `candidate` and `deferring`,
 * which Ceph distinguishes by `electing_me`. For an election, synchronizing is the same as probing.
 */
import type { Epoch, Rank } from '#base/brand.ts'
import type { Scores } from './scores.ts'
import type { ELECTION_TRANSITIONS } from './transitions.ts'

/** The modes of the statechart. `down` means that the process is not running: before its first start, and after a crash or a shutdown. */
type ElectionMode = keyof typeof ELECTION_TRANSITIONS

/** The features, release and metadata that a monitor sends with its vote. A quorum has the features that all its members have. */
export interface PeerInfo {
  /** Feature bits of the connection, u64. */
  readonly connectionFeatures: bigint
  /** Monitor features, u64. */
  readonly monFeatures: bigint
  /** The release number, such as 16 for Pacific. */
  readonly release: number
  readonly metadata: ReadonlyMap<string, string>
}

/**
 * The election's state apart from its mode.
 *
 * Source: ceph src/mon/ElectionLogic.h, class ElectionLogic; src/mon/Elector.h `peer_info`; spec/MonElection.tla.
 */
export interface ElectionContext {
  /** This monitor's rank in the monmap. */
  readonly rank: Rank
  /** The number of monitors in the monmap; their ranks are 0 to size - 1. */
  readonly size: number
  readonly self: PeerInfo
  /** The current epoch: odd while electing, even while in a quorum (a lone monitor increments it by one). */
  readonly epoch: Epoch
  /** The last epoch submitted to the store, which may not be on disk yet. It equals `epoch`, or is 0 before the first election. */
  readonly storedEpoch: Epoch
  /** The last epoch known to be on disk, 0 when none is. A restart begins from it. */
  readonly persistedEpoch: Epoch
  /** While electing, this monitor's scores when it entered the epoch; else empty. */
  readonly scores: Scores
  /** The candidate that this monitor voted for, while it is deferring. */
  readonly leaderAcked: Rank | null
  /** The scores in the proposal of `leaderAcked`; empty unless this monitor is deferring. */
  readonly leaderScores: Scores
  /** The monitors that voted for this monitor, itself included, while it is a candidate. */
  readonly ackedMe: ReadonlyMap<Rank, PeerInfo>
  /** The elected leader, in the modes leader and peon. */
  readonly leader: Rank | null
  /** The ranks in the quorum, ascending; empty unless leader or peon. */
  readonly quorum: readonly Rank[]
}

export interface ElectionState extends ElectionContext {
  readonly mode: ElectionMode
}
