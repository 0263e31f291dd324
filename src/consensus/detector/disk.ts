/**
 * Judges a monitor's own disk. An fsync that takes the pace's `silenceMs` or longer is a stall. Once an fsync has lasted for the monitor's
 * timeout, the disk counts as hanging until that fsync ends.
 *
 * Differs (timing): A monitor whose disk hangs leaves the quorum after its timeout, if the others are a majority, and returns when the
 * fsync has ended. Ceph's monitor stays until an fsync takes ten seconds.
 */
import type { Pace } from './pace.ts'
import { afterStall, type Clock, longestBeforeMs, type Stalls, timeoutMs } from './stall.ts'
import { SMOOTHING } from './tuning.ts'

export interface Disk {
  /** How long the fsync in progress had lasted at the time `countedMs`. */
  readonly waitedMs: number
  readonly countedMs: number
  readonly hangs: boolean
  readonly stalls: Stalls
  /** The moving average of the time that a durable write takes. */
  readonly syncMs: number
}

export const FAST_DISK: Disk = { waitedMs: 0, countedMs: -Infinity, hangs: false, stalls: [], syncMs: 0 }

/**
 * How long the fsync in progress has lasted. Writes may share an fsync, or wait for one. A pause of this process is not the disk's fault,
 * so it counts as at most one round.
 */
const waitedAt = ({ nowMs }: Clock, pace: Pace, disk: Disk, sinceMs: number): number =>
  disk.waitedMs + Math.min(nowMs - Math.max(disk.countedMs, sinceMs), pace.roundMs)

/** The disk after a durable write that was issued at `sinceMs`. */
export const afterSync = (clock: Clock, pace: Pace, disk: Disk, sinceMs: number): Disk => {
  const waitedMs = waitedAt(clock, pace, disk, sinceMs)
  return {
    waitedMs: 0,
    countedMs: clock.nowMs,
    hangs: false,
    stalls: disk.hangs || waitedMs >= pace.silenceMs ? afterStall(clock, disk.stalls, waitedMs) : disk.stalls,
    syncMs: disk.syncMs + SMOOTHING * (clock.nowMs - sinceMs - disk.syncMs),
  }
}

interface DiskRound {
  /** When the oldest durable write in progress was issued. */
  readonly sinceMs: number
  /** The longest recent stall of this monitor that its peers have seen. */
  readonly otherStallMs: number
}

/** The disk after a round of the pace in which an fsync is in progress. */
export const afterDiskRound = (clock: Clock, pace: Pace, disk: Disk, round: DiskRound): Disk => {
  const waitedMs = waitedAt(clock, pace, disk, round.sinceMs)
  const stallsMs = [longestBeforeMs(clock, disk.stalls, waitedMs), round.otherStallMs]
  const hangs = disk.hangs || waitedMs >= timeoutMs(clock, pace, pace.silenceMs, stallsMs)
  return { ...disk, waitedMs, countedMs: clock.nowMs, hangs }
}
