/** The lease options, as this monitor applies them. Units: milliseconds. */
import { optionNamed } from '#ceph/config/option.ts'
import type { Options } from '#ceph/config/options.ts'
import type { Turn } from '../core/turn.ts'
import { LEASE_MS_MAX } from './rule.ts'

/** The options from which Ceph's timeouts follow, with their defaults. */
const CEPH_TIMERS = [
  'mon_lease',
  'mon_lease_ack_timeout_factor',
  'mon_accept_timeout_factor',
  'mon_election_timeout',
].map((name) => [name, Number(optionNamed(name).default)] as const)

/** Whether this monitor uses the strict lease protocol, provided that all other members of its quorum support it. */
export const supportsStrictLeases = (options: Options): boolean => options.bool('monclave_strict_lease')

/**
 * Whether timers may be shorter than Ceph's: no monitor outside the quorum can still hold a lease under Ceph's protocol, and the operator
 * has not asked for longer ones.
 */
export const usesFastTimeouts = ({ state: { config, lease }, awakeMs }: Turn): boolean =>
  supportsStrictLeases(config.options) &&
  awakeMs >= lease.cautionUntilMs &&
  CEPH_TIMERS.every(([name, usual]) => config.options.float(name) <= usual)

export const leaseLengthMs = (options: Options): number =>
  Math.min(options.ms('monclave_lease'), LEASE_MS_MAX)

/** How many LEASE requests a leader sends during the length of one lease. */
const ROUNDS_PER_LEASE = 2

/** The interval that the last LEASE announces when no client reads: that of Paxos's own leases. A read then requests a new lease. */
const IDLE_ROUND_MS = 3000

export const roundMs = (options: Options, isIdle: boolean): number =>
  isIdle ? Math.max(IDLE_ROUND_MS, leaseLengthMs(options)) : leaseLengthMs(options) / ROUNDS_PER_LEASE
