/**
 * The manager's PG statistics (PGMapDigest) as `ceph report` shows them.
 *
 * Differs (output): `report` sorts the statistics of pools and OSDs by id, and prints the time of the last ping update in UTC; Ceph uses a
 * varying order and local time.
 * Source: ceph src/mon/PGMap.cc PGMapDigest::dump; src/osd/osd_types.cc pool_stat_t::dump, osd_stat_t::dump.
 */
import { type Json, jsonFloat, type JsonRecord, JsonSections } from '#base/json.ts'
import { byBigint, byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import type { ObjectStatSum } from './object-stat-sum.ts'
import { type HeartbeatTimes, toKib, type OsdStat, type PingTimes } from './osd-stat.ts'
import type { PgMapDigest } from './pg-map-digest.ts'
import { pgStateName } from './pg-state.ts'
import type { PoolStat } from './pool-stat.ts'
import { type StoreStatfs, usedRaw } from './store-statfs.ts'

export const digestJson = (digest: PgMapDigest): JsonRecord => ({
  num_pg: digest.numPg,
  num_pg_active: digest.numPgActive,
  num_pg_unknown: digest.numPgUnknown,
  num_osd: digest.numOsd,
  pool_sum: poolStatJson(digest.pgSum),
  osd_sum: osdStatJson(digest.osdSum),
  osd_sum_by_class: new Map(
    sortedEntries(digest.osdSumByClass, byBytes).map(([name, stat]) => [name, osdStatJson(stat)]),
  ),
  pool_stats: sortedEntries(digest.poolSums, byNumber).map(([pool, stat]) => ({
    poolid: pool,
    num_pg: digest.numPgByPool.get(BigInt(pool)),
    ...poolStatJson(stat),
  })),
  osd_stats: digest.osdLastSeq.map((seq, osd) => ({ osd, seq })),
  num_pg_by_state: sortedEntries(digest.numPgByState, byBigint).map(([state, num]) => ({
    state: pgStateName(state),
    num,
  })),
  num_pg_by_osd: sortedEntries(digest.numPgByOsd, byNumber).map(([osd, count]) => ({
    osd,
    num_primary_pg: count.primary,
    num_acting_pg: count.acting,
    num_up_not_acting_pg: count.upNotActing,
  })),
  purged_snaps: sortedEntries(digest.purgedSnaps, byBigint).map(([pool, intervals]) => ({
    pool,
    purged_snaps: new JsonSections(
      'interval',
      intervals.map(([start, length]) => ({ start: start.toString(16), length: length.toString(16) })),
    ),
  })),
})

const poolStatJson = (stat: PoolStat): JsonRecord => ({
  stat_sum: objectsJson(stat.stats),
  store_stats: storeJson(stat.storeStats),
  log_size: stat.logSize,
  ondisk_log_size: stat.ondiskLogSize,
  up: stat.up,
  acting: stat.acting,
  num_store_stats: stat.numStoreStats,
})

const objectsJson = (sum: ObjectStatSum): JsonRecord => ({
  num_bytes: sum.numBytes,
  num_objects: sum.numObjects,
  num_object_clones: sum.numObjectClones,
  num_object_copies: sum.numObjectCopies,
  num_objects_missing_on_primary: sum.numObjectsMissingOnPrimary,
  num_objects_missing: sum.numObjectsMissing,
  num_objects_degraded: sum.numObjectsDegraded,
  num_objects_misplaced: sum.numObjectsMisplaced,
  num_objects_unfound: sum.numObjectsUnfound,
  num_objects_dirty: sum.numObjectsDirty,
  num_whiteouts: sum.numWhiteouts,
  num_read: sum.numRd,
  num_read_kb: sum.numRdKb,
  num_write: sum.numWr,
  num_write_kb: sum.numWrKb,
  num_scrub_errors: sum.numScrubErrors,
  num_shallow_scrub_errors: sum.numShallowScrubErrors,
  num_deep_scrub_errors: sum.numDeepScrubErrors,
  num_objects_recovered: sum.numObjectsRecovered,
  num_bytes_recovered: sum.numBytesRecovered,
  num_keys_recovered: sum.numKeysRecovered,
  num_objects_omap: sum.numObjectsOmap,
  num_objects_hit_set_archive: sum.numObjectsHitSetArchive,
  num_bytes_hit_set_archive: sum.numBytesHitSetArchive,
  num_flush: sum.numFlush,
  num_flush_kb: sum.numFlushKb,
  num_evict: sum.numEvict,
  num_evict_kb: sum.numEvictKb,
  num_promote: sum.numPromote,
  num_flush_mode_high: sum.numFlushModeHigh,
  num_flush_mode_low: sum.numFlushModeLow,
  num_evict_mode_some: sum.numEvictModeSome,
  num_evict_mode_full: sum.numEvictModeFull,
  num_objects_pinned: sum.numObjectsPinned,
  num_legacy_snapsets: sum.numLegacySnapsets,
  num_large_omap_objects: sum.numLargeOmapObjects,
  num_objects_manifest: sum.numObjectsManifest,
  num_omap_bytes: sum.numOmapBytes,
  num_omap_keys: sum.numOmapKeys,
  num_objects_repaired: sum.numObjectsRepaired,
})

const storeJson = (store: StoreStatfs): JsonRecord => ({
  total: store.total,
  available: store.available,
  internally_reserved: store.internallyReserved,
  allocated: store.allocated,
  data_stored: store.dataStored,
  data_compressed: store.dataCompressed,
  data_compressed_allocated: store.dataCompressedAllocated,
  data_compressed_original: store.dataCompressedOriginal,
  omap_allocated: store.omapAllocated,
  internal_metadata: store.internalMetadata,
})

const NS_PER_MS = 1_000_000

const osdStatJson = (stat: OsdStat): JsonRecord => {
  const { statfs, perfStat, opQueueAgeHist } = stat
  return {
    up_from: stat.upFrom,
    seq: stat.seq,
    num_pgs: stat.numPgs,
    num_osds: stat.numOsds,
    num_per_pool_osds: stat.numPerPoolOsds,
    num_per_pool_omap_osds: stat.numPerPoolOmapOsds,
    kb: toKib(statfs.total),
    kb_used: toKib(usedRaw(statfs)),
    kb_used_data: toKib(statfs.allocated),
    kb_used_omap: toKib(statfs.omapAllocated),
    kb_used_meta: toKib(statfs.internalMetadata),
    kb_avail: toKib(statfs.available),
    statfs: storeJson(statfs),
    hb_peers: stat.hbPeers,
    snap_trim_queue_len: stat.snapTrimQueueLen,
    num_snap_trimming: stat.numSnapTrimming,
    num_shards_repaired: stat.numShardsRepaired,
    op_queue_age_hist: { histogram: opQueueAgeHist, upper_bound: 1n << BigInt(opQueueAgeHist.length) },
    perf_stat: {
      commit_latency_ms: perfStat.commitMs,
      apply_latency_ms: perfStat.applyMs,
      commit_latency_ns: perfStat.commitMs * NS_PER_MS,
      apply_latency_ns: perfStat.applyMs * NS_PER_MS,
    },
    alerts: sortedEntries(stat.osAlerts, byNumber).flatMap(([osd, alerts]) =>
      sortedEntries(alerts, byBytes).map(([name, text]) => ` osd: ${osd} ${name}:${text}`),
    ),
    network_ping_times: sortedEntries(stat.hbPingTimes, byNumber).map(([osd, times]) =>
      pingsJson(osd, times),
    ),
  }
}

const pingsJson = (osd: number, { lastUpdateSec, back, front }: HeartbeatTimes): JsonRecord => ({
  osd,
  'last update': formatCtime(lastUpdateSec),
  interfaces: [pingJson('back', back), ...(front.average[0] === 0 ? [] : [pingJson('front', front)])],
})

const PERIODS = ['1min', '5min', '15min'] as const
const US_PER_MS = 1000

const pingJson = (name: string, { average, min, max, last }: PingTimes): JsonRecord => {
  const timesByPeriod = (times: readonly number[]): Json =>
    Object.fromEntries(PERIODS.map((period, i) => [period, jsonFloat((times[i] ?? 0) / US_PER_MS)]))
  return {
    interface: name,
    average: timesByPeriod(average),
    min: timesByPeriod(min),
    max: timesByPeriod(max),
    last: jsonFloat(last / US_PER_MS),
  }
}

/** Formats a Unix time like ctime(3), but in UTC: `Mon Dec 21 19:18:05 2026`. */
const formatCtime = (seconds: number): string => {
  const [weekday = '', day = '', month = '', year = '', time = ''] = new Date(seconds * 1000)
    .toUTCString()
    .replace(',', '')
    .split(' ')
  return `${weekday} ${month} ${String(Number(day)).padStart(2)} ${time} ${year}`
}
