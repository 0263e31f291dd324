/** Converts MDS health metrics to health check entries. Source: ceph src/messages/MMDSBeacon.h mds_metric_name, mds_metric_summary. */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { allDaemons } from '#ceph/map/fs-map/fs-map-query.ts'
import type { Finding } from './health.ts'
import type { MdsReports } from './state.ts'

/** mds_metric_t → health check code and summary template. */
const METRICS: ReadonlyMap<number, readonly [code: string, summary: string]> = new Map([
  [1, ['MDS_TRIM', '%num% MDSs behind on trimming']],
  [2, ['MDS_CLIENT_RECALL', '%num% clients failing to respond to cache pressure']],
  [3, ['MDS_CLIENT_LATE_RELEASE', '%num% clients failing to respond to capability release']],
  [4, ['MDS_CLIENT_RECALL_MANY', '%num% MDSs have many clients failing to respond to cache pressure']],
  [
    5,
    ['MDS_CLIENT_LATE_RELEASE_MANY', '%num% MDSs have many clients failing to respond to capability release'],
  ],
  [6, ['MDS_CLIENT_OLDEST_TID', '%num% clients failing to advance oldest client/flush tid']],
  [7, ['MDS_CLIENT_OLDEST_TID_MANY', '%num% MDSs have clients failing to advance oldest client/flush tid']],
  [8, ['MDS_DAMAGE', '%num% MDSs report damaged metadata']],
  [9, ['MDS_READ_ONLY', '%num% MDSs are read only']],
  [10, ['MDS_SLOW_REQUEST', '%num% MDSs report slow requests']],
  [11, ['MDS_CACHE_OVERSIZED', '%num% MDSs report oversized cache']],
  [12, ['MDS_SLOW_METADATA_IO', '%num% MDSs report slow metadata IOs']],
  [13, ['MDS_CLIENTS_LAGGY', '%num% client(s) laggy due to laggy OSDs']],
  // Only daemons of later releases report the following metrics.
  [14, ['MDS_CLIENTS_LAGGY_MANY', '%num% client(s) laggy due to laggy OSDs']],
  [15, ['MDS_CLIENTS_BROKEN_ROOTSQUASH', '%num% MDS report clients with broken root_squash implementation']],
  [16, ['MDS_ESTIMATED_REPLAY_TIME', '%num% estimated journal replay time']],
])
const UNKNOWN_METRIC = ['???', '???'] as const
/** A metric type that daemons report only in tests. */
const DUMMY_METRIC = 17

export const reportedFindings = (map: FsMap, { health }: MdsReports): readonly Finding[] =>
  allDaemons(map).flatMap(({ gid, name, rank }) =>
    (health.get(gid) ?? [])
      .filter(({ type }) => type !== DUMMY_METRIC)
      .map(({ type, severity, message, metadata }): Finding => {
        const [code, summary] = METRICS.get(type) ?? UNKNOWN_METRIC
        const metadataTexts = sortedEntries(metadata, byBytes).map(([key, value]) => `${key}: ${value}`)
        const detail = `mds.${name}(mds.${rank}): ${message}${metadataTexts.length === 0 ? '' : ' '}${metadataTexts.join(', ')}`
        return { code, severity, summary, detail }
      }),
  )
