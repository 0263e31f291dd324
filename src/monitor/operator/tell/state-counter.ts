/**
 * Counters that are computed from the current state, and counters that are always 0 in Monclave.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::preinit; src/common/Throttle.cc Throttle::Throttle; src/common/ceph_context.cc
 *         CephContext::_enable_perf_counter, _refresh_perf_values.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { pendingBytes } from '#monitor/client/request/request-bytes.ts'
import type { LimitOption } from '#monitor/client/request/request-table.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { CLUSTER_COUNTERS } from './cluster-counter.ts'
import { duration, gauge } from './counter-type.ts'
import { MEMPOOLS } from './mempool.ts'
import type { PerfCounter } from './perf-counter.ts'

const lowPriority = { priority: 0 } as const

/** Creates the two counters of a throttle: the bytes that pending requests hold, and the limit. */
const throttle = (option: LimitOption): readonly PerfCounter[] => [
  {
    path: `throttle-${option}.val`,
    ...gauge('Currently taken slots', lowPriority),
    value: (state) => pendingBytes(state, option),
  },
  {
    path: `throttle-${option}.max`,
    ...gauge('Max value for throttle', lowPriority),
    value: ({ config }) => config.options.int(option),
  },
]

const alwaysZero = (): number => 0

/** Counters that are always 0, because Monclave has no worker threads and no memory pools. */
const EMPTY_COUNTERS: readonly PerfCounter[] = [
  { path: 'cct.total_workers', ...gauge('Total workers', lowPriority), value: alwaysZero },
  { path: 'cct.unhealthy_workers', ...gauge('Unhealthy workers', lowPriority), value: alwaysZero },
  ...[...MEMPOOLS].flatMap(([pool, releaseRange]) =>
    ['bytes', 'items'].map((what) => ({
      path: `mempool.${pool}_${what}`,
      ...gauge(`mempool ${pool} total ${what}`, { ...lowPriority, ...releaseRange }),
      value: alwaysZero,
    })),
  ),
]

export const STATE_COUNTERS: readonly PerfCounter[] = [
  ...CLUSTER_COUNTERS,
  ...EMPTY_COUNTERS,
  {
    path: 'mon.num_sessions',
    ...gauge('Open sessions', { nick: 'sess' }),
    value: ({ sessions }: MonitorState) => sessions.size,
  },
  {
    path: 'mon.backup_running',
    ...gauge('Whether a backup is being made, or old ones are being removed'),
    value: ({ backup }: MonitorState) => Number(backup.jobs.length > 0),
  },
  {
    path: 'mon.backup_last_success',
    ...duration('When the newest backup was made, as Unix time'),
    value: ({ backup }: MonitorState) => backup.newestMs ?? 0,
  },
  {
    path: 'mon.backup_last_failed',
    ...duration('When the last backup began, as Unix time, if it has failed', { since: RELEASE.umbrella }),
    value: ({ backup }: MonitorState) => (backup.failure === undefined ? 0 : (backup.triedMs ?? 0)),
  },
  {
    path: 'mon.backup_last_size',
    ...gauge('Bytes of the last backup that this process has made', { since: RELEASE.umbrella }),
    value: ({ backup }: MonitorState) => backup.lastBytes ?? 0,
  },
  {
    path: 'mon.backup_cleanup_kept',
    ...gauge('Backups that the last cleanup has kept', { since: RELEASE.umbrella }),
    value: ({ backup }: MonitorState) => backup.keptCount ?? 0,
  },
  {
    path: 'mon.backup_cleanup_running',
    ...gauge('Whether old backups are being removed', { since: RELEASE.umbrella }),
    value: ({ backup }: MonitorState) => Number(backup.jobs[0]?.work === 'cleanup'),
  },
  ...throttle('mon_client_bytes'),
  ...throttle('mon_daemon_bytes'),
]
