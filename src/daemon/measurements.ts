/** Measures what the core cannot: Ceph's performance counters for the messenger, the store and the process. */
import { performance } from 'node:perf_hooks'
import type { Messenger } from '#io/net/messenger.ts'
import { type StorePerfCounters, LatencyCounter } from '#io/rocksdb/store-measures.ts'
import type { Average } from '#monitor/operator/tell/counter-type.ts'
import type { CounterValues } from '#monitor/operator/tell/counter-values.ts'
import type { UnstampedEvent } from './event-queue.ts'
import type { Step } from './watch/history.ts'

/** Whether handling this event may output performance counters. */
export const showsCounters = (unstamped: UnstampedEvent): boolean =>
  unstamped._tag === 'AdminRequest' ||
  (unstamped._tag === 'TimerFired' && unstamped.timer === 'mgrReport') ||
  (unstamped._tag === 'MessageReceived' && unstamped.message._tag === 'MCommand')

const toAverage = ({ count, ms }: LatencyCounter): Average => ({ count, sum: ms })

export class Measurements {
  private readonly messenger: Messenger
  private readonly store: StorePerfCounters
  private readonly refresh = new LatencyCounter()

  constructor(messenger: Messenger, store: StorePerfCounters) {
    this.messenger = messenger
    this.store = store
  }

  /** Records the duration of a step that refreshed from Paxos. The core cannot measure it, as its clock does not advance during a step. */
  follow({ before, after, event, endedAwakeMs }: Step): void {
    if (before.counters['paxos.refresh'] !== after.counters['paxos.refresh'])
      this.refresh.add(endedAwakeMs - event.awakeMs)
  }

  collectCounters(): CounterValues {
    const { store, messenger } = this
    const { counts } = messenger
    const { rss, heapTotal, external } = process.memoryUsage()
    return {
      counters: {
        'AsyncMessenger::Worker.msgr_connection_ready_timeouts': counts.readyTimeouts,
        'AsyncMessenger::Worker.msgr_connection_idle_timeouts': counts.idleTimeouts,
        'AsyncMessenger::Worker-0.msgr_recv_messages': counts.receivedMessages,
        'AsyncMessenger::Worker-0.msgr_send_messages': counts.sentMessages,
        'AsyncMessenger::Worker-0.msgr_recv_bytes': counts.receivedBytes,
        'AsyncMessenger::Worker-0.msgr_send_bytes': counts.sentBytes,
        'AsyncMessenger::Worker-0.msgr_created_connections': counts.connections,
        'AsyncMessenger::Worker-0.msgr_active_connections': messenger.openConnections.size,
        'AsyncMessenger::Worker-0.msgr_running_total_time': performance.eventLoopUtilization().active,
        'prioritycache.mapped_bytes': rss,
        'prioritycache.heap_bytes': heapTotal + external,
        'rocksdb.get': store.get.count,
        'rocksdb.compact': store.startedCompactions,
        'rocksdb.compact_running': store.runningCompactions,
        'rocksdb.compact_completed': store.compaction.count,
        'rocksdb.compact_lasted': store.lastCompactionMs,
      },
      averages: {
        'paxos.refresh_latency': toAverage(this.refresh),
        'rocksdb.get_latency': toAverage(store.get),
        'rocksdb.submit_latency': toAverage(store.submit),
        'rocksdb.submit_sync_latency': toAverage(store.submitSync),
      },
    }
  }
}
