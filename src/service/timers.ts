/**
 * The timers that a leader hands over to its successors; monitor/commit/leader/timers.ts stores them. The name of a timer identifies what it waits
 * for, such as one outage of one OSD, so that a timer whose cause has ended is never resumed.
 */
import type { Context, ServicePendings } from './contract.ts'

/** A name, and when the timer started, on the `steadyMs` clock. */
export type Timer = readonly [name: string, sinceMs: number]

interface InheritedTimers {
  readonly sinceMs: ReadonlyMap<string, number>
  /** False after minutes without a leader that stores its timers: daemons then need their whole grace period to reconnect. */
  readonly isRecent: boolean
  /** Whether, in addition, no ceph-mon can have led meanwhile, and received beacons that the timers do not reflect. */
  readonly isComplete: boolean
}

export interface ServiceTimers {
  /** The timers that are running on a leader that has been active since `activeMs`. A stable, healthy cluster has none. */
  readonly running: (context: Context, pendings: ServicePendings, activeMs: number) => readonly Timer[]
  /** What a successor must know besides the timers. Each note is stored as a timer of age 0, and causes a commit only when it changes. */
  readonly notes?: (context: Context, pendings: ServicePendings) => readonly string[]
  /** Continues the timers on a leader that is becoming active. */
  readonly resume: (
    context: Context,
    pendings: ServicePendings,
    inherited: InheritedTimers,
  ) => ServicePendings
}

export const timerIfSet = (name: string, sinceMs: number | undefined): readonly Timer[] =>
  sinceMs === undefined ? [] : [[name, sinceMs]]
