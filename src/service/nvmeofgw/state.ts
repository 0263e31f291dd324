/** Committed state and pending change of the nvmeofgw service. */
import { EMPTY_NVMEOF_GW_MAP, type NvmeofGwMap } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { Watch } from '../message/beacon-timeout.ts'
import type { Committed } from '../proposal/committed.ts'

export interface NvmeofgwState extends Committed {
  readonly map: NvmeofGwMap
  /** A newer monitor has written a map that this one cannot decode. `map` is then empty, and must not be stored. */
  readonly isUnreadable?: true
}

export const BEACON_COUNT_MASK = 0xffff

/** What the leader knows about a gateway besides the map. Times are on the `steadyMs` clock. */
export interface Contact {
  readonly watch: Watch
  /** Whether the gateway has started or become available, and has not failed or withdrawn since. */
  readonly isWatched: boolean
  /** Whether its last beacon had the epoch that was then the newest. */
  readonly isMapCurrent: boolean
  /** Modulo 2¹⁶; every mon_nvmeofgw_beacons_till_ack-th beacon gets a reply. */
  readonly beaconCount: number
  /** The number of the last beacon that was in order, and whether the next one must list all subsystems. */
  readonly sequence: bigint
  readonly isOutOfOrder: boolean
  /** The ANA groups that it has lost and may still write to, until a beacon shows `releaseEpoch`; see fence.ts. */
  readonly unreleased: readonly number[]
  readonly releaseEpoch: number
  /** The earliest times at which its ANA groups may be taken over, and at which it may get its own back. */
  readonly failoverMs: number
  readonly failbackMs: number
  readonly failedMs: number | undefined
  /** While it is `deleting`: since when. */
  readonly deletedMs: number
}

interface GroupContacts {
  /** When the timeouts were last checked. */
  readonly checkedMs: number
  readonly contacts: ReadonlyMap<string, Contact>
}

export interface NvmeofgwPending {
  readonly map: NvmeofGwMap
  /** By `groupKey`. It is kept across commits, and lost in an election. */
  readonly leaderState?: ReadonlyMap<string, GroupContacts> | undefined
}

export const INITIAL_NVMEOFGW_STATE: NvmeofgwState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  map: EMPTY_NVMEOF_GW_MAP,
}
