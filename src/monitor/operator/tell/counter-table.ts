/**
 * The counters that are updated while the monitor runs, with Ceph's names, descriptions and order. The core counts
 * its own work (turn.ts); the runtime measures what happens outside the core (daemon/measurements.ts).
 *
 * Source: ceph src/mon/Monitor.cc Monitor::preinit; src/mon/Paxos.cc Paxos::init_logger; src/msg/async/Stack.h Worker;
 *         src/kv/RocksDBStore.cc RocksDBStore::create_and_open; src/common/PriorityCache.cc; src/common/TrackedOp.cc.
 */
import { COUNTER_PRIORITY, COUNTER_UNIT } from '#ceph/codec/type/perf-counter-type.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { count, duration, gauge, latency, size, type CounterType } from './counter-type.ts'

const { interesting } = COUNTER_PRIORITY
const { pacific, quincy, reef } = RELEASE
const bytes = { unit: COUNTER_UNIT.bytes } as const
/** Neither the manager nor ceph-exporter reads counters of this priority by default. */
const lowPriority = { priority: 0 } as const
const worker = { labels: { id: '0' }, since: reef } as const
const untilPacific = { until: pacific } as const
const sinceUmbrella = { since: RELEASE.umbrella } as const
const sinceQuincy = { since: quincy } as const

export const COUNTER_TABLE = {
  'AsyncMessenger::Worker.msgr_connection_ready_timeouts': count(
    'Number of not yet ready connections declared as dead',
    worker,
  ),
  'AsyncMessenger::Worker.msgr_connection_idle_timeouts': count(
    'Number of connections closed due to idleness',
    worker,
  ),
  'AsyncMessenger::Worker-0.msgr_recv_messages': count('Network received messages', lowPriority),
  'AsyncMessenger::Worker-0.msgr_send_messages': count('Network sent messages', lowPriority),
  'AsyncMessenger::Worker-0.msgr_recv_bytes': count('Network received bytes', { ...lowPriority, ...bytes }),
  'AsyncMessenger::Worker-0.msgr_send_bytes': count('Network sent bytes', { ...lowPriority, ...bytes }),
  'AsyncMessenger::Worker-0.msgr_created_connections': count('Created connection number', lowPriority),
  'AsyncMessenger::Worker-0.msgr_active_connections': count('Active connection number', lowPriority),
  // The time that the event loop has been active, which includes all work outside the messenger too.
  'AsyncMessenger::Worker-0.msgr_running_total_time': duration(
    'The total time of thread running',
    lowPriority,
  ),

  'mon.session_add': count('Created sessions', { nick: 'sadd', priority: interesting }),
  'mon.session_rm': count('Removed sessions', { nick: 'srm', priority: interesting }),
  'mon.session_trim': count('Trimmed sessions', { nick: 'strm' }),
  'mon.num_elections': count('Elections participated in', { nick: 'ecnt' }),
  'mon.election_call': count('Elections started', { nick: 'estt', priority: interesting }),
  'mon.election_win': count('Elections won', { nick: 'ewon', priority: interesting }),
  'mon.election_lose': count('Elections lost', { nick: 'elst', priority: interesting }),

  // Ceph has these counters from release 21 on, but Monclave creates backups in clusters of every release.
  'mon.backup_started': count('Backups that were tried'),
  'mon.backup_success': count('Backups that were made'),
  'mon.backup_failed': count('Backups that failed'),
  'mon.backup_duration': latency('Time that a backup took', sinceUmbrella),
  'mon.backup_cleanup_started': count('Cleanups of old backups that were tried', sinceUmbrella),
  'mon.backup_cleanup_success': count('Cleanups that succeeded', sinceUmbrella),
  'mon.backup_cleanup_failed': count('Cleanups that failed', sinceUmbrella),
  'mon.backup_cleanup_duration': latency('Time that a cleanup took', sinceUmbrella),
  'mon.backup_cleanup_deleted': gauge('Old backups that were removed', sinceUmbrella),

  'paxos.start_leader': count('Starts in leader role'),
  'paxos.start_peon': count('Starts in peon role'),
  'paxos.restart': count('Restarts'),
  'paxos.refresh': count('Refreshes'),
  // The duration of the whole step: the services read the new values, and subscribers are sent the new maps.
  'paxos.refresh_latency': latency('Refresh latency'),
  'paxos.begin': count('Started and handled begins'),
  'paxos.begin_keys': size('Keys in transaction on begin'),
  'paxos.begin_bytes': size('Data in transaction on begin', bytes),
  'paxos.begin_latency': latency('Latency of begin operation'),
  'paxos.commit': count('Commits', { nick: 'cmt' }),
  'paxos.commit_keys': size('Keys in transaction on commit'),
  'paxos.commit_bytes': size('Data in transaction on commit', bytes),
  // The time until the commit is in the store. Clients do not wait for that write, which may be delayed to be batched with the next.
  'paxos.commit_latency': latency('Commit latency', { nick: 'clat' }),
  'paxos.collect': count('Peon collects'),
  'paxos.collect_keys': size('Keys in transaction on peon collect'),
  'paxos.collect_bytes': size('Data in transaction on peon collect', bytes),
  'paxos.collect_latency': latency('Peon collect latency'),
  'paxos.collect_uncommitted': count('Uncommitted values in started and handled collects'),
  'paxos.collect_timeout': count('Collect timeouts'),
  'paxos.accept_timeout': count('Accept timeouts'),
  'paxos.lease_ack_timeout': count('Lease acknowledgement timeouts'),
  'paxos.lease_timeout': count('Lease timeouts'),
  'paxos.store_state': count('Store a shared state on disk'),
  'paxos.store_state_keys': size('Keys in transaction in stored state'),
  'paxos.store_state_bytes': size('Data in transaction in stored state', bytes),
  'paxos.store_state_latency': latency('Storing state latency'),
  'paxos.share_state': count('Sharings of state'),
  'paxos.share_state_keys': size('Keys in shared state'),
  'paxos.share_state_bytes': size('Data in shared state', bytes),
  'paxos.new_pn': count('New proposal number queries'),
  'paxos.new_pn_latency': latency('New proposal number getting latency'),

  'prioritycache.mapped_bytes': gauge('total bytes mapped by the process', {
    ...bytes,
    nick: 'm',
    priority: interesting,
  }),
  'prioritycache.heap_bytes': gauge('aggregate bytes in use by the heap', {
    ...bytes,
    nick: 'h',
    priority: interesting,
  }),

  'rocksdb.get': count('Gets', untilPacific),
  'rocksdb.get_latency': latency('Get latency'),
  // One write may contain several transactions.
  'rocksdb.submit_latency': latency('Submit Latency'),
  'rocksdb.submit_sync_latency': latency('Submit Sync Latency'),
  'rocksdb.compact': count('Compactions'),
  'rocksdb.compact_range': count('Compactions by range', untilPacific),
  'rocksdb.compact_running': count('Running compactions', sinceQuincy),
  'rocksdb.compact_completed': count('Completed compactions', sinceQuincy),
  'rocksdb.compact_lasted': duration('Last completed compaction duration', sinceQuincy),
  'rocksdb.compact_queue_merge': count('Mergings of ranges in compaction queue'),
  'rocksdb.compact_queue_len': gauge('Length of compaction queue'),

  'trackedop.slow_ops_count': count('Number of operations taking over ten second', { since: reef }),
} as const satisfies Readonly<Record<string, CounterType>>

type PathOf<Of extends CounterType['of']> = {
  [P in keyof typeof COUNTER_TABLE]: (typeof COUNTER_TABLE)[P]['of'] extends Of ? P : never
}[keyof typeof COUNTER_TABLE]

export type CounterPath = PathOf<'sum'>
export type AveragePath = PathOf<'average'>
