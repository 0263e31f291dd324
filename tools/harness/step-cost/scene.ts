/** A cluster in which every table of the osdmap has `scale` times as many entries as in the smallest one. */
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { OSD_STATE, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { testOptions } from '../service/context.ts'
import { AllServices } from '../service/random/all-services.ts'
import { largeMap, withSmallPools } from '../simulated/large-cluster.ts'

/** The length of a burst. Each kind of OSD, pool or PG that the requests need has this many members. */
export const STEPS = 8

/** The first id of each kind. */
export const OSDS = { up: 0, down: 100, flagged: 110, destroyed: 120, new: 130, out: 140 }
export const POOLS = {
  main: 1,
  removed: 2,
  named: 3,
  plain: 10,
  stretched: 20,
  base: 30,
  tier: 40,
  overlaid: 50,
  overlay: 60,
  merging: 70,
}
export const SEEDS = { free: 0, mapped: 100 }

const FLAGS = OSD_STATE.NOUP | OSD_STATE.NODOWN | OSD_STATE.NOIN | OSD_STATE.NOOUT
const FAR = { sec: 2 ** 31, nsec: 0 }

const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, i) => i)
const isOf = (first: number, id: number): boolean => id >= first && id < first + STEPS
export const blockedIp = (i: number): string => `192.0.${i >> 8}.${i & 255}`

const poolAt = (id: number, pool: Pool, scale: number): Partial<Pool> => {
  const tierOf = (offset: number) => ({ tierOf: BigInt(id + offset) })
  const tiers = (offset: number) => ({ tiers: new Set([BigInt(id + offset)]) })
  if (id === POOLS.removed)
    return { flags: pool.flags | POOL_FLAG.SELFMANAGED_SNAPS, snapSeq: BigInt(1000 * scale) }
  if (id === POOLS.named) {
    const snaps = upTo(100 * scale).map(
      (i) => [BigInt(i + 1), { snapId: BigInt(i + 1), stamp: UTIME_ZERO, name: `s${i}` }] as const,
    )
    return { flags: pool.flags | POOL_FLAG.POOL_SNAPS, snapSeq: BigInt(snaps.length), snaps: new Map(snaps) }
  }
  if (isOf(POOLS.plain, id)) return { applicationMetadata: new Map([['rbd', new Map([['k', 'v']])]]) }
  if (isOf(POOLS.stretched, id))
    return { peeringCrushBucketCount: 1, peeringCrushBucketTarget: 1, peeringCrushBucketBarrier: 1 }
  if (isOf(POOLS.base, id)) return tiers(10)
  if (isOf(POOLS.overlaid, id)) return { ...tiers(10), readTier: BigInt(id + 10), writeTier: BigInt(id + 10) }
  if (isOf(POOLS.tier, id) || isOf(POOLS.overlay, id)) return tierOf(-10)
  return isOf(POOLS.merging, id) ? { pgpNum: 7, pgNumPending: 7 } : {}
}

const mapOf = (scale: number): OsdMap => {
  const map = withSmallPools(largeMap(200 * scale, 1024 * scale), 100 * scale)
  const mapped = upTo(100 * scale).map((i) => pgKey({ pool: 1n, seed: SEEDS.mapped + i }))
  const stateOf = (id: number, state: number): number => {
    if (isOf(OSDS.flagged, id)) return state | FLAGS
    if (isOf(OSDS.destroyed, id)) return OSD_STATE.EXISTS | OSD_STATE.DESTROYED
    if (isOf(OSDS.new, id)) return OSD_STATE.EXISTS | OSD_STATE.NEW
    return isOf(OSDS.down, id) ? OSD_STATE.EXISTS : state
  }
  const hosts = (i: number): readonly [number, number, number] => [
    8 * (i % 8),
    8 * (i % 8) + 8,
    8 * (i % 8) + 16,
  ]
  return {
    ...map,
    // Most OSDs are not in the CRUSH map, whose commands would take long. With fewer, a copy of their array would go unnoticed.
    osds: largeMap(3000 * scale, 0).osds.map((osd, id) => ({
      ...osd,
      state: stateOf(id, osd.state),
      weight: isOf(OSDS.out, id) ? 0 : osd.weight,
      xinfo: { ...osd.xinfo, features: FEATURES_20 },
    })),
    pools: new Map([...map.pools].map(([id, pool]) => [id, { ...pool, ...poolAt(Number(id), pool, scale) }])),
    pgTemp: new Map(mapped.map((pg, i) => [pg, hosts(i).toReversed()])),
    primaryTemp: new Map(mapped.map((pg, i) => [pg, hosts(i)[1]])),
    pgUpmap: new Map(mapped.map((pg, i) => [pg, hosts(i)])),
    pgUpmapItems: new Map(mapped.map((pg, i) => [pg, [[hosts(i)[2], hosts(i)[2] + 1] as const]])),
    pgUpmapPrimaries: new Map(mapped.map((pg, i) => [pg, hosts(i)[1]])),
    blocklist: new Map(upTo(200 * scale).map((i) => [addrKey(entityAddr('any', blockedIp(i), 0, 1)), FAR])),
    removedSnapsQueue: new Map([
      [BigInt(POOLS.removed), upTo(200 * scale).map((i) => [BigInt(2 * i + 1), 1n] as const)],
    ]),
    erasureCodeProfiles: new Map(
      ['default', ...upTo(10 * scale).map((i) => `e${i}`)].map((name) => [
        name,
        new Map([
          ['k', '2'],
          ['m', '1'],
          ['plugin', 'jerasure'],
          ['technique', 'reed_sol_van'],
        ]),
      ]),
    ),
    requireMinCompatClient: RELEASE.reef,
  }
}

export const sceneOf = (scale: number): AllServices => {
  const cluster = new AllServices()
  const { fsid, flags, fullRatio, backfillfullRatio, nearfullRatio, requireOsdRelease, epoch } =
    cluster.state.map
  const map = {
    ...mapOf(scale),
    fsid,
    flags,
    fullRatio,
    backfillfullRatio,
    nearfullRatio,
    requireOsdRelease,
    epoch: epoch + 1,
  }
  const options = testOptions({
    ...{
      mon_allow_pool_delete: 'true',
      mon_max_pg_per_osd: '100000',
      mon_osd_min_up_ratio: '0',
      mon_osd_max_creating_pgs: '1',
    },
    ...{ enable_experimental_unrecoverable_data_corrupting_features: 'crimson', mon_max_osd: '100000' },
  })
  cluster.context = { ...cluster.context, options }
  cluster.propose(withInc(cluster.pending, { fullmap: osdMapBytes(map) }))
  return cluster
}
