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
  /** Continues the timers on a leader that is becoming active. */
  readonly resume: (
    context: Context,
    pendings: ServicePendings,
    inherited: InheritedTimers,
  ) => ServicePendings
}

export const timerIfSet = (name: string, sinceMs: number | undefined): readonly Timer[] =>
  sinceMs === undefined ? [] : [[name, sinceMs]]

/** The beacon timeouts of the managers or metadata servers from which this leader has not heard yet. */
export const beaconTimers = (
  service: 'mgr' | 'mdsmap',
  gidsOf: (context: Context) => readonly bigint[],
): ServiceTimers => ({
  running: (_context, pendings, activeMs) =>
    [...pendings[service].leaderState.beacons]
      .filter(([, atMs]) => atMs <= activeMs)
      .map(([gid, atMs]) => [`${service} ${gid}`, atMs]),
  resume: (context, pendings, { sinceMs, isRecent }) => {
    const { steadyMs } = context
    const beacons = new Map(
      gidsOf(context).map((gid) => [
        gid,
        (isRecent ? sinceMs.get(`${service} ${gid}`) : undefined) ?? steadyMs,
      ]),
    )
    return { ...pendings, [service]: { ...pendings[service], leaderState: { beacons, tickMs: steadyMs } } }
  },
})
