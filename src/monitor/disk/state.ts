/** The fsync latency of this monitor's disk, and the status of its peers' disks. Units: milliseconds; times are `awakeMs`. */
import type { DiskStatus } from '../../codec/type/peer-message.ts'
import type { SlowDisks } from '../../service/health/slow-disk.ts'
import { GRADE } from '../../pre-vote/plan.ts'
import { isRunning, type Probation } from '../link/probation.ts'
import { isWithdrawn } from '../link/state.ts'
import type { MonitorState } from '../state.ts'
import type { Turn } from '../turn.ts'

export interface DiskLatency {
  readonly status: DiskStatus
  /** Whether the `disk` timer is running. */
  readonly isWatched: boolean
  /** The oldest durable write that was in progress in the last round, and for how long it has been the oldest. */
  readonly oldest: number | undefined
  readonly waitedMs: number
  /** The total time that durable writes have waited since the status was last `well`. */
  readonly delayMs: number
  /** The time since a durable write was last found waiting for FAST_SYNC_MS or longer. */
  readonly fastMs: number
  /** The duration of the last durable write; updated only while the status is not `well` or a peer waits for a disk test. */
  readonly lastSyncMs: number
  /** When the status was last sent to the peers. */
  readonly statusSentMs: number
  /** The last probation. */
  readonly probation: Probation | undefined
  /** Names of the peers that get DiskIsFast if this monitor's next fsync is fast. */
  readonly requesters: ReadonlySet<string>
  /** The monitors whose disks are slow, this one included. */
  readonly slow: SlowDisks
}

export const FAST_DISK: DiskLatency = {
  status: 'well',
  isWatched: false,
  oldest: undefined,
  waitedMs: 0,
  delayMs: 0,
  fastMs: 0,
  lastSyncMs: 0,
  statusSentMs: -Infinity,
  probation: undefined,
  requesters: new Set(),
  slow: new Map(),
}

/** A disk on probation is `faulty` for so long after it was last found slow. */
const FAULTY_MS = 1000

export const gradeOfDisk = (turn: Turn): number => {
  const { probation, fastMs } = turn.state.diskLatency
  if (!isRunning(turn, probation)) return GRADE.good
  return fastMs < FAULTY_MS ? GRADE.faulty : GRADE.recovering
}

/** Whether this disk may be no faster than that of a peer on probation. */
export const isDiskSuspect = ({ diskLatency }: MonitorState): boolean =>
  diskLatency.status !== 'well' || diskLatency.waitedMs > 0

/** Whether this monitor is left out because of its disk. It then handles no message that might need the disk. */
export const isWithdrawnForDisk = (state: MonitorState): boolean =>
  isWithdrawn(state) && state.diskLatency.status === 'withdrawn'

/** The reason that a withdrawn monitor gives when it closes client connections. */
export const WITHDRAWN_REASON = 'this monitor has left the quorum because its disk is slow'
