/**
 * The incremental osdmap: an immutable record of the changes from one epoch to the next.
 * Source: ceph src/osd/OSDMap.h OSDMap::Incremental.
 */
import type { AddrKey } from '#ceph/codec/type/addr-key.ts'
import { OSDMAP_FEATURES } from '#ceph/codec/type/feature.ts'
import type { PackedAddrs } from '#ceph/codec/type/packed-addrs.ts'
import type { PgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { SnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { OsdXinfo } from './osd-info.ts'
import { NO_STRETCH_MODE, type StretchMode, type UpmapItems } from './osd-map.ts'
import type { Pool } from './pool.ts'

/** An incremental osdmap. Its Maps are keyed by OSD id, pool id or PG; the `old…` fields list what is removed. */
export interface Incremental {
  readonly fsid: string
  /** The epoch of the resulting map. */
  readonly epoch: number
  readonly modified: Utime
  /** In this and the next two fields, -1 means unchanged. */
  readonly newPoolMax: bigint
  readonly newFlags: number
  readonly newMaxOsd: number
  /** A full map that replaces everything; usually empty. */
  readonly fullmap: Buffer
  /** A new CRUSH map, encoded; usually empty. */
  readonly crush: Buffer
  readonly newPools: ReadonlyMap<bigint, Pool>
  readonly newPoolNames: ReadonlyMap<bigint, string>
  readonly oldPools: ReadonlySet<bigint>
  readonly newUpClient: ReadonlyMap<number, PackedAddrs>
  readonly newUpCluster: ReadonlyMap<number, PackedAddrs>
  readonly newHbBackUp: ReadonlyMap<number, PackedAddrs>
  readonly newHbFrontUp: ReadonlyMap<number, PackedAddrs>
  /** The OSD_STATE bits to toggle; 0 means UP. */
  readonly newState: ReadonlyMap<number, number>
  readonly newWeight: ReadonlyMap<number, number>
  /** An empty list removes the PG's pg_temp. */
  readonly newPgTemp: ReadonlyMap<PgKey, readonly number[]>
  /** -1 removes the PG's primary_temp. */
  readonly newPrimaryTemp: ReadonlyMap<PgKey, number>
  readonly newPrimaryAffinity: ReadonlyMap<number, number>
  readonly newErasureCodeProfiles: ReadonlyMap<string, StringMap>
  readonly oldErasureCodeProfiles: readonly string[]
  readonly newPgUpmap: ReadonlyMap<PgKey, readonly number[]>
  readonly oldPgUpmap: ReadonlySet<PgKey>
  readonly newPgUpmapItems: ReadonlyMap<PgKey, UpmapItems>
  readonly oldPgUpmapItems: ReadonlySet<PgKey>
  readonly newPgUpmapPrimaries: ReadonlyMap<PgKey, number>
  readonly oldPgUpmapPrimaries: ReadonlySet<PgKey>
  readonly newRemovedSnaps: ReadonlyMap<bigint, SnapIntervals>
  readonly newPurgedSnaps: ReadonlyMap<bigint, SnapIntervals>
  /** In this and the next field, zero means unchanged. */
  readonly newLastUpChange: Utime
  readonly newLastInChange: Utime
  readonly newUpThru: ReadonlyMap<number, number>
  readonly newLastCleanInterval: ReadonlyMap<number, readonly [begin: number, end: number]>
  readonly newLost: ReadonlyMap<number, number>
  readonly newBlocklist: ReadonlyMap<AddrKey, Utime>
  readonly oldBlocklist: readonly AddrKey[]
  readonly newRangeBlocklist: ReadonlyMap<AddrKey, Utime>
  readonly oldRangeBlocklist: readonly AddrKey[]
  readonly newAllowCrimson?: boolean | undefined
  readonly clusterSnapshot: string
  readonly newUuid: ReadonlyMap<number, string>
  readonly newXinfo: ReadonlyMap<number, OsdXinfo>
  /** The features with which the incremental is encoded. */
  readonly encodeFeatures: bigint
  /** A negative ratio means unchanged. */
  readonly newNearfullRatio: number
  readonly newFullRatio: number
  readonly newBackfillfullRatio: number
  /** In this and the next field, RELEASE.unchanged keeps the map's value. */
  readonly newRequireMinCompatClient: number
  readonly newRequireOsdRelease: number
  /** In this and the next field, 0 removes the entry. */
  readonly newCrushNodeFlags: ReadonlyMap<number, number>
  readonly newDeviceClassFlags: ReadonlyMap<number, number>
  readonly changeStretchMode: boolean
  readonly newStretchMode: StretchMode
}

const NO_BYTES = Buffer.alloc(0)

/** An incremental that changes nothing but the epoch. */
export const emptyIncremental = (fsid: string, epoch: number, modified: Utime): Incremental => ({
  fsid,
  epoch,
  modified,
  newPoolMax: -1n,
  newFlags: -1,
  newMaxOsd: -1,
  fullmap: NO_BYTES,
  crush: NO_BYTES,
  newPools: new Map(),
  newPoolNames: new Map(),
  oldPools: new Set(),
  newUpClient: new Map(),
  newUpCluster: new Map(),
  newHbBackUp: new Map(),
  newHbFrontUp: new Map(),
  newState: new Map(),
  newWeight: new Map(),
  newPgTemp: new Map(),
  newPrimaryTemp: new Map(),
  newPrimaryAffinity: new Map(),
  newErasureCodeProfiles: new Map(),
  oldErasureCodeProfiles: [],
  newPgUpmap: new Map(),
  oldPgUpmap: new Set(),
  newPgUpmapItems: new Map(),
  oldPgUpmapItems: new Set(),
  newPgUpmapPrimaries: new Map(),
  oldPgUpmapPrimaries: new Set(),
  newRemovedSnaps: new Map(),
  newPurgedSnaps: new Map(),
  newLastUpChange: UTIME_ZERO,
  newLastInChange: UTIME_ZERO,
  newUpThru: new Map(),
  newLastCleanInterval: new Map(),
  newLost: new Map(),
  newBlocklist: new Map(),
  oldBlocklist: [],
  newRangeBlocklist: new Map(),
  oldRangeBlocklist: [],
  clusterSnapshot: '',
  newUuid: new Map(),
  newXinfo: new Map(),
  encodeFeatures: OSDMAP_FEATURES,
  newNearfullRatio: -1,
  newFullRatio: -1,
  newBackfillfullRatio: -1,
  newRequireMinCompatClient: RELEASE.unchanged,
  newRequireOsdRelease: RELEASE.unchanged,
  newCrushNodeFlags: new Map(),
  newDeviceClassFlags: new Map(),
  changeStretchMode: false,
  newStretchMode: NO_STRETCH_MODE,
})
