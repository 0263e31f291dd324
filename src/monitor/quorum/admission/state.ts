/** What this monitor knows about the stores of its peers, which decides whom it admits to a quorum. */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { StoreInfo } from '#ceph/codec/type/store-info.ts'
import type { RefusedPeers } from '#service/health/history.ts'

interface PeerStore {
  /** Undefined for a peer that reports nothing. Its store is presumed to be intact. */
  readonly info: StoreInfo | undefined
  /** The `steadyMs` of its last probe, probe reply or election message. */
  readonly heardMs: number
}

export interface RefusalByPeer {
  readonly addrs: EntityAddrvec
  readonly why: string
  readonly heardMs: number
}

/** Why this monitor finds no quorum although its peers reply; see blocked.ts. */
export interface Blocked {
  readonly awaited: readonly string[]
  readonly abstaining: readonly string[]
  readonly refused: readonly string[]
  readonly message: string
}

export interface AdmissionState {
  /** The monitors of the monmap, by name. */
  readonly peers: ReadonlyMap<string, PeerStore>
  /** The monitors that have replied to a probe since the last bootstrap. */
  readonly replied: ReadonlySet<string>
  readonly refused: RefusedPeers
  /** The peers that refuse this monitor, by their addresses. */
  readonly refusedBy: ReadonlyMap<string, RefusalByPeer>
  /** The `steadyMs` at which a refused peer last reported a quorum that is a majority of this monitor's monmap. */
  readonly outvotedMs: number | undefined
  /** Whether this monitor abstained when its last quorum formed, and still does. It saves each step a read of the store. */
  readonly isAbstainingMember: boolean
  readonly blocked: Blocked | undefined
}

export const INITIAL_ADMISSION: AdmissionState = {
  peers: new Map(),
  replied: new Set(),
  refused: new Map(),
  refusedBy: new Map(),
  outvotedMs: undefined,
  isAbstainingMember: false,
  blocked: undefined,
}
