/** Converts the monitor's options to PaxosOptions. */
import type { OptionsView } from '#ceph/config/view.ts'
import type { PaxosOptions } from '#consensus/paxos/state.ts'

const NO_LEASE_INFO = Buffer.alloc(0)

/** Reads the durations and trim limits of Paxos from Ceph's options. */
export const paxosOptions = (options: OptionsView, leaseInfo: Buffer = NO_LEASE_INFO): PaxosOptions => ({
  leaseInfo,
  leaseMs: options.ms('mon_lease'),
  leaseRenewFactor: options.float('mon_lease_renew_interval_factor'),
  leaseAckTimeoutFactor: options.float('mon_lease_ack_timeout_factor'),
  acceptTimeoutFactor: options.float('mon_accept_timeout_factor'),
  clockDriftAllowedMs: options.ms('mon_clock_drift_allowed'),
  versionsMin: BigInt(options.int('paxos_min')),
  trimMin: BigInt(options.int('paxos_trim_min')),
  trimMax: BigInt(options.int('paxos_trim_max')),
  compactsOnTrim: options.bool('mon_compact_on_trim'),
})
