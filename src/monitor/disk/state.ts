/** The fsync latency of this monitor's disk, and the status of its peers' disks. Units: milliseconds; times are `awakeMs`. */
import type { DiskStatus } from '../../codec/type/peer-message.ts'
import type { SlowDisks } from '../../service/health/slow-disk.ts'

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
  /** The number of consecutive withdrawals, and when this monitor last rejoined. */
  readonly withdrawals: number
  readonly returnedMs: number
  /** When this monitor withdrew, or a peer last reported that it is in a quorum. */
  readonly quorumSeenMs: number
  /** Until this time the monitor does not withdraw, because its peers have formed no quorum without it. */
  readonly neededUntilMs: number
  /** Name → when that peer last reported that its disk is fast. */
  readonly fastPeers: ReadonlyMap<string, number>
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
  withdrawals: 0,
  returnedMs: -Infinity,
  quorumSeenMs: -Infinity,
  neededUntilMs: -Infinity,
  fastPeers: new Map(),
  requesters: new Set(),
  slow: new Map(),
}

/** Whether this monitor stays out of the quorum, and serves no clients. */
export const isWithdrawn = ({ diskLatency }: { readonly diskLatency: DiskLatency }): boolean =>
  diskLatency.status === 'withdrawn'

/** The reason that a withdrawn monitor gives when it closes client connections. */
export const WITHDRAWN_REASON = 'this monitor has left the quorum because its disk is slow'
