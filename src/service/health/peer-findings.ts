/** What a monitor has found out about the other monitors, for the health checks. It is a part of the services' `Context`. */
import type { RefusedPeers } from './history.ts'
import type { IncompleteStore } from './incomplete-store.ts'
import type { LateMember } from './late-member.ts'
import type { LinkFault } from './link.ts'
import type { SlowDisks } from './slow-disk.ts'
import type { OtherQuorum } from './split.ts'

export interface PeerFindings {
  readonly otherQuorum: OtherQuorum
  readonly refusedPeers: RefusedPeers
  readonly slowDisks: SlowDisks
  /** The monitors without a complete store, and the members that delay commits; absent where services run without a monitor. */
  readonly incompleteStores?: () => readonly IncompleteStore[]
  readonly lateMembers?: () => readonly LateMember[]
  readonly linkFaults: () => readonly LinkFault[]
}
