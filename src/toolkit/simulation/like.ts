/** The layout of a simulation modelled on a real cluster. It contains no address, uuid or key of that cluster. */
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { crushTree } from '#ceph/map/crush/tree.ts'
import { OSD_STATE, OSDMAP_FLAG, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { emptyOsdMap, NO_OSD, osdIds, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { NO_PG_MERGE } from '#ceph/map/osd-map/pg-merge-meta.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { Snapshot } from '../whatif/dumps.ts'
import { type Layout, OSD_BYTES, WEIGHT_PER_BYTE } from './layout.ts'
import { type PgSize, PgTable } from './pg-table.ts'
import { computeUsage } from './usage.ts'

const KEPT_STATE =
  OSD_STATE.EXISTS | OSD_STATE.DESTROYED | OSD_STATE.NOIN | OSD_STATE.NOOUT | OSD_STATE.NODOWN
/** The pool flags that are not copied, because the monitors derive them from the reports of the OSDs and the manager. */
const DERIVED_POOL_FLAGS =
  POOL_FLAG.CREATING | POOL_FLAG.FULL | POOL_FLAG.FULL_QUOTA | POOL_FLAG.NEARFULL | POOL_FLAG.BACKFILLFULL
/** The options that govern OSDs and pools. Other options are dropped, because they may describe the real cluster's machines. */
const KEPT_OPTIONS =
  /^(?:mon_osd_|osd_pool_|mon_(?:max|target)_pg|mon_max_pool_pg_num$|mon_allow_pool_|mon_warn_on_pool_)/

/**
 * Returns the pool as it appears in the simulation's initial osdmap: with its epoch fields reset, and without stretch mode, which needs the
 * real cluster's monitors.
 */
const initialPool = (pool: Pool): Pool => ({
  ...pool,
  flags: pool.flags & ~DERIVED_POOL_FLAGS,
  pgNumPending: pool.pgNum,
  lastPgMergeMeta: NO_PG_MERGE,
  lastChange: 1,
  lastForceOpResend: 0,
  lastForceOpResendPrenautilus: 0,
  lastForceOpResendPreluminous: 0,
  snapEpoch: 0,
  createTime: UTIME_ZERO,
  peeringCrushBucketCount: 0,
  peeringCrushBucketTarget: 0,
  peeringCrushBucketBarrier: 0,
  peeringCrushMandatoryMember: CRUSH_ITEM_NONE,
})

/** Clears `noup`, with which no simulated OSD would ever boot. */
const withoutNoUp = (flags: ReadonlyMap<number, number>): ReadonlyMap<number, number> =>
  new Map(
    [...flags].map(([id, bits]) => [id, bits & ~OSD_STATE.NOUP] as const).filter(([, bits]) => bits !== 0),
  )

/**
 * Builds the simulation's initial osdmap. The fields to copy are listed explicitly, so that a future field with addresses is not copied by
 * accident.
 */
const initialMap = (map: OsdMap, release: number): OsdMap => ({
  ...emptyOsdMap(map.crush),
  pools: new Map([...map.pools].map(([id, pool]) => [id, initialPool(pool)])),
  poolNames: map.poolNames,
  poolMax: map.poolMax,
  flags: map.flags & ~OSDMAP_FLAG.NOUP,
  osds: map.osds.map(({ state, weight, primaryAffinity }) => ({
    ...NO_OSD,
    state: state & KEPT_STATE,
    weight,
    primaryAffinity,
  })),
  hasPrimaryAffinity: map.hasPrimaryAffinity,
  pgTemp: map.pgTemp,
  erasureCodeProfiles: map.erasureCodeProfiles,
  pgUpmap: map.pgUpmap,
  pgUpmapItems: map.pgUpmapItems,
  pgUpmapPrimaries: map.pgUpmapPrimaries,
  crushNodeFlags: withoutNoUp(map.crushNodeFlags),
  deviceClassFlags: withoutNoUp(map.deviceClassFlags),
  requireOsdRelease: release,
})

/**
 * Builds a simulation's layout from a cluster's snapshot. If statistics are missing, an OSD's capacity is derived from its CRUSH weight,
 * and a PG is empty.
 */
export const layoutFromSnapshot = ({ map, statistics, settings = [] }: Snapshot, release: number): Layout => {
  const sizes = new Map(
    [...map.pools].map(([id, { pgNum }]) => {
      const pgSizeOf = (_: unknown, seed: number): PgSize => {
        const size = statistics?.pgs.get(id)?.get(seed)
        return [Math.round(size?.bytes ?? 0), Math.ceil(size?.objects ?? 0)]
      }
      return [id, Array.from({ length: pgNum }, pgSizeOf)]
    }),
  )
  const weights = new Map(crushTree(map.crush).map(({ id, weight }) => [id, weight]))
  const osdCapacityOf = (id: number): number => {
    const bytes =
      statistics?.osds.get(id)?.total ?? Math.round(((weights.get(id) ?? 0) * 0x10000) / WEIGHT_PER_BYTE)
    return bytes > 0 ? bytes : OSD_BYTES
  }
  const osds = osdIds(map).map((id) => ({
    id,
    bytes: osdCapacityOf(id),
    otherBytes: 0,
    isStopped: !osdIsUp(map, id),
  }))
  const pgUsage = computeUsage(osds, new PgTable(map, sizes))
  return {
    map: initialMap(map, release),
    osds: osds.map((osd) => {
      const used = statistics?.osds.get(osd.id)?.used
      return used === undefined ? osd : { ...osd, otherBytes: used - (pgUsage.get(osd.id)?.used ?? 0) }
    }),
    pools: Object.fromEntries([...sizes].map(([id, pgs]) => [String(id), pgs])),
    settings: [
      ...settings.filter(([name]) => KEPT_OPTIONS.test(name)),
      // The monitors set the initial osdmap's full ratios and min_compat_client from these options, not from the supplied map.
      ['mon_osd_full_ratio', map.fullRatio.toFixed(4)],
      ['mon_osd_backfillfull_ratio', map.backfillfullRatio.toFixed(4)],
      ['mon_osd_nearfull_ratio', map.nearfullRatio.toFixed(4)],
      [
        'mon_osd_initial_require_min_compat_client',
        releaseName(Math.max(map.requireMinCompatClient, RELEASE.jewel)),
      ],
    ],
  }
}
