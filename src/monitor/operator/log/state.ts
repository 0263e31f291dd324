/** Lines queued for the cluster log, and the rate-limiting state of the health and refusal logs. */
import type { Fifo } from '#base/fifo.ts'
import type { RefusalKind } from '#ceph/auth/refusal.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { LoggedChecks } from '#service/health/log.ts'

export interface HealthLogState {
  readonly checks: LoggedChecks
  /** The overall health as last logged; undefined before the first time. */
  readonly overall: string | undefined
}

export interface RefusalLogState {
  /** Time of the first counted refusal, by `steadyMs`. */
  readonly sinceMs: number
  readonly counts: ReadonlyMap<RefusalKind, number>
}

export interface LogState {
  readonly clusterLogSeq: bigint
  /** This monitor's cluster log entries that have not been passed to the log service yet. */
  readonly logQueue: Fifo<LogEntry>
  readonly healthLog: HealthLogState
  readonly refusalLog: RefusalLogState
}
