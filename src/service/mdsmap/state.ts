/** Committed state and pending change of the mdsmap service. */
import type { MdsHealth } from '#ceph/codec/type/mds-health.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { INITIAL_FS_MAP, type FsMap } from '#ceph/map/fs-map/fs-map.ts'
import type { BeaconState } from '../message/beacon-timeout.ts'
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

export interface MdsmapPending extends MdsReports {
  readonly map: FsMap
  /** The leader's in-memory state; not proposed. */
  readonly leaderState: BeaconState
}

export const NO_REPORTS: MdsReports = { health: new Map(), metadata: new Map() }

export const EMPTY_MDS_LEADER_STATE: BeaconState = { beacons: new Map(), tickMs: 0 }

export const INITIAL_MDSMAP_STATE: MdsmapState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  map: { ...INITIAL_FS_MAP, epoch: 0 },
  ...NO_REPORTS,
}
