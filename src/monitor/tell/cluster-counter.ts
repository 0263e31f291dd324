/**
 * Cluster statistics among a monitor's counters, which collectd and Telegraf read. Their priority is too low for reports to the
 * manager, which has these statistics already.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::preinit (l_cluster_*), src/mon/MgrStatMonitor.cc MgrStatMonitor::update_logger.
 */
import { COUNTER_KIND, COUNTER_UNIT } from '../../codec/type/perf-counter-type.ts'
import { countInOsds, countOsds, countUpOsds, type OsdMap } from '../../map/osd-map/osd-map.ts'
import type { PgMapDigest } from '../../map/pg-map-digest/pg-map-digest.ts'
import { usedRaw } from '../../map/pg-map-digest/store-statfs.ts'
import type { MonitorState } from '../state.ts'
import type { PerfCounter } from './perf-counter.ts'

const { bytes, none } = COUNTER_UNIT

const figure = (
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
  value: (state) => Number(value(state)),
})

const ofOsds =
  (value: (map: OsdMap) => number) =>
  ({ services }: MonitorState): number =>
    value(services.osdmap.map)

const ofData =
  (value: (digest: PgMapDigest) => number | bigint) =>
  ({ services }: MonitorState): number | bigint =>
    value(services.mgrstat.digest)

// Source: ceph src/osd/osd_types.h PG_STATE_*.
const ACTIVE = 1n << 1n
const CLEAN = 1n << 2n
const PEERING = 1n << 12n

/** Counts the PGs with all these bits in their state. */
const pgsIn = (bits: bigint) =>
  ofData(({ numPgByState }) =>
    [...numPgByState].reduce((sum, [state, count]) => sum + ((state & bits) === bits ? count : 0), 0),
  )

export const CLUSTER_COUNTERS: readonly PerfCounter[] = [
  figure('num_mon', 'Monitors', ({ monmap }) => monmap.ranks.length),
  figure('num_mon_quorum', 'Monitors in quorum', ({ quorum }) => quorum.ranks.length),
  figure('num_osd', 'OSDs', ofOsds(countOsds)),
  figure('num_osd_up', 'OSDs that are up', ofOsds(countUpOsds)),
  figure('num_osd_in', 'OSDs that are in', ofOsds(countInOsds)),
  figure(
    'osd_epoch',
    'Epoch of the OSD map',
    ofOsds(({ epoch }) => epoch),
  ),
  figure(
    'osd_bytes',
    'Capacity',
    ofData(({ osdSum }) => osdSum.statfs.total),
    bytes,
  ),
  figure(
    'osd_bytes_used',
    'Used space',
    ofData(({ osdSum }) => usedRaw(osdSum.statfs)),
    bytes,
  ),
  figure(
    'osd_bytes_avail',
    'Available space',
    ofData(({ osdSum }) => osdSum.statfs.available),
    bytes,
  ),
  figure(
    'num_pool',
    'Pools',
    ofData(({ poolSums }) => poolSums.size),
  ),
  figure(
    'num_pg',
    'Placement groups',
    ofData(({ numPg }) => numPg),
  ),
  figure('num_pg_active_clean', 'Placement groups that are active and clean', pgsIn(ACTIVE | CLEAN)),
  figure('num_pg_active', 'Active placement groups', pgsIn(ACTIVE)),
  figure('num_pg_peering', 'Placement groups that are peering', pgsIn(PEERING)),
  figure(
    'num_object',
    'Objects',
    ofData(({ pgSum }) => pgSum.stats.numObjects),
  ),
  figure(
    'num_object_degraded',
    'Objects with missing copies',
    ofData(({ pgSum }) => pgSum.stats.numObjectsDegraded),
  ),
  figure(
    'num_object_misplaced',
    'Objects in the wrong place',
    ofData(({ pgSum }) => pgSum.stats.numObjectsMisplaced),
  ),
  figure(
    'num_object_unfound',
    'Unfound objects',
    ofData(({ pgSum }) => pgSum.stats.numObjectsUnfound),
  ),
  figure(
    'num_bytes',
    'Size of all objects',
    ofData(({ pgSum }) => pgSum.stats.numBytes),
    bytes,
  ),
]
