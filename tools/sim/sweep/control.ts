/**
 * The control: our monitor as a model of ceph-mon. It has Ceph's leases and timers, and neither heartbeats nor the pre-vote. The benchmark
 * `model` compares it with the real one.
 */
import { step } from '#monitor/step.ts'
import { asEarlierVersion } from '#tools/harness/simulated/earlier-version.ts'
import type { Monitor, Watcher } from '../system/monitor.ts'
import type { ClusterOptions } from '../system/options.ts'

const withoutAdditions = asEarlierVersion(step)

export const CONTROL: Pick<ClusterOptions, 'options' | 'step'> = {
  // Ceph keeps a silent socket for 15 minutes, so after an outage it waits for TCP's next retransmission (ms_connection_idle_timeout).
  options: { monclave_strict_lease: 'false', monclave_keepalive: '60' },
  // Ceph's leader does not slow down for a monitor that syncs its store.
  step: (before, event) => {
    const [state, effects] = withoutAdditions(before, event)
    const { sync } = state
    return [
      sync.lastChunk === undefined ? state : { ...state, sync: { ...sync, lastChunk: undefined } },
      effects,
    ]
  },
}

/**
 * Ceph syncs every transaction, and handles no message or timer meanwhile.
 * Source: ceph src/mon/MonitorDBStore.h apply_transaction; src/mon/Paxos.cc Paxos::handle_begin, store_state.
 */
export const blockingSyncs = (syncMsOf: (mon: Monitor) => number): Watcher => ({
  stepped: (mon, _before, effects) => {
    const ms = syncMsOf(mon) * effects.filter(({ _tag }) => _tag === 'Write').length
    if (ms > 0) mon.process?.block(ms)
  },
})
