/** Ceph's type names, as the corpus spells its directories, and their codecs. */
import type { Reader } from '#ceph/codec/reader.ts'
import { decodeCompatSet, encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import * as tracker from '#ceph/codec/type/connection-tracker.ts'
import { decodeDaemonHealthMetric, encodeDaemonHealthMetric } from '#ceph/codec/type/daemon-health-metric.ts'
import * as addr from '#ceph/codec/type/entity-addr.ts'
import { decodeEntityInst, encodeEntityInst } from '#ceph/codec/type/entity-inst.ts'
import { decodeEntityNumber, encodeEntityNumber } from '#ceph/codec/type/entity-name.ts'
import { decodeEversion, encodeEversion } from '#ceph/codec/type/eversion.ts'
import { decodeFeatureBitset, encodeFeatureBitset } from '#ceph/codec/type/feature-bitset.ts'
import { decodeFeatureMap, encodeFeatureMap } from '#ceph/codec/type/feature-map.ts'
import * as health from '#ceph/codec/type/health.ts'
import * as log from '#ceph/codec/type/log-entry.ts'
import { decodeMdsHealth, encodeMdsHealth } from '#ceph/codec/type/mds-health.ts'
import { decodeMonCommand, encodeMonCommand } from '#ceph/codec/type/mon-command.ts'
import { decodeMonFeature, encodeMonFeature } from '#ceph/codec/type/mon-feature.ts'
import { decodeOsdSuperblock, encodeOsdSuperblock } from '#ceph/codec/type/osd-superblock.ts'
import { decodePerfCounterType, encodePerfCounterType } from '#ceph/codec/type/perf-counter-type.ts'
import { decodePgId, decodeShardPgId, encodePgId, encodeShardPgId } from '#ceph/codec/type/pg.ts'
import { decodeProgressEvent, encodeProgressEvent } from '#ceph/codec/type/progress-event.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { decodeUtime, encodeUtime } from '#ceph/codec/type/utime.ts'
import { decodeUuid, encodeUuid } from '#ceph/codec/type/uuid.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { decodeCrushMap, encodeCrushMap } from '#ceph/map/crush/codec.ts'
import { decodeFilesystem, decodeFsMap, encodeFilesystem, encodeFsMap } from '#ceph/map/fs-map/fs-map.ts'
import { decodeMdsInfo, encodeMdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { decodeMdsMap, encodeMdsMap } from '#ceph/map/fs-map/mds-map.ts'
import { decodeMirrorInfo, encodeMirrorInfo } from '#ceph/map/fs-map/mirror-info.ts'
import * as mgr from '#ceph/map/mgr-map/mgr-map.ts'
import * as module from '#ceph/map/mgr-map/module-info.ts'
import { decodeMonInfo, decodeMonMap, encodeMonInfo, encodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { osdMapBytes, osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { decodePgOsds, encodePgOsds } from '#ceph/map/osd-map/field-codec.ts'
import { decodeHitSetParams, encodeHitSetParams } from '#ceph/map/osd-map/hit-set-params.ts'
import { fullCrcOf, incrementalBytes, incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { encodingOfFeatures, mapFeaturesOf } from '#ceph/map/osd-map/map-encoding.ts'
import * as info from '#ceph/map/osd-map/osd-info.ts'
import { decodePgMergeMeta, encodePgMergeMeta } from '#ceph/map/osd-map/pg-merge-meta.ts'
import { decodePool, encodePool } from '#ceph/map/osd-map/pool.ts'
import { decodePoolOptions, encodePoolOptions } from '#ceph/map/osd-map/pool-option.ts'
import { decodePoolSnap, encodePoolSnap } from '#ceph/map/osd-map/pool-snap.ts'
import * as objects from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import * as osdStat from '#ceph/map/pg-map-digest/osd-stat.ts'
import * as digest from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { decodePoolStat, encodePoolStat } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { decodeStoreStatfs, encodeStoreStatfs } from '#ceph/map/pg-map-digest/store-statfs.ts'
import * as service from '#ceph/map/service-map.ts'
import { decodeOp, decodeTransaction, encodeOp, encodeTransaction } from '#ceph/store/transaction.ts'
import { decodeCreatingPgs, encodeCreatingPgs } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { decodePgHistory, encodePgHistory } from '#service/osdmap/pg/creating-pgs/pg-history.ts'
import { right } from '#test/standalone/ceph/map/osd-map/sequence.ts'
import { decoded } from '#tools/harness/decoded.ts'

export interface TypeCodec {
  /** The value of all of the bytes; fails the test when they are refused. */
  readonly value: (bytes: Buffer) => unknown
  /** The bytes of that value, in the version that 16.2.15 writes, or in its original version if that is newer. */
  readonly reencoded: (bytes: Buffer) => Buffer
  /**
   * Versions below this one come from an older release: they are decoded, and the re-encoded value is compared instead of
   * the bytes. It is 0 for a container of such a type: its bytes are compared only when their length is the same.
   */
  readonly driftBelow?: number
}

const codec = <A>(
  decode: (r: Reader) => A,
  encode: (w: Writer, a: A) => void,
  driftBelow?: number,
): TypeCodec => ({
  value: (bytes) => decoded(decode, bytes),
  reencoded: (bytes) => toBytes((w) => encode(w, decoded(decode, bytes))),
  ...(driftBelow === undefined ? {} : { driftBelow }),
})

// pg_create_info has no decoder of its own: it is read as the only entry of a creating_pgs_t.
const creatingPgsAround = (bytes: Buffer): Buffer =>
  toBytes((w) =>
    w.versioned(3, 1, () => {
      w.u32(0)
      w.u32(1)
      encodePgId(w, { pool: 1n, seed: 0 })
      w.raw(bytes)
      w.u32(0)
      w.u32(0)
    }),
  )
const AROUND_HEAD = creatingPgsAround(Buffer.alloc(0)).length - 8

const pgCreateInfo: TypeCodec = {
  value: (bytes) => decoded(decodeCreatingPgs, creatingPgsAround(bytes)),
  reencoded: (bytes) => {
    const around = decoded(decodeCreatingPgs, creatingPgsAround(bytes))
    return toBytes((w) => encodeCreatingPgs(w, around)).subarray(AROUND_HEAD, -8)
  },
}

const i32 = codec(
  (r) => r.i32(),
  (w, n) => w.i32(n),
)

/** The fields at the end for rules with several retry steps (MSR) are sent only to peers that support such rules. */
const crushMap: TypeCodec = {
  value: (bytes) => decoded(decodeCrushMap, bytes),
  reencoded: (bytes) => {
    const map = decoded(decodeCrushMap, bytes)
    const without = toBytes((w) => encodeCrushMap(w, map))
    return without.length === bytes.length ? without : toBytes((w) => encodeCrushMap(w, map, true))
  },
}

const RELEASE_OF_POOL_VERSION = new Map([
  [32, RELEASE.tentacle],
  [33, RELEASE.umbrella],
])
const pool: TypeCodec = {
  value: (bytes) => decoded(decodePool, bytes),
  reencoded: (bytes) =>
    toBytes((w) => {
      const release = RELEASE_OF_POOL_VERSION.get(bytes.readUInt8(0)) ?? RELEASE.pacific
      encodePool(w, decoded(decodePool, bytes), encodingOfFeatures(mapFeaturesOf(release)))
    }),
}

/** Types that a monitor reads or writes; those of authentication are in test/external/corpus/auth.test.ts. */
export const TYPES: Readonly<Record<string, TypeCodec>> = {
  CompatSet: codec(decodeCompatSet, encodeCompatSet),
  ConnectionReport: codec(tracker.decodeConnectionReport, tracker.encodeConnectionReport),
  ConnectionTracker: codec(tracker.decodeConnectionTracker, tracker.encodeConnectionTracker),
  CrushWrapper: crushMap,
  DaemonHealthMetric: codec(decodeDaemonHealthMetric, encodeDaemonHealthMetric),
  FSMap: codec(decodeFsMap, encodeFsMap, 0),
  FeatureMap: codec(decodeFeatureMap, encodeFeatureMap),
  Filesystem: codec(decodeFilesystem, encodeFilesystem, 0),
  HitSet__Params: codec(decodeHitSetParams, encodeHitSetParams),
  LogEntry: codec(log.decodeLogEntry, log.encodeLogEntry),
  LogSummary: codec(log.decodeLogSummary, log.encodeLogSummary),
  MDSHealth: codec(decodeMdsHealth, encodeMdsHealth),
  MDSMap: codec(decodeMdsMap, encodeMdsMap, 0),
  MDSMap__mds_info_t: codec(decodeMdsInfo, encodeMdsInfo, 10),
  MgrMap: codec(mgr.decodeMgrMap, mgr.encodeMgrMap, 12),
  MgrMap__ModuleInfo: codec(module.decodeModuleInfo, module.encodeModuleInfo),
  MgrMap__ModuleOption: codec(module.decodeModuleOption, module.encodeModuleOption),
  MgrMap__StandbyInfo: codec(mgr.decodeMgrStandby, mgr.encodeMgrStandby),
  MirrorInfo: codec(decodeMirrorInfo, encodeMirrorInfo),
  MonCommand: codec(decodeMonCommand, encodeMonCommand),
  MonMap: codec(decodeMonMap, encodeMonMap),
  MonitorDBStore__Op: codec(decodeOp, encodeOp),
  MonitorDBStore__Transaction: codec(decodeTransaction, encodeTransaction),
  OSDMap: {
    value: (bytes) => right(osdMapOf(bytes)),
    reencoded: (bytes) => osdMapBytes(right(osdMapOf(bytes))),
  },
  OSDMap__Incremental: {
    value: (bytes) => right(incrementalOf(bytes)),
    reencoded: (bytes) => incrementalBytes(right(incrementalOf(bytes)), fullCrcOf(bytes)),
  },
  OSDSuperblock: codec(decodeOsdSuperblock, encodeOsdSuperblock, 10),
  PGMapDigest: codec(digest.decodePgMapDigest, digest.encodePgMapDigest),
  PGMapDigest__pg_count: codec(digest.decodePgCount, digest.encodePgCount),
  PGTempMap: codec(decodePgOsds, encodePgOsds),
  PerfCounterType: codec(decodePerfCounterType, encodePerfCounterType),
  ProgressEvent: codec(decodeProgressEvent, encodeProgressEvent),
  ServiceMap: codec(service.decodeServiceMap, service.encodeServiceMap),
  ServiceMap__Daemon: codec(service.decodeServiceDaemon, service.encodeServiceDaemon),
  ServiceMap__Service: codec(service.decodeService, service.encodeService),
  creating_pgs_t: codec(decodeCreatingPgs, encodeCreatingPgs),
  creating_pgs_t__pg_create_info: pgCreateInfo,
  entity_addr_t: codec(addr.decodeEntityAddr, addr.encodeEntityAddr),
  entity_addrvec_t: codec(addr.decodeEntityAddrvec, addr.encodeEntityAddrvec),
  entity_inst_t: codec(decodeEntityInst, encodeEntityInst),
  entity_name_t: codec(decodeEntityNumber, encodeEntityNumber),
  errorcode32_t: i32,
  eversion_t: codec(decodeEversion, encodeEversion),
  feature_bitset_t: codec(decodeFeatureBitset, encodeFeatureBitset),
  health_check_map_t: codec(health.decodeHealthCheckMap, health.encodeHealthCheckMap),
  health_check_t: codec(health.decodeHealthCheck, health.encodeHealthCheck),
  mon_feature_t: codec(decodeMonFeature, encodeMonFeature),
  mon_info_t: codec(decodeMonInfo, encodeMonInfo),
  object_stat_collection_t: codec(objects.decodeObjectStatCollection, objects.encodeObjectStatCollection),
  object_stat_sum_t: codec(objects.decodeObjectStatSum, objects.encodeObjectStatSum),
  objectstore_perf_stat_t: codec(osdStat.decodePerfStat, osdStat.encodePerfStat),
  osd_info_t: codec(info.decodeOsdInfo, info.encodeOsdInfo),
  osd_stat_t: codec(osdStat.decodeOsdStat, osdStat.encodeOsdStat),
  osd_xinfo_t: codec(info.decodeOsdXinfo, info.encodeOsdXinfo),
  pg_history_t: codec(decodePgHistory, encodePgHistory),
  pg_merge_meta_t: codec(decodePgMergeMeta, encodePgMergeMeta),
  pg_pool_t: pool,
  pg_t: codec(decodePgId, encodePgId),
  pool_opts_t: codec(decodePoolOptions, encodePoolOptions),
  pool_snap_info_t: codec(decodePoolSnap, encodePoolSnap),
  pool_stat_t: codec(decodePoolStat, encodePoolStat),
  pow2_hist_t: codec(osdStat.decodePow2Hist, osdStat.encodePow2Hist),
  spg_t: codec(decodeShardPgId, encodeShardPgId),
  store_statfs_t: codec(decodeStoreStatfs, encodeStoreStatfs),
  utime_t: codec(decodeUtime, encodeUtime),
  uuid_d: codec(decodeUuid, encodeUuid),
}

/** Types that no monitor reads or writes, and the programs that do. */
export const FOREIGN_TYPES: Readonly<Record<string, string>> = {
  Capability: 'MDS and client',
  LevelDBStoreStats: 'monitors before Luminous',
  PGMap: 'manager',
  SnapInfo: 'MDS',
  bloom_filter: 'OSD',
  ceph_data_stats: 'monitors before Luminous',
  client_t: 'MDS',
  file_layout_t: 'MDS and client',
  osd_reqid_t: 'OSD and client',
  pg_create_t: 'monitors and OSDs before Luminous',
  pg_stat_t: 'OSD and manager',
  pool_pg_num_history_t: 'OSD',
  snaplink_t: 'MDS',
}
