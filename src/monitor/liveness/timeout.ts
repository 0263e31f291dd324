/** How long a quorum member may be silent before it counts as unreachable. docs/leases.md lists the cases in a table. */
import { supportsStrictLeases } from '../lease/option.ts'
import { linkTo } from '../link/state.ts'
import type { Turn } from '../turn.ts'
import { isOverloaded, maxBusyMs } from './overload.ts'
import { isRunning } from '../link/probation.ts'
import { commonSlackMs } from '../link/lag.ts'

/** Each relapse of a member's link multiplies the timeout by BACKOFF_FACTOR, for BACKOFF_MS after its last outage. */
const BACKOFF_FACTOR = 4
const BACKOFF_MS = 60_000
/** A distant monitor may be silent for this many round trips: TCP needs several to transfer a large value. */
const ROUND_TRIPS = 5

export interface TimeoutInputs {
  /** monclave_silence. */
  readonly silenceMs: number
  /** mon_lease times mon_lease_ack_timeout_factor. */
  readonly cephTimeoutMs: number
  /** False while a monitor may be serving reads under Ceph's lease protocol. */
  readonly usesFastTimeouts: boolean
  readonly isOverloaded: boolean
  /** The relapses of a flapping monitor that is in the quorum because it is needed. Another election would not replace it. */
  readonly relapses: number
  /** The round-trip time to the silent monitor; 0 if it has not been measured. */
  readonly roundTripMs: number
  /** How long the size of the cluster, or a common shortage of CPU time, may keep a monitor busy; see overload.ts and link/lag.ts. */
  readonly maxBusyMs: number
}

/** Whether timers may be shorter than Ceph's: no monitor outside the quorum can still hold a lease under Ceph's protocol. */
export const usesFastTimeouts = (turn: Turn): boolean =>
  supportsStrictLeases(turn.state.config.options) && turn.awakeMs >= turn.state.lease.cautionUntilMs

export const timeoutInputs = (turn: Turn, rank: number): TimeoutInputs => {
  const { config, pings, quorum } = turn.state
  const { options } = config
  const flapping = linkTo(turn.state, rank).probations.find(({ cause }) => cause === 'outages')
  const isNeeded = flapping !== undefined && isRunning(turn, flapping) && quorum.ranks.includes(rank)
  return {
    silenceMs: options.ms('monclave_silence'),
    cephTimeoutMs: options.ms('mon_lease') * options.float('mon_lease_ack_timeout_factor'),
    usesFastTimeouts: usesFastTimeouts(turn),
    isOverloaded: isOverloaded(turn),
    relapses: isNeeded && turn.awakeMs - flapping.sinceMs < BACKOFF_MS ? flapping.relapses : 0,
    roundTripMs: pings.roundTripMs.get(rank) ?? 0,
    maxBusyMs: Math.max(maxBusyMs(turn), commonSlackMs(turn)),
  }
}

/** Returns the longest applicable timeout, capped at Ceph's timeout. */
export const silenceTimeoutMs = (inputs: TimeoutInputs): number => {
  const { silenceMs, cephTimeoutMs, relapses, roundTripMs, maxBusyMs } = inputs
  if (!inputs.usesFastTimeouts || inputs.isOverloaded) return cephTimeoutMs
  const backoffMs = silenceMs * BACKOFF_FACTOR ** relapses
  return Math.min(Math.max(backoffMs, ROUND_TRIPS * roundTripMs, maxBusyMs), cephTimeoutMs)
}
