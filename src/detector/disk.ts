/**
 * A monitor's own disk. A sync that hangs ends no commit, and one outside a quorum is part of none, so commit.ts sees neither. The disk is
 * on probation while its syncs are slow, and tests show when they are fast again.
 *
 * A disk returns by the measures that leave one out. Its probation restarts if it hangs, or if its tests fill the same bucket that late
 * commits fill. So a hard disk that is late with one sync in twenty returns, and one that is late with every second sync does not.
 *
 * Differs (timing): A monitor whose disk hangs or takes a second for each sync leaves the quorum while a majority has fast disks.
 * Ceph's monitor stays until a sync takes ten seconds.
 */
import { invariant } from '../base/assert.ts'
import { GRADE } from '../pre-vote/plan.ts'
import type { Situation } from './allowance.ts'
import { nextLevelMs } from './commit.ts'
import { afterFault, type Clock, isRunning, type Probation } from './probation.ts'
import {
  DISK_DELAY_FACTOR,
  DISK_RECOVERY_MS,
  DISK_REPORT_MS,
  LATE_LEVEL_MS,
  RECENT_SYNCS,
  ROUND_MS,
  SYNC_MS,
} from './tuning.ts'

export interface Disk {
  /** See DiskStatus in codec/type/peer-message.ts. */
  readonly status: 'well' | 'suspect' | 'slow' | 'withdrawn'
  /** The oldest durable write that was in progress in the last round, and for how long it has been the oldest. */
  readonly oldest: number | undefined
  readonly waitedMs: number
  /** The total time that durable writes have waited since the disk was last well, or fast for DISK_RECOVERY_MS. */
  readonly delayMs: number
  /** The time since a sync was last found slow. */
  readonly fastMs: number
  readonly lastSyncMs: number
  /** The last RECENT_SYNCS durations, and during a probation the bucket of late tests. Older recordings lack both. */
  readonly recentSyncsMs?: readonly number[]
  readonly levelMs?: number
  /** The last probation. */
  readonly probation: Probation | undefined
}

export const FAST_DISK: Disk = {
  status: 'well',
  oldest: undefined,
  waitedMs: 0,
  delayMs: 0,
  fastMs: 0,
  lastSyncMs: 0,
  probation: undefined,
}

export interface DiskRound {
  /** The oldest durable write in progress. */
  readonly oldest: number | undefined
  /** The time within which an ACCEPT is punctual in the current quorum; see commit.ts. */
  readonly limitMs: number
  /** Whether a slow disk would be put on probation, and whether the pre-vote has left this monitor out. */
  readonly mayLeave: boolean
  readonly isWithdrawn: boolean
}

export const gradeOfDisk = (clock: Clock, { probation, fastMs }: Disk): number => {
  if (!isRunning(clock, probation)) return GRADE.good
  return fastMs < DISK_RECOVERY_MS ? GRADE.faulty : GRADE.recovering
}

/** Whether this disk may be no faster than one on probation. */
export const isDiskSuspect = ({ status, waitedMs }: Disk): boolean => status !== 'well' || waitedMs > 0

export const afterSync = (disk: Disk, ms: number): Disk => ({
  ...disk,
  lastSyncMs: ms,
  recentSyncsMs: [...(disk.recentSyncsMs ?? []).slice(1 - RECENT_SYNCS), ms],
})

/** Whether the disk explains why its monitor's ACCEPTs take longer than `limitMs`. The last sync of an uneven disk may have been fast. */
export const explainsLateness = ({ lastSyncMs, recentSyncsMs = [] }: Disk, limitMs: number): boolean =>
  lastSyncMs >= limitMs || recentSyncsMs.filter((ms) => ms >= limitMs).length > 1

/** Begins or restarts the probation. */
export const afterSlowSync = (clock: Clock, disk: Disk): Disk => ({
  ...disk,
  fastMs: 0,
  levelMs: LATE_LEVEL_MS,
  probation: afterFault(clock, disk.probation, { cause: 'disk' }),
})

/** The disk after a round of ROUND_MS. */
export const afterDiskRound = (at: Situation, last: Disk, round: DiskRound): Disk => {
  const { oldest, limitMs, mayLeave } = round
  const waitedMs = oldest !== undefined && oldest === last.oldest ? last.waitedMs + ROUND_MS : 0
  const isOnProbation = isRunning(at, last.probation)
  const wasFast = last.status === 'well' || (isOnProbation && last.fastMs >= DISK_RECOVERY_MS)
  const delayMs = wasFast ? waitedMs : last.delayMs + Math.min(waitedMs, ROUND_MS)
  const fastMs = waitedMs >= SYNC_MS.fast ? 0 : last.fastMs + ROUND_MS
  const isLate = Math.max(waitedMs, last.lastSyncMs) >= Math.min(SYNC_MS.slow, limitMs)
  const levelMs = isOnProbation ? nextLevelMs(last.levelMs ?? LATE_LEVEL_MS, isLate, ROUND_MS) : 0
  invariant(levelMs >= 0 && levelMs <= LATE_LEVEL_MS, 'the level of a disk is out of bounds')
  const counted = { ...last, oldest, waitedMs, delayMs, fastMs, levelMs }
  const delayMsMax = Math.max(
    DISK_DELAY_FACTOR[at.isOverloaded ? 'overload' : 'usual'] * at.silenceMs,
    at.busyMs / 2,
  )
  const hangs = waitedMs >= SYNC_MS.slow && delayMs >= delayMsMax
  const isSlow = isOnProbation ? hangs || levelMs >= LATE_LEVEL_MS : mayLeave && hangs
  const disk = isSlow ? afterSlowSync(at, counted) : counted
  return { ...disk, status: nextStatus(at, disk, round) }
}

const nextStatus = (clock: Clock, disk: Disk, { isWithdrawn }: DiskRound): Disk['status'] => {
  const { status, waitedMs, delayMs, fastMs, probation, lastSyncMs } = disk
  if (isRunning(clock, probation)) return isWithdrawn ? 'withdrawn' : 'slow'
  if (status === 'well') return waitedMs >= SYNC_MS.slow ? 'suspect' : 'well'
  if (fastMs >= DISK_RECOVERY_MS && lastSyncMs < SYNC_MS.fast && waitedMs === 0) return 'well'
  return delayMs >= DISK_REPORT_MS || status === 'withdrawn' ? 'slow' : status
}
