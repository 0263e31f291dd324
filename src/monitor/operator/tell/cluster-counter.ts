/**
 * The counters with cluster statistics, which collectd and Telegraf read. Their priority is too low for reports to the manager, which
 * already has these statistics.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::preinit (l_cluster_*), src/mon/MgrStatMonitor.cc MgrStatMonitor::update_logger.
 */
import { COUNTER_KIND, COUNTER_UNIT } from '#ceph/codec/type/perf-counter-type.ts'
import { countInOsds, countOsds, countUpOsds, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { usedRaw } from '#ceph/map/pg-map-digest/store-statfs.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { PerfCounter } from './perf-counter.ts'

const { bytes, none } = COUNTER_UNIT

const clusterGauge = (
  name: string,
  description: string,
  value: (state: MonitorState) => number | bigint,
  unit: number = none,
): PerfCounter => ({
  path: `cluster.${name}`,
  description,
  nick: '',
  kind: COUNTER_KIND.u64,
  priority: 0,
  unit,
  value: (state) => BigInt.asUintN(64, BigInt(value(state))),
})

const fromOsdMap =
  (value: (map: OsdMap) => number) =>
  ({ services }: MonitorState): number =>
    value(services.osdmap.map)

const fromDigest =
  (value: (digest: PgMapDigest) => number | bigint) =>
  ({ services }: MonitorState): number | bigint =>
    value(services.mgrstat.digest)

// Source: ceph src/osd/osd_types.h PG_STATE_*.
const PG_STATE_ACTIVE = 1n << 1n
const PG_STATE_CLEAN = 1n << 2n
const PG_STATE_PEERING = 1n << 12n

/** Counts the PGs with all these bits in their state. */
const countPgsInState = (bits: bigint) =>
  fromDigest(({ numPgByState }) =>
    [...numPgByState].reduce((sum, [state, count]) => sum + ((state & bits) === bits ? count : 0), 0),
  )

export const CLUSTER_COUNTERS: readonly PerfCounter[] = [
  clusterGauge('num_mon', 'Monitors', ({ monmap }) => monmap.ranks.length),
  clusterGauge('num_mon_quorum', 'Monitors in quorum', ({ quorum }) => quorum.ranks.length),
  clusterGauge('num_osd', 'OSDs', fromOsdMap(countOsds)),
  clusterGauge('num_osd_up', 'OSDs that are up', fromOsdMap(countUpOsds)),
  clusterGauge('num_osd_in', 'OSDs that are in', fromOsdMap(countInOsds)),
  clusterGauge(
    'osd_epoch',
    'Epoch of the OSD map',
    fromOsdMap(({ epoch }) => epoch),
  ),
  clusterGauge(
    'osd_bytes',
    'Capacity',
    fromDigest(({ osdSum }) => osdSum.statfs.total),
    bytes,
  ),
  clusterGauge(
    'osd_bytes_used',
    'Used space',
    fromDigest(({ osdSum }) => usedRaw(osdSum.statfs)),
    bytes,
  ),
  clusterGauge(
    'osd_bytes_avail',
    'Available space',
    fromDigest(({ osdSum }) => osdSum.statfs.available),
    bytes,
  ),
  clusterGauge(
    'num_pool',
    'Pools',
    fromDigest(({ poolSums }) => poolSums.size),
  ),
  clusterGauge(
    'num_pg',
    'Placement groups',
    fromDigest(({ numPg }) => numPg),
  ),
  clusterGauge(
    'num_pg_active_clean',
    'Placement groups that are active and clean',
    countPgsInState(PG_STATE_ACTIVE | PG_STATE_CLEAN),
  ),
  clusterGauge('num_pg_active', 'Active placement groups', countPgsInState(PG_STATE_ACTIVE)),
  clusterGauge('num_pg_peering', 'Placement groups that are peering', countPgsInState(PG_STATE_PEERING)),
  clusterGauge(
    'num_object',
    'Objects',
    fromDigest(({ pgSum }) => pgSum.stats.numObjects),
  ),
  clusterGauge(
    'num_object_degraded',
    'Objects with missing copies',
    fromDigest(({ pgSum }) => pgSum.stats.numObjectsDegraded),
  ),
  clusterGauge(
    'num_object_misplaced',
    'Objects in the wrong place',
    fromDigest(({ pgSum }) => pgSum.stats.numObjectsMisplaced),
  ),
  clusterGauge(
    'num_object_unfound',
    'Unfound objects',
    fromDigest(({ pgSum }) => pgSum.stats.numObjectsUnfound),
  ),
  clusterGauge(
    'num_bytes',
    'Size of all objects',
    fromDigest(({ pgSum }) => pgSum.stats.numBytes),
    bytes,
  ),
]
