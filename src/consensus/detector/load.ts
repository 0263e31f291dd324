/**
 * What a monitor measures of its own load; pace.ts derives the timeouts from it.
 *
 * In _overload_, thousands of daemons and clients log in, boot or report failures, as after a power failure.
 *
 * A monitor is _starved_ when its rounds keep being later than they are long. For example, rounds of 200 ms that are each 700 ms late fill
 * the bucket in six rounds. Once it sheds work, most rounds are punctual again although the shortage of CPU time lasts. So starvation ends
 * only after a minute without a late round. If the shortage still lasts then, the first late rounds bring it back.
 */
import { BULK, DECAY, LAG_MS_MAX, OVERLOAD, ROUND_MS, SLACK_MS_MAX, STARVATION } from './tuning.ts'

export interface Load {
  /** When the leaky bucket of logins and OSDs' requests will be empty. */
  readonly overloadDrainedMs: number
  /** The recent maxima of a round's lateness, and of a received message's transfer time. */
  readonly lagMs: number
  readonly transferMs: number
  /** A leaky bucket, which the lateness of rounds fills and their lengths drain, and the time since the last sign of starvation. */
  readonly starvationMs: number
  readonly calmMs: number
}

export const NO_LOAD: Load = {
  overloadDrainedMs: 0,
  lagMs: 0,
  transferMs: 0,
  starvationMs: 0,
  calmMs: Infinity,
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

export const isStarved = ({ calmMs }: Load): boolean => calmMs < STARVATION.holdMs

export const transferMsOf = (bytes: number): number =>
  bytes < BULK.bytesMin ? 0 : Math.min(bytes / BULK.bytesPerMs, SLACK_MS_MAX)

/** The load after a round of `lengthMs` that is `lateMs` late. */
export const afterLateness = (last: Load, lengthMs: number, lateMs: number): Load => {
  const share = DECAY ** (lengthMs / ROUND_MS)
  const levelMs = Math.max(0, last.starvationMs + Math.min(lateMs, STARVATION.lateMsMax) - lengthMs)
  const isRelapse = last.calmMs < STARVATION.holdMs + STARVATION.relapseWindowMs
  const starves =
    levelMs >= STARVATION.levelMs[isRelapse ? 'relapse' : 'first'] || (isStarved(last) && lateMs >= ROUND_MS)
  return {
    overloadDrainedMs: last.overloadDrainedMs,
    lagMs: Math.max(share * last.lagMs, Math.min(lateMs, LAG_MS_MAX)),
    transferMs: share * last.transferMs,
    starvationMs: starves ? 0 : levelMs,
    calmMs: starves ? 0 : last.calmMs + lengthMs,
  }
}
