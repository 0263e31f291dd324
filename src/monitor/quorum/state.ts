/** The quorum state: this monitor's phase and rank, its peers, and the election. */
import type { ConnectionTracker } from '#ceph/codec/type/connection-tracker.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { ElectionState } from '#consensus/election/state.ts'
import type { QuorumView } from '#service/contract.ts'
import type { OtherQuorum } from '#service/health/split.ts'
import type { AdmissionState } from './admission/state.ts'
import type { TimecheckState } from './clock/timecheck-state.ts'
import type { PHASE_TRANSITIONS } from './transitions.ts'

/** The phases have the names of Ceph's monitor states, as `mon_status` shows them. */
export type Phase = keyof typeof PHASE_TRANSITIONS | 'synchronizing'

/** After `quorum exit` a monitor calls one last election, so that its peers notice, and ignores all later elections. */
type Participation = 'full' | 'leaving' | 'none'

/** A monitor whose addresses differ from those in the monmap; see move.ts. */
export interface Move {
  readonly from: EntityAddrvec
  readonly to: EntityAddrvec
  /** The `awakeMs` of the last message from another monitor with the same name; undefined if the move is not disputed. */
  readonly disputedMs: number | undefined
}

export interface QuorumState {
  readonly phase: Phase
  /** Why this monitor last began to look for a quorum. */
  readonly bootstrapReason: string
  /** This monitor's rank in `monmap`, found by its address; -1 if it is not in the map. */
  readonly rank: number
  readonly monmap: MonMap
  /** Whether this monitor has ever found itself in a committed monmap (the store key `monitor/joined`); see joined.ts. */
  readonly hasEverJoined: boolean
  /** Whether this process has adopted a peer's monmap. Such a map is committed, unlike the map from `--mkfs`. */
  readonly hasAdoptedMonmap: boolean
  /** Command table of the leader, as its VICTORY carries it. */
  readonly leaderCommands: readonly MonCommand[]
  readonly quorum: QuorumView
  readonly leaderSinceMs: number
  /** The `steadyMs` at which this monitor last left a quorum; 0 while it is in a quorum, and before its first quorum. */
  readonly exitedQuorumMs: number
  readonly outsideQuorum: ReadonlySet<string>
  readonly participation: Participation
  /** Addresses of monitors that probed us and are not in the monmap. */
  readonly extraProbePeers: ReadonlyMap<string, EntityAddrvec>
  /** Address → time of the unanswered probe of a monitor that was removed as lost; see lost-majority.ts. */
  readonly lostMonProbeSentMs: ReadonlyMap<string, number>
  readonly otherQuorum: OtherQuorum
  readonly admission: AdmissionState
  /** Moves by monitor name, including this monitor's own. */
  readonly addrChanges: ReadonlyMap<string, Move>
  /** Whether the last SetFormerAddrs effect contained any addresses. */
  readonly hasFormerAddrs: boolean
  /** Whether probing has timed out since this monitor was last in a quorum. */
  readonly hasProbeTimedOut: boolean
  /** The CRUSH location from the command line, until the monmap contains it. */
  readonly newLocation: ReadonlyMap<string, string> | undefined
  readonly election: ElectionState
  /** The connection scores, for the `connectivity` election strategy. */
  readonly tracker: ConnectionTracker
  /** `tracker` as it was when this monitor last became a candidate, or joined the election of a peer. */
  readonly stableTracker: ConnectionTracker
  readonly pings: PingState
  readonly timecheck: TimecheckState
}

/** The peers that this monitor pings, and when they replied. */
interface PingState {
  /** Monitor names by rank, from the monmap to which the ranks below belong. */
  readonly ranks: readonly string[]
  /** Peers that we ping: rank → when the last reply came, by `steadyMs`. */
  readonly lastAckMs: ReadonlyMap<number, number>
  /** When each score was last updated, by rank. */
  readonly scoredMs: ReadonlyMap<number, number>
}

export const NO_PINGS: PingState = {
  ranks: [],
  lastAckMs: new Map(),
  scoredMs: new Map(),
}
