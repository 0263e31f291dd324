/** Committed state and pending change of the mdsmap service. */
import type { MdsHealth } from '#ceph/codec/type/mds-health.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { INITIAL_FS_MAP, type FsMap } from '#ceph/map/fs-map/fs-map.ts'
import type { BeaconTable } from '../message/beacon-table.ts'
import type { Committed } from '../proposal/committed.ts'

/** The daemons' reports about themselves, by global id. */
export interface MdsReports {
  readonly health: ReadonlyMap<bigint, MdsHealth>
  /** Each daemon's metadata (version, host and so on), from its first beacon. */
  readonly metadata: ReadonlyMap<bigint, StringMap>
}

export interface MdsmapState extends Committed, MdsReports {
  readonly map: FsMap
}

/** When this leader has heard any daemon; see timeout.ts. Times are on the `steadyMs` clock. */
interface Hearing {
  readonly hasBeacon: boolean
  /** When the last beacon arrived, or else when the term began. */
  readonly lastMs: number
  /** The length of the outages before that, and when the last of them ended. */
  readonly deafMs: number
  readonly sinceMs: number
}

export interface MdsLeaderState extends BeaconTable {
  readonly hearing: Hearing
  /** For each daemon, the active daemons of the last map that it has acknowledged to this leader; see acknowledged.ts. */
  readonly knownActive?: ReadonlyMap<bigint, readonly bigint[]>
}

export const newHearing = (steadyMs: number): Hearing => ({
  hasBeacon: false,
  lastMs: steadyMs,
  deafMs: 0,
  sinceMs: steadyMs,
})

export interface MdsmapPending extends MdsReports {
  readonly map: FsMap
  /** The leader's in-memory state; not proposed. */
  readonly leaderState: MdsLeaderState
}

export const NO_REPORTS: MdsReports = { health: new Map(), metadata: new Map() }

export const EMPTY_MDS_LEADER_STATE: MdsLeaderState = {
  watches: new Map(),
  tickMs: 0,
  hearing: newHearing(0),
}

export const INITIAL_MDSMAP_STATE: MdsmapState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  map: { ...INITIAL_FS_MAP, epoch: 0 },
  ...NO_REPORTS,
}
