/** How long a quorum member may be silent before it counts as unreachable. docs/leases.md lists the cases in a table. */

/** This many flaps do not change the timeout. Each further flap multiplies it by BACKOFF_FACTOR. */
export const FLAPS_TOLERATED = 1
const BACKOFF_FACTOR = 4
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
  /** Recent flaps of any monitor. */
  readonly flapCount: number
  /** The round-trip time to the silent monitor; 0 if it has not been measured. */
  readonly roundTripMs: number
  /** How long the size of the cluster may keep a monitor busy; see overload.ts. */
  readonly maxBusyMs: number
}

/** Returns the longest applicable timeout, capped at Ceph's timeout. */
export const silenceTimeoutMs = (inputs: TimeoutInputs): number => {
  const { silenceMs, cephTimeoutMs, flapCount, roundTripMs, maxBusyMs } = inputs
  if (!inputs.usesFastTimeouts || inputs.isOverloaded) return cephTimeoutMs
  const backoffMs = silenceMs * BACKOFF_FACTOR ** Math.max(0, flapCount - FLAPS_TOLERATED)
  return Math.min(Math.max(backoffMs, ROUND_TRIPS * roundTripMs, maxBusyMs), cephTimeoutMs)
}
