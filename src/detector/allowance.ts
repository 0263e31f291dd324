/**
 * How late a monitor may be because it is busy, not faulty.
 *
 * In overload, thousands of daemons and clients log in, boot or report failures, as after a power failure. They spread over all monitors,
 * and an election would only add to the work, so Ceph's timeouts apply.
 */
import type { Clock } from './probation.ts'
import {
  BULK,
  COMMON_LAG_FACTOR,
  DECAY,
  LAG_MS_MAX,
  LATE_MS,
  OVERLOAD,
  OWN_LAG,
  ROUND_MS,
  SLACK_MS_MAX,
} from './tuning.ts'

export interface Load {
  /** When the leaky bucket of logins and OSDs' requests will be empty. */
  readonly overloadDrainedMs: number
  /** The recent maxima of a round's lateness, and of a received message's transfer time. */
  readonly lagMs: number
  readonly transferMs: number
}

export const NO_LOAD: Load = { overloadDrainedMs: 0, lagMs: 0, transferMs: 0 }

/** What the detector knows of its monitor. */
export interface Situation extends Clock {
  /** monclave_silence, and Ceph's timeout of a lease. */
  readonly silenceMs: number
  readonly cephTimeoutMs: number
  readonly isOverloaded: boolean
  /** How long the size of the cluster may keep a monitor busy: its heap grows with the maps, which it sends to all sessions. */
  readonly busyMs: number
  /** With the lateness of the current round. */
  readonly load: Load
  /** The lag that a majority of the monitors has at least. A minority cannot raise it. */
  readonly majorityLagMs: number
}

export const afterLoadEvent = (load: Load, nowMs: number): Load => ({
  ...load,
  overloadDrainedMs: Math.min(
    Math.max(load.overloadDrainedMs, nowMs) + OVERLOAD.eventMs,
    nowMs + OVERLOAD.levelMs + SLACK_MS_MAX,
  ),
})

export const isFlooded = (load: Load, nowMs: number): boolean =>
  load.overloadDrainedMs - nowMs > OVERLOAD.levelMs

export const transferMsOf = (bytes: number): number =>
  bytes < BULK.bytesMin ? 0 : Math.min(bytes / BULK.bytesPerMs, SLACK_MS_MAX)

/** The load after a round of `lengthMs` that is `lateMs` late. */
export const afterLag = (load: Load, lengthMs: number, lateMs: number): Load => {
  const share = DECAY ** (lengthMs / ROUND_MS)
  const lagMs = Math.max(share * load.lagMs, Math.min(lateMs, LAG_MS_MAX))
  return { ...load, lagMs, transferMs: share * load.transferMs }
}

/** How much delay this monitor's own load explains; heartbeats carry it. A leader has more work than its peons. */
export const ownSlackMs = ({ isOverloaded, load, busyMs }: Situation): number =>
  isOverloaded
    ? SLACK_MS_MAX
    : Math.max(Math.min(OWN_LAG.factor * load.lagMs, OWN_LAG.slackMsMax + busyMs), load.transferMs)

/** How long any monitor may pause, because all are short of CPU time or overloaded. */
export const commonSlackMs = ({ isOverloaded, majorityLagMs }: Situation): number =>
  isOverloaded ? Infinity : COMMON_LAG_FACTOR * Math.max(0, majorityLagMs - LATE_MS)

/** How late the given kind of message may be, from a peer that has announced `peerSlackMs`. */
export const allowanceMs = (
  at: Situation,
  kind: 'echo' | 'heartbeat' | 'accept',
  peerSlackMs: number,
): number => {
  switch (kind) {
    case 'echo':
      return Math.max(commonSlackMs(at), peerSlackMs, at.busyMs)
    case 'heartbeat':
      return Math.max(commonSlackMs(at), peerSlackMs, ownSlackMs(at))
    case 'accept':
      // A member's own pauses delay clients too, so only its overload, large messages and large maps excuse it.
      return Math.max(commonSlackMs(at), peerSlackMs - OWN_LAG.slackMsMax, OWN_LAG.factor * at.majorityLagMs)
  }
}
