/** What a monitor has found out about the other monitors, for the health checks. It is a part of the services' `Context`. */
import type { RefusedPeers } from './history.ts'
import type { IncompleteStore } from './incomplete-store.ts'
import type { LateMember } from './late-member.ts'
import type { LinkStatus } from './link.ts'
import type { OtherQuorum } from './split.ts'
import type { Stall } from './stall.ts'

/** What the failure detector has found. */
export interface PeerFaults {
  readonly downLinks: readonly LinkStatus[]
  /** The names of the monitors whose disks hang now. */
  readonly hungDisks: readonly string[]
  readonly stalls: readonly Stall[]
  readonly late: readonly LateMember[]
}

export interface PeerFindings {
  readonly otherQuorum: OtherQuorum
  readonly refusedPeers: RefusedPeers
  /** The monitors without a complete store; absent where services run without a monitor. */
  readonly incompleteStores?: () => readonly IncompleteStore[]
  readonly peerFaults: () => PeerFaults
}
