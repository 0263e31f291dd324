/**
 * The timers that a leader hands over to its successors; monitor/commit/leader/timers.ts stores them. The name of a timer identifies what it waits
 * for, such as one outage of one OSD, so that a timer whose cause has ended is never resumed.
 */
import type { Context, ServicePendings } from '../contract.ts'

/** A name, and when the timer started, on the `steadyMs` clock. */
export type Timer = readonly [name: string, sinceMs: number]

export interface InheritedTimers {
  readonly sinceMs: ReadonlyMap<string, number>
  /** False after minutes without a leader that stores its timers. */
  readonly isRecent: boolean
  /** Whether, in addition, no ceph-mon can have led meanwhile, and received messages that the timers do not reflect. */
  readonly isComplete: boolean
}

export interface ServiceTimers {
  /** The timers that are running on the leader. A stable, healthy cluster has none. */
  readonly running: (context: Context, pendings: ServicePendings) => readonly Timer[]
  /** Continues the timers on a leader that is becoming active. */
  readonly resume: (
    context: Context,
    pendings: ServicePendings,
    inherited: InheritedTimers,
  ) => ServicePendings
}

export const timerIfSet = (name: string, sinceMs: number | undefined): readonly Timer[] =>
  sinceMs === undefined ? [] : [[name, sinceMs]]

/** These begin the names of the timers that a daemon's next beacon ends; see beacon-timeout.ts. */
export const UNHEARD = 'unheard'
export const SILENT = 'silent'

export const isEndedByBeacon = (name: string): boolean => name.startsWith(UNHEARD) || name.startsWith(SILENT)
