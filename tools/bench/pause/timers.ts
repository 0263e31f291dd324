/** The sets of timers under which pauses are measured. Each applies to all daemons and clients, and to both monitor programs. */

export const TIMER_SETS = {
  default: {},
  short: {
    osd_heartbeat_grace: 3,
    osd_heartbeat_interval: 1,
    osd_mon_report_interval: 0,
    mds_beacon_grace: 3,
    mds_beacon_interval: 0.5,
    mds_beacon_mon_down_grace: 4,
    mon_client_ping_timeout: 2,
    mon_client_ping_interval: 0.5,
    mon_client_hunt_interval: 1,
    // With longer ticks than its grace period, ceph-mon would not replace an MDS (ceph src/mon/MDSMonitor.cc check_health).
    mon_tick_interval: 1,
  },
} as const satisfies Record<string, Record<string, number>>

/** Makes ceph-mon fail over quickly: its lease is as short as `monclave_lease`, and it proposes at once. */
export const SHORT_LEASE = {
  mon_lease: 0.4,
  mon_election_timeout: 0.4,
  paxos_propose_interval: 0.01,
  paxos_min_wait: 0.001,
}

export const confLines = (timers: Readonly<Record<string, number>>): readonly string[] =>
  Object.entries(timers).map(([name, value]) => `${name} = ${value}`)
