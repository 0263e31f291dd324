/**
 * The OSDMap as a value: the OSDs and their states, the pools, the upmaps and the temporary mappings. One record per OSD
 * replaces the dozen vectors of the wire format, so a change to one OSD copies one record.
 * Source: ceph src/osd/OSDMap.h.
 */
import { expectDefined } from '#base/assert.ts'
import { Summaries, summariesOfMaps } from '#base/summary.ts'
import type { AddrKey } from '#ceph/codec/type/addr-key.ts'
import { NO_ADDRS, type PackedAddrs } from '#ceph/codec/type/packed-addrs.ts'
import type { PgKey } from '#ceph/codec/type/pg-key.ts'
import type { SnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import type { CrushMap } from '../crush/crush-map.ts'
import { OSD_STATE, OSD_WEIGHT_OUT, PRIMARY_AFFINITY_DEFAULT } from './constant.ts'
import { NO_OSD_INFO, NO_OSD_XINFO, type OsdInfo, type OsdXinfo } from './osd-info.ts'
import type { Pool } from './pool.ts'

export interface Osd {
  /** Bits of OSD_STATE. */
  readonly state: number
  /** The in/out weight in 16.16 fixed point; 0 means out. */
  readonly weight: number
  readonly primaryAffinity: number
  readonly uuid: string
  readonly info: OsdInfo
  readonly xinfo: OsdXinfo
  readonly clientAddrs: PackedAddrs
  readonly clusterAddrs: PackedAddrs
  readonly hbBackAddrs: PackedAddrs
  readonly hbFrontAddrs: PackedAddrs
}

/** An unused slot below max_osd. */
export const NO_OSD: Osd = {
  state: 0,
  weight: OSD_WEIGHT_OUT,
  primaryAffinity: PRIMARY_AFFINITY_DEFAULT,
  uuid: UUID_ZERO,
  info: NO_OSD_INFO,
  xinfo: NO_OSD_XINFO,
  clientAddrs: NO_ADDRS,
  clusterAddrs: NO_ADDRS,
  hbBackAddrs: NO_ADDRS,
  hbFrontAddrs: NO_ADDRS,
}

/** The state of stretch mode, in which a cluster spans two sites and has a tiebreaker monitor. */
export interface StretchMode {
  readonly enabled: boolean
  readonly bucketCount: number
  readonly degraded: number
  readonly recovering: number
  /** stretch_mode_bucket: the CRUSH type id of the buckets that represent the sites. */
  readonly bucket: number
}

export const NO_STRETCH_MODE: StretchMode = {
  enabled: false,
  bucketCount: 0,
  degraded: 0,
  recovering: 0,
  bucket: 0,
}

/** The pg_upmap_items of one PG: pairs of an OSD and its replacement. */
export type UpmapItems = readonly (readonly [from: number, to: number])[]

export interface OsdMap {
  readonly fsid: string
  readonly epoch: number
  readonly created: Utime
  readonly modified: Utime
  readonly pools: ReadonlyMap<bigint, Pool>
  readonly poolNames: ReadonlyMap<bigint, string>
  /** The highest pool id that has been allocated. */
  readonly poolMax: number
  /** Bits of OSDMAP_FLAG. */
  readonly flags: number
  /** By OSD id; the length is max_osd. */
  readonly osds: readonly Osd[]
  /** Whether a primary affinity was ever set. Until then, the vector osd_primary_affinity is encoded as empty. */
  readonly hasPrimaryAffinity: boolean
  readonly pgTemp: ReadonlyMap<PgKey, readonly number[]>
  readonly primaryTemp: ReadonlyMap<PgKey, number>
  readonly crush: CrushMap
  readonly erasureCodeProfiles: ReadonlyMap<string, StringMap>
  readonly pgUpmap: ReadonlyMap<PgKey, readonly number[]>
  readonly pgUpmapItems: ReadonlyMap<PgKey, UpmapItems>
  /** PG → the OSD that overrides its primary; since release 18. */
  readonly pgUpmapPrimaries: ReadonlyMap<PgKey, number>
  readonly crushVersion: number
  /** The snapshots that the last incremental removed and purged, by pool. */
  readonly newRemovedSnaps: ReadonlyMap<bigint, SnapIntervals>
  readonly newPurgedSnaps: ReadonlyMap<bigint, SnapIntervals>
  readonly lastUpChange: Utime
  readonly lastInChange: Utime
  /** Address → when the entry expires. */
  readonly blocklist: ReadonlyMap<AddrKey, Utime>
  readonly rangeBlocklist: ReadonlyMap<AddrKey, Utime>
  /** Whether crimson OSDs may boot. */
  readonly allowCrimson?: boolean
  readonly clusterSnapshotEpoch: number
  readonly clusterSnapshot: string
  readonly nearfullRatio: number
  readonly fullRatio: number
  readonly backfillfullRatio: number
  /** This and the next field are release numbers; see RELEASE. */
  readonly requireMinCompatClient: number
  readonly requireOsdRelease: number
  readonly removedSnapsQueue: ReadonlyMap<bigint, SnapIntervals>
  /** The OSD_STATE flags that apply to all OSDs below a CRUSH item, or of a device class, by the id of the item or class. */
  readonly crushNodeFlags: ReadonlyMap<number, number>
  readonly deviceClassFlags: ReadonlyMap<number, number>
  readonly stretchMode: StretchMode
}

/** Creates an empty map of epoch 0. Its full ratios are 0. */
export const emptyOsdMap = (crush: CrushMap): OsdMap => ({
  fsid: UUID_ZERO,
  epoch: 0,
  created: UTIME_ZERO,
  modified: UTIME_ZERO,
  pools: new Map(),
  poolNames: new Map(),
  poolMax: 0,
  flags: 0,
  osds: [],
  hasPrimaryAffinity: false,
  pgTemp: new Map(),
  primaryTemp: new Map(),
  crush,
  erasureCodeProfiles: new Map(),
  pgUpmap: new Map(),
  pgUpmapItems: new Map(),
  pgUpmapPrimaries: new Map(),
  crushVersion: 1,
  newRemovedSnaps: new Map(),
  newPurgedSnaps: new Map(),
  lastUpChange: UTIME_ZERO,
  lastInChange: UTIME_ZERO,
  blocklist: new Map(),
  rangeBlocklist: new Map(),
  allowCrimson: false,
  clusterSnapshotEpoch: 0,
  clusterSnapshot: '',
  nearfullRatio: 0,
  fullRatio: 0,
  backfillfullRatio: 0,
  requireMinCompatClient: 0,
  requireOsdRelease: 0,
  removedSnapsQueue: new Map(),
  crushNodeFlags: new Map(),
  deviceClassFlags: new Map(),
  stretchMode: NO_STRETCH_MODE,
})

/** The record of an OSD; throws unless the id is below max_osd. */
export const osdOf = (map: OsdMap, osd: number): Osd =>
  map.osds[osd] ?? expectDefined<Osd>(undefined, `osd.${osd} below max_osd ${map.osds.length}`)

const stateOf = (map: OsdMap, osd: number): number => map.osds[osd]?.state ?? 0

export const osdExists = (map: OsdMap, osd: number): boolean => (stateOf(map, osd) & OSD_STATE.EXISTS) !== 0
export const osdIsUp = (map: OsdMap, osd: number): boolean =>
  osdExists(map, osd) && (stateOf(map, osd) & OSD_STATE.UP) !== 0
export const osdIsDown = (map: OsdMap, osd: number): boolean => !osdIsUp(map, osd)
export const osdIsIn = (map: OsdMap, osd: number): boolean =>
  osdExists(map, osd) && (map.osds[osd]?.weight ?? 0) !== OSD_WEIGHT_OUT
export const osdIsOut = (map: OsdMap, osd: number): boolean => !osdIsIn(map, osd)
export const osdIsDestroyed = (map: OsdMap, osd: number): boolean =>
  osdExists(map, osd) && (stateOf(map, osd) & OSD_STATE.DESTROYED) !== 0

/** The status of an OSD, as `ceph osd tree` prints it. */
export const osdStatus = (map: OsdMap, osd: number): 'up' | 'down' | 'destroyed' =>
  osdIsUp(map, osd) ? 'up' : osdIsDestroyed(map, osd) ? 'destroyed' : 'down'

/** Ids of the OSDs that exist, lowest first. */
export const osdIds = (map: OsdMap): readonly number[] => {
  const ids: number[] = []
  map.osds.forEach(({ state }, osd) => {
    if ((state & OSD_STATE.EXISTS) !== 0) ids.push(osd)
  })
  return ids
}

export const OSD_SUMMARIES = new Summaries<OsdMap['osds'], number, Osd>((osds, id) => osds[id])
export const POOL_SUMMARIES = summariesOfMaps<bigint, Pool>()
export const POOL_NAME_SUMMARIES = summariesOfMaps<bigint, string>()

const osdCounts = OSD_SUMMARIES.define({ all: 0, up: 0, in: 0 }, (counts, { state, weight }, _id, sign) =>
  (state & OSD_STATE.EXISTS) === 0
    ? counts
    : {
        all: counts.all + sign,
        up: counts.up + ((state & OSD_STATE.UP) === 0 ? 0 : sign),
        in: counts.in + (weight === OSD_WEIGHT_OUT ? 0 : sign),
      },
)

export const countOsds = (map: OsdMap): number => osdCounts(map.osds).all
export const countUpOsds = (map: OsdMap): number => osdCounts(map.osds).up
export const countInOsds = (map: OsdMap): number => osdCounts(map.osds).in

const poolIds = POOL_NAME_SUMMARIES.index((name) => name)

/** Id of the pool called `name`. */
export const poolIdOfName = (map: OsdMap, name: string): bigint | undefined =>
  poolIds(map.poolNames).get(name)
