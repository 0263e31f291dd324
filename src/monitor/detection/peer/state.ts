/** What this monitor knows of its peers and of its own health (src/consensus/detector/), and its part in the pre-vote. Times are `awakeMs`. */
import type { Heartbeat, LinkReport } from '#ceph/codec/type/heartbeat.ts'
import { type Commits, NO_COMMITS } from '#consensus/detector/commit.ts'
import { type Disk, FAST_DISK } from '#consensus/detector/disk.ts'
import type { Link } from '#consensus/detector/link.ts'
import { type Load, NO_LOAD } from '#consensus/detector/load.ts'
import { FIRST_PACE, type Pace } from '#consensus/detector/pace.ts'
import type { PreVoteMode } from '#consensus/pre-vote/machine.ts'

export type PeerLink = Link<Heartbeat> & {
  /** Whether the peer has replied to a heartbeat as to an ordinary ping, because it has another version of the protocol. */
  readonly isUnsupported: boolean
  readonly sentMs: number
}

/** The quorum that Ceph's monitors would have; see ceph-term.ts. Its times are `steadyMs`. */
export interface CephTerm {
  readonly sinceMs: number
  /** When all monitors were last known to be members, and to answer. */
  readonly workedMs: number
  /** Identifies the monmap and the processes of the peers. */
  readonly members: string
}

export interface PeerState {
  /** By the peer's name. */
  readonly links: ReadonlyMap<string, PeerLink>
  /** For how many more rounds heartbeats are frequent; 0 while the quorum is healthy and idle. */
  readonly roundsLeft: number
  readonly roundDueMs: number
  readonly load: Load
  readonly pace: Pace
  /** When this monitor last got a new monmap; see `isReconnecting` in consensus/detector/link.ts. */
  readonly monmapChangedMs: number
  readonly disk: Disk
  /** Whether the timers `disk` and `report` are running. */
  readonly isDiskWatched: boolean
  readonly isReportDue: boolean
  /** On a leader: who has accepted the current proposal after how long, and its earlier commits. */
  readonly accepts: readonly (readonly [rank: number, ms: number])[]
  readonly commits: Commits
  /** Ranks whose votes may be late; see quorum/election/vote-wait.ts. */
  readonly lateVoters: ReadonlySet<number>
  /** Absent until all monitors have been members. */
  readonly cephTerm?: CephTerm

  /** This monitor's own report; undefined while it has no peers. */
  readonly report: LinkReport | undefined
  readonly mode: PreVoteMode
  readonly withdrawnRounds: number
  /** When this monitor last closed the sessions of its clients. */
  readonly clientsMovedMs: number
  /** For how many rounds a majority has supported this monitor's offer. */
  readonly supportedRounds: number
  /** For how many rounds this monitor has been outside a quorum, and for how many of them a plan has restricted its elections. */
  readonly roundsWithoutQuorum: number
  readonly restrictedRounds: number
  /** When this monitor gave up the pre-vote, because it led to no quorum. */
  readonly suspendedMs: number | undefined
  /** `postponed`: a probe reply would have led to an election. `rejected`: a peer has refused an election message in this round. */
  readonly join: 'free' | 'postponed' | 'rejected'
}

export const NO_PEERS: PeerState = {
  links: new Map(),
  roundsLeft: 0,
  roundDueMs: Infinity,
  load: NO_LOAD,
  pace: FIRST_PACE,
  monmapChangedMs: -Infinity,
  disk: FAST_DISK,
  isDiskWatched: false,
  isReportDue: false,
  accepts: [],
  commits: NO_COMMITS,
  lateVoters: new Set(),
  report: undefined,
  mode: 'open',
  withdrawnRounds: 0,
  clientsMovedMs: -Infinity,
  supportedRounds: 0,
  roundsWithoutQuorum: 0,
  restrictedRounds: 0,
  suspendedMs: undefined,
  join: 'free',
}
