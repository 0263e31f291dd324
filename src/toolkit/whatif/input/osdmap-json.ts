/** Builds an osdmap from the JSON of `ceph osd dump` of release 13 or later. Timestamps and the history of snapshots are left out. */
import * as t from 'io-ts'
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import { ADDR_TYPE, type EntityAddrvec, parseAddr } from '#ceph/codec/type/entity-addr.ts'
import { packAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { type Utime, UTIME_ZERO, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { CRUSH_ITEM_NONE, type CrushMap, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { AUTOSCALE_MODES, CACHE_MODES, OSD_STATE, OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { emptyOsdMap, NO_OSD, type Osd, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { withPackedOverrides } from '#ceph/map/osd-map/pg-overrides.ts'
import { EMPTY_POOL, type Pool } from '#ceph/map/osd-map/pool.ts'
import { POOL_OPTIONS, type PoolOptionValue } from '#ceph/map/osd-map/pool-option.ts'
import { checked, I32, integer, list, OsdId, PgId, pgOfText, record, U32, U64, U8, Uuid } from './shape.ts'

/** 64 times the default of mon_max_pool_pg_num. */
const PgCount = integer(1, 2 ** 22)
const Fraction = checked((value): value is number => typeof value === 'number' && value >= 0 && value <= 1)
const Tables = t.record(t.string, t.record(t.string, t.string))
const Flags = t.record(t.string, list(t.string))
const Blocklist = t.record(t.string, t.string)
const PgOsds = list(t.type({ pgid: PgId, osds: list(I32) }))
export const Addrs = t.type({ addrvec: list(t.type({ type: t.string, addr: t.string, nonce: U32 })) })

const PoolDump = record(
  {
    pool: U32,
    pool_name: t.string,
    flags: U64,
    type: t.union([t.literal(1), t.literal(3)]),
    size: U8,
    min_size: U8,
    crush_rule: U8,
    object_hash: U8,
    pg_num: PgCount,
    pg_placement_num: PgCount,
    snap_seq: U64,
    pool_snaps: list(t.type({ snapid: U64, name: t.string })),
    quota_max_bytes: U64,
    quota_max_objects: U64,
    tiers: list(U32),
    tier_of: I32,
    read_tier: I32,
    write_tier: I32,
    cache_mode: t.string,
    target_max_bytes: U64,
    target_max_objects: U64,
    erasure_code_profile: t.string,
    stripe_width: U32,
    options: t.UnknownRecord,
    application_metadata: Tables,
    hit_set_params: record(
      { type: t.keyof({ none: 0, explicit_hash: 0, explicit_object: 0, bloom: 0 }) },
      { false_positive_probability: Fraction },
    ),
    hit_set_period: U32,
    hit_set_count: U32,
    cache_target_dirty_ratio_micro: U32,
    cache_target_dirty_high_ratio_micro: U32,
    cache_target_full_ratio_micro: U32,
    cache_min_flush_age: U32,
    cache_min_evict_age: U32,
    fast_read: t.boolean,
  },
  {
    pg_num_target: PgCount,
    pg_placement_num_target: PgCount,
    pg_num_pending: PgCount,
    pg_autoscale_mode: t.string,
    peering_crush_bucket_count: U32,
    peering_crush_bucket_target: U32,
    peering_crush_bucket_barrier: U32,
    peering_crush_bucket_mandatory_member: I32,
    nonprimary_shards: t.string,
    ec_data_shard_count: U32,
    ec_coding_shard_count: U32,
  },
)

export const OsdDump = record(
  {
    epoch: U32,
    fsid: Uuid,
    created: t.string,
    flags: t.string,
    crush_version: U32,
    full_ratio: Fraction,
    backfillfull_ratio: Fraction,
    nearfull_ratio: Fraction,
    pool_max: I32,
    max_osd: OsdId,
    require_min_compat_client: t.string,
    require_osd_release: t.string,
    pools: list(PoolDump),
    osds: list(
      record(
        {
          osd: OsdId,
          uuid: t.string,
          weight: Fraction,
          primary_affinity: Fraction,
          up_from: U32,
          up_thru: U32,
          down_at: U32,
          lost_at: U32,
          // An OSD without `exists` would be left out unnoticed.
          state: checked((words): words is string[] => list(t.string).is(words) && words.includes('exists')),
        },
        { up: U8, public_addr: t.string, cluster_addr: t.string, public_addrs: Addrs, cluster_addrs: Addrs },
      ),
    ),
    osd_xinfo: list(t.type({ osd: OsdId, old_weight: U32, features: integer(-(2 ** 63), 2 ** 64) })),
    pg_upmap: PgOsds,
    pg_upmap_items: list(t.type({ pgid: PgId, mappings: list(t.type({ from: I32, to: I32 })) })),
    pg_temp: PgOsds,
    primary_temp: list(t.union([PgId, I32])),
    erasure_code_profiles: Tables,
  },
  {
    flags_num: U32,
    last_up_change: t.string,
    last_in_change: t.string,
    pg_upmap_primaries: list(t.type({ pgid: PgId, primary_osd: I32 })),
    blocklist: Blocklist,
    blacklist: Blocklist,
    crush_node_flags: Flags,
    device_class_flags: Flags,
    stretch_mode: t.type({
      stretch_mode_enabled: t.boolean,
      stretch_bucket_count: U32,
      degraded_stretch_mode: U32,
      recovering_stretch_mode: U32,
      stretch_mode_bucket: I32,
    }),
  },
)
export type OsdDump = t.TypeOf<typeof OsdDump>

/** Addresses that cannot be parsed, as in an anonymized report, are left out. */
export const addrsOfJson = (addrs: t.TypeOf<typeof Addrs> | undefined, legacy = ''): EntityAddrvec =>
  (addrs?.addrvec.map(({ type, addr, nonce }) => `${type}:${addr}/${nonce}`) ?? [legacy]).flatMap(
    (text) => parseAddr(text, 'legacy') ?? [],
  )

/** Zero for the times of releases before 15, which lack a time zone. */
export const utimeOfText = (text: string): Utime =>
  text.includes('T') && Date.parse(text) > 0 ? utimeOfMs(Date.parse(text)) : UTIME_ZERO

const tablesOf = (tables: t.TypeOf<typeof Tables>) =>
  new Map(Object.entries(tables).map(([name, table]) => [name, new Map(Object.entries(table))]))

const bitsOf = (bits: Readonly<Record<string, number>>, names: readonly string[]): number =>
  names.reduce((all, name) => all | (bits[name.toUpperCase().replace('-', '_')] ?? 0), 0)

const optionsOf = (values: Readonly<Record<string, unknown>>): Pool['options'] =>
  new Map(
    POOL_OPTIONS.flatMap(([name, type], key): readonly (readonly [number, PoolOptionValue])[] => {
      const value = values[name]
      if (type === 'string') return typeof value === 'string' ? [[key, { type, value }]] : []
      return typeof value === 'number'
        ? [[key, type === 'int' ? { type, value: BigInt(Math.trunc(value)) } : { type, value }]]
        : []
    }),
  )

const cachingOf = ({
  hit_set_params: { type, false_positive_probability: probability = 0 },
  ...p
}: t.TypeOf<typeof PoolDump>): Partial<Pool> => ({
  tiers: new Set(p.tiers.map(BigInt)),
  tierOf: BigInt(p.tier_of),
  readTier: BigInt(p.read_tier),
  writeTier: BigInt(p.write_tier),
  cacheMode: Math.max(
    0,
    CACHE_MODES.findIndex((mode) => mode === p.cache_mode),
  ),
  targetMaxBytes: BigInt(p.target_max_bytes),
  targetMaxObjects: BigInt(p.target_max_objects),
  hitSetParams:
    type === 'bloom' ? { type, fppMicro: Math.round(probability * 1e6), targetSize: 0n, seed: 0n } : { type },
  hitSetPeriodSec: p.hit_set_period,
  hitSetCount: p.hit_set_count,
  cacheTargetDirtyRatioMicro: p.cache_target_dirty_ratio_micro,
  cacheTargetDirtyHighRatioMicro: p.cache_target_dirty_high_ratio_micro,
  cacheTargetFullRatioMicro: p.cache_target_full_ratio_micro,
  cacheMinFlushAgeSec: p.cache_min_flush_age,
  cacheMinEvictAgeSec: p.cache_min_evict_age,
})

const poolOf = (p: t.TypeOf<typeof PoolDump>): Pool => ({
  ...EMPTY_POOL,
  ...cachingOf(p),
  type: p.type,
  size: p.size,
  minSize: p.min_size,
  crushRule: p.crush_rule,
  objectHash: p.object_hash,
  flags: BigInt(p.flags),
  pgNum: p.pg_num,
  pgpNum: p.pg_placement_num,
  pgNumTarget: p.pg_num_target ?? p.pg_num,
  pgpNumTarget: p.pg_placement_num_target ?? p.pg_placement_num,
  pgNumPending: p.pg_num_pending ?? p.pg_num,
  pgAutoscaleMode: Math.max(
    0,
    AUTOSCALE_MODES.findIndex((mode) => mode === p.pg_autoscale_mode),
  ),
  snapSeq: BigInt(p.snap_seq),
  snaps: new Map(
    p.pool_snaps.map(({ snapid, name }) => [
      BigInt(snapid),
      { snapId: BigInt(snapid), stamp: UTIME_ZERO, name },
    ]),
  ),
  quotaMaxBytes: BigInt(p.quota_max_bytes),
  quotaMaxObjects: BigInt(p.quota_max_objects),
  erasureCodeProfile: p.erasure_code_profile,
  stripeWidth: p.stripe_width,
  fastRead: p.fast_read,
  options: optionsOf(p.options),
  applicationMetadata: tablesOf(p.application_metadata),
  peeringCrushBucketCount: p.peering_crush_bucket_count ?? 0,
  peeringCrushBucketTarget: p.peering_crush_bucket_target ?? 0,
  peeringCrushBucketBarrier: p.peering_crush_bucket_barrier ?? 0,
  peeringCrushMandatoryMember: p.peering_crush_bucket_mandatory_member ?? CRUSH_ITEM_NONE,
  ...((p.ec_data_shard_count ?? 0) > 0 && {
    dataShardCount: p.ec_data_shard_count ?? 0,
    codingShardCount: p.ec_coding_shard_count ?? 0,
  }),
  nonprimaryShards: [...(p.nonprimary_shards?.match(/\d{1,3}/g) ?? [])].reduce(
    (bits, shard) => bits | (1n << BigInt(shard)),
    0n,
  ),
})

const osdsOf = (dump: OsdDump): readonly Osd[] => {
  const xinfos = new Map(dump.osd_xinfo.map((xinfo) => [xinfo.osd, xinfo]))
  const osds = Array.from(
    { length: dump.osds.reduce((max, { osd }) => Math.max(max, osd + 1), dump.max_osd) },
    () => NO_OSD,
  )
  for (const o of dump.osds) {
    const { old_weight: oldWeight = 0, features = 0 } = xinfos.get(o.osd) ?? {}
    osds[o.osd] = {
      ...NO_OSD,
      state: bitsOf(OSD_STATE, o.state) | (o.up === 1 ? OSD_STATE.UP : 0),
      weight: Math.round(o.weight * WEIGHT_ONE),
      primaryAffinity: Math.round(o.primary_affinity * WEIGHT_ONE),
      uuid: Uuid.is(o.uuid) ? o.uuid : NO_OSD.uuid,
      info: { ...NO_OSD.info, upFrom: o.up_from, upThru: o.up_thru, downAt: o.down_at, lostAt: o.lost_at },
      // The lowest feature bits are all set, so the nearest double is the next multiple of a power of two.
      xinfo: {
        ...NO_OSD.xinfo,
        oldWeight,
        features: BigInt.asUintN(64, BigInt(features) - (Number.isSafeInteger(features) ? 0n : 1n)),
      },
      clientAddrs: packAddrs(addrsOfJson(o.public_addrs, o.public_addr)),
      clusterAddrs: packAddrs(addrsOfJson(o.cluster_addrs, o.cluster_addr)),
    }
  }
  return osds
}

const keyOf = (pgid: string): PgKey => pgKey(pgOfText(pgid))

const flagsById = (
  names: ReadonlyMap<number, string>,
  flags: t.TypeOf<typeof Flags> = {},
): ReadonlyMap<number, number> =>
  new Map(
    [...names]
      .filter(([, name]) => Object.hasOwn(flags, name))
      .map(([id, name]) => [id, bitsOf(OSD_STATE, flags[name] ?? [])]),
  )

export const osdMapOfDump = (dump: OsdDump, crush: CrushMap): OsdMap => {
  const { stretch_mode: stretch, primary_temp: primaries } = dump
  return withPackedOverrides({
    ...emptyOsdMap(crush),
    fsid: dump.fsid,
    epoch: dump.epoch,
    created: utimeOfText(dump.created),
    lastUpChange: utimeOfText(dump.last_up_change ?? ''),
    lastInChange: utimeOfText(dump.last_in_change ?? ''),
    flags: dump.flags_num ?? bitsOf(OSDMAP_FLAG, dump.flags.split(',')),
    crushVersion: dump.crush_version,
    poolMax: dump.pool_max,
    pools: new Map(dump.pools.map((pool) => [BigInt(pool.pool), poolOf(pool)])),
    poolNames: new Map(dump.pools.map(({ pool, pool_name: name }) => [BigInt(pool), name])),
    osds: osdsOf(dump),
    hasPrimaryAffinity: dump.osds.some((osd) => osd.primary_affinity !== 1),
    pgTemp: new Map(dump.pg_temp.map(({ pgid, osds }) => [keyOf(pgid), osds])),
    primaryTemp: new Map(
      primaries.flatMap((pgid, i) =>
        typeof pgid === 'string' ? [[keyOf(pgid), Number(primaries[i + 1])] as const] : [],
      ),
    ),
    pgUpmap: new Map(dump.pg_upmap.map(({ pgid, osds }) => [keyOf(pgid), osds])),
    pgUpmapItems: new Map(
      dump.pg_upmap_items.map(({ pgid, mappings }) => [
        keyOf(pgid),
        mappings.map(({ from, to }) => [from, to] as const),
      ]),
    ),
    pgUpmapPrimaries: new Map(
      dump.pg_upmap_primaries?.map(({ pgid, primary_osd: osd }) => [keyOf(pgid), osd]),
    ),
    erasureCodeProfiles: tablesOf(dump.erasure_code_profiles),
    blocklist: new Map(
      Object.entries(dump.blocklist ?? dump.blacklist ?? {}).flatMap(([text, until]) =>
        addrsOfJson(undefined, text).map(
          (addr) => [addrKey({ ...addr, type: ADDR_TYPE.any }), utimeOfText(until)] as const,
        ),
      ),
    ),
    fullRatio: Math.fround(dump.full_ratio),
    backfillfullRatio: Math.fround(dump.backfillfull_ratio),
    nearfullRatio: Math.fround(dump.nearfull_ratio),
    requireMinCompatClient: releaseOfName(dump.require_min_compat_client) ?? RELEASE.unknown,
    requireOsdRelease: releaseOfName(dump.require_osd_release) ?? RELEASE.unknown,
    crushNodeFlags: flagsById(crush.itemNames, dump.crush_node_flags),
    deviceClassFlags: flagsById(crush.classNames, dump.device_class_flags),
    ...(stretch && {
      stretchMode: {
        enabled: stretch.stretch_mode_enabled,
        bucketCount: stretch.stretch_bucket_count,
        degraded: stretch.degraded_stretch_mode,
        recovering: stretch.recovering_stretch_mode,
        bucket: stretch.stretch_mode_bucket,
      },
    }),
  })
}
