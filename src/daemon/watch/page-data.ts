/** What a monitor sends to its status page: a `View` every second, and an `OsdTree` when it changes. Units: times are ms since 1970. */
import type { Proposal } from './timeline.ts'

/** The monitor is in no quorum, so its maps, health and cluster log may be outdated. */
interface Outage {
  /** When it last heard its quorum, or started. */
  readonly sinceMs: number
  /** What is missing, and what the operator can do. */
  readonly advice: readonly string[]
}

/** A time in which the monitor that serves the page was without its quorum. */
export interface QuorumGap {
  /** When it last heard its quorum, and how long before `againMs` that was by a monotonic clock; null before its first quorum. */
  readonly lastHeard: { readonly atMs: number; readonly gapMs: number } | null
  /** When it was in a quorum again, of this leader and these members. */
  readonly againMs: number
  readonly leader: string
  readonly members: readonly string[]
  /** What ended its previous quorum, as it saw it. */
  readonly why: string
}

export interface LogLine {
  readonly atMs: number
  /** The line's author, such as `mon.a`. */
  readonly who: string
  /** The level as in the log, such as `[WRN]`. */
  readonly level: string
  readonly text: string
}

export interface ClusterView {
  readonly daemons: readonly { readonly name: string; readonly state: string; readonly address: string }[]
  readonly hasMoreDaemons: boolean
  readonly poolCount: number
  readonly pools: readonly {
    readonly name: string
    readonly type: string
    readonly size: number
    readonly pgs: number
    readonly applications: readonly string[]
  }[]
}

export interface Counts {
  readonly osds: number
  readonly up: number
  readonly in: number
}

interface TreeRow {
  /** 0 for a root, and for an OSD that is in no bucket. */
  readonly depth: number
  readonly name: string
  /** The CRUSH weight: 1.0 is usually 1 TiB. */
  readonly weight: number
}

export interface BucketRow extends TreeRow {
  /** The bucket type, such as `host` or `rack`. */
  readonly type: string
  /** Counts of all OSDs below the bucket. */
  readonly counts: Counts
}

export interface OsdRow extends TreeRow {
  readonly deviceClass: string
  readonly state: 'up' | 'down' | 'destroyed' | 'missing'
  readonly isIn: boolean
  /** The fraction of its weight that is used: `ceph osd reweight`. */
  readonly reweight: number
}

export interface OsdTree {
  readonly counts: Counts
  /** Depth first: the contents of a bucket follow it. */
  readonly rows: readonly (BucketRow | OsdRow)[]
  readonly hiddenCount: number
}

export type LinkState = 'up' | 'down' | 'unknown'

export interface MonitorView {
  readonly name: string
  readonly address: string
  /** The address of a peer's status page, with a pass for its process; null if none is known that the reader can reach. */
  readonly pageUrl: string | null
  readonly host: string
  /** The version of Ceph that it acts as. */
  readonly version: string
  /** The program that it ran when it last voted, such as `Monclave 0.9.0`; empty if it has never voted. */
  readonly program: string
  readonly role: 'leader' | 'peon' | 'outside'
  /** The phase that the monitor reports; empty when it has reported none. */
  readonly phase: string
  /** Whether the monitor refuses our connections, or does not reply. */
  readonly isAway: boolean
  /** How much longer the monitor may serve reads under its lease, at most. */
  readonly leaseMs: number
  /** The skew of its clock, as the leader last measured it; null if it has not been measured. */
  readonly skewMs: number | null
  /** The median commit latency, from BEGIN, of the monitor's recent proposals; null when it reports none. */
  readonly commitMs: number | null
}

export interface View {
  readonly self: {
    readonly name: string
    readonly phase: string
    readonly startedMs: number
    readonly version: string
  }
  readonly nowMs: number
  readonly fsid: string
  readonly cluster: ClusterView
  readonly quorum: { readonly leader: string | null }
  readonly monitors: readonly MonitorView[]
  readonly links: readonly { readonly between: readonly [string, string]; readonly reach: LinkState }[]
  /** Why the pre-vote is off; null while it is on. */
  readonly preVoteOff: string | null
  readonly lastCommitted: number
  /** Null while this monitor is in a quorum. */
  readonly outage: Outage | null
  /** Null while the health cannot be read, during an outage, and until the monitor has caught up with its quorum. */
  readonly health: {
    readonly status: string
    /** `untilMs` is null for a mute that does not expire. */
    readonly muted: readonly {
      readonly code: string
      readonly text: string
      readonly untilMs: number | null
    }[]
    readonly checks: readonly { readonly code: string; readonly severity: string; readonly text: string }[]
  } | null
  readonly gaps: readonly QuorumGap[]
  readonly proposals: readonly Proposal[]
  readonly lines: readonly LogLine[]
  readonly sessions: {
    readonly count: number
    readonly byType: Readonly<Record<string, number>>
    readonly shown: readonly { readonly name: string; readonly address: string; readonly sinceMs: number }[]
  }
}
