/**
 * A monitor's own disk. It stalls when a sync takes the pace's `silenceMs` or longer, and is on probation while it keeps stalling. Outside a
 * quorum, tests show when that has ended.
 *
 * Differs (timing): A monitor whose disk hangs or takes a second for each sync leaves the quorum while a majority has fast disks.
 * Ceph's monitor stays until a sync takes ten seconds.
 */
import { GRADE } from '../pre-vote/plan.ts'
import type { Pace } from './pace.ts'
import { afterFault, type Clock, isRunning, type Probation } from './probation.ts'
import { DISK, SMOOTHING } from './tuning.ts'

export interface Disk {
  /** See DiskStatus in codec/type/peer-message.ts. */
  readonly status: 'well' | 'suspect' | 'slow' | 'withdrawn'
  /** How long the sync in progress had lasted at the time `countedMs`. */
  readonly waitedMs: number
  readonly countedMs: number
  /** Whether a sync has stalled, and none has been faster since. */
  readonly isStalling: boolean
  /** When the last stall ended, and the total of that and earlier stalls since the disk was last fast for DISK.recoveryMs. */
  readonly stalledMs: number
  readonly delayMs: number
  /** The moving average of the time that a durable write takes. */
  readonly syncMs: number
  /** The last probation. */
  readonly probation: Probation | undefined
}

export const FAST_DISK: Disk = {
  status: 'well',
  waitedMs: 0,
  countedMs: -Infinity,
  isStalling: false,
  stalledMs: -Infinity,
  delayMs: 0,
  syncMs: 0,
  probation: undefined,
}

interface DiskRound {
  /** When the oldest durable write in progress was issued. */
  readonly sinceMs: number | undefined
  /** Whether a disk that keeps stalling would be put on probation, and whether the pre-vote has left this monitor out. */
  readonly mayLeave: boolean
  readonly isWithdrawn: boolean
}

export const gradeOfDisk = (clock: Clock, { probation }: Disk): number => {
  if (probation === undefined || !isRunning(clock, probation)) return GRADE.good
  return clock.nowMs - probation.sinceMs < DISK.recoveryMs ? GRADE.faulty : GRADE.recovering
}

/** Whether this disk may be no faster than one on probation. */
export const isDiskSuspect = ({ status, waitedMs }: Disk, { roundMs }: Pace): boolean =>
  status !== 'well' || waitedMs >= roundMs

/** A slow pace excuses a member's disk, but ends no probation: both would only cause an election. */
const stallMs = (clock: Clock, pace: Pace, disk: Disk): number =>
  isRunning(clock, disk.probation) ? pace.silenceMsMin : pace.silenceMs

/** How long the sync in progress has lasted. Of a pause of this process, at most one round counts. */
const waitedAt = ({ nowMs }: Clock, pace: Pace, disk: Disk, sinceMs: number): number =>
  disk.waitedMs + Math.min(nowMs - Math.max(disk.countedMs, sinceMs), pace.roundMs)

/** The disk after a durable write that was issued at `sinceMs`. Writes may share a sync, so only a short write shows that it is fast. */
export const afterSync = (clock: Clock, pace: Pace, disk: Disk, sinceMs: number): Disk => {
  const { nowMs } = clock
  const waitedMs = waitedAt(clock, pace, disk, sinceMs)
  const limitMs = stallMs(clock, pace, disk)
  const hasStalled = waitedMs >= limitMs
  return {
    ...disk,
    waitedMs: 0,
    countedMs: nowMs,
    isStalling: hasStalled || (disk.isStalling && nowMs - sinceMs >= limitMs),
    stalledMs: hasStalled ? nowMs : disk.stalledMs,
    delayMs: disk.delayMs + (hasStalled ? waitedMs : 0),
    syncMs: disk.syncMs + SMOOTHING * (nowMs - sinceMs - disk.syncMs),
  }
}

/** The disk after a round of the pace. */
export const afterDiskRound = (clock: Clock, pace: Pace, last: Disk, round: DiskRound): Disk => {
  const waitedMs = round.sinceMs === undefined ? 0 : waitedAt(clock, pace, last, round.sinceMs)
  const limitMs = stallMs(clock, pace, last)
  const hangs = waitedMs >= limitMs
  const isStalling = hangs || last.isStalling
  const isFast = !isStalling && clock.nowMs - waitedMs - last.stalledMs >= DISK.recoveryMs
  const delayMs = isFast ? 0 : last.delayMs
  const totalMs = delayMs + (hangs ? waitedMs : 0)
  const keepsStalling = isStalling && totalMs >= DISK.delayFactor * limitMs
  const probation =
    keepsStalling && (round.mayLeave || isRunning(clock, last.probation))
      ? afterFault(clock, last.probation, { cause: 'disk' })
      : last.probation
  const disk = { ...last, waitedMs, countedMs: clock.nowMs, isStalling, delayMs, probation }
  if (isRunning(clock, probation)) return { ...disk, status: round.isWithdrawn ? 'withdrawn' : 'slow' }
  if (isFast) return { ...disk, status: 'well' }
  const isReported = totalMs >= DISK.reportMs || last.status === 'slow' || last.status === 'withdrawn'
  return { ...disk, status: isReported ? 'slow' : 'suspect' }
}
