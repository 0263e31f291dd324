/** What this monitor knows about the stores of its peers, which decides whom it admits to a quorum. */
import type { StoreInfo } from '../../../codec/type/store-info.ts'
import type { RefusedPeers } from '../../../service/health/history.ts'

interface PeerStore {
  /** Undefined for a peer that reports nothing. Its store is presumed to be intact. */
  readonly info: StoreInfo | undefined
  /** The `steadyMs` of its last probe, probe reply or election message. */
  readonly heardMs: number
}

/** Why this monitor finds no quorum although its peers reply; see blocked.ts. */
export interface Blocked {
  readonly awaited: readonly string[]
  readonly abstaining: readonly string[]
  readonly refused: readonly string[]
  readonly message: string
}

/** Committed values that all members of this monitor's last quorum lack; see handover.ts. */
interface Handover {
  /** The last of their versions. */
  readonly version: number
  readonly members: readonly string[]
  /** Whether the monitors that only a peer hears count too. */
  readonly isIndirect: boolean
  /** The last version that a member has, and the `awakeMs` at which that last rose. */
  readonly heldVersion: number
  readonly progressMs: number
  /** Whether the values count as lost. No later quorum waits for them. */
  readonly isAbandoned: boolean
}

export interface AdmissionState {
  /** The monitors of the monmap, by name. */
  readonly peers: ReadonlyMap<string, PeerStore>
  /** The monitors that have replied to a probe since the last bootstrap. */
  readonly replied: ReadonlySet<string>
  readonly refused: RefusedPeers
  /** The `steadyMs` at which a refused peer last reported a quorum that is a majority of this monitor's monmap. */
  readonly outvotedMs: number | undefined
  /** Whether this monitor abstained when its last quorum formed, and still does. It saves each step a read of the store. */
  readonly isAbstainingMember: boolean
  readonly blocked: Blocked | undefined
  readonly handover?: Handover | undefined
}

export const INITIAL_ADMISSION: AdmissionState = {
  peers: new Map(),
  replied: new Set(),
  refused: new Map(),
  outvotedMs: undefined,
  isAbstainingMember: false,
  blocked: undefined,
}
