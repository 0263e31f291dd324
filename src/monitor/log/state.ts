/** Lines queued for the cluster log, and the rate-limiting state of the health and refusal logs. */
import type { Fifo } from '../../base/fifo.ts'
import type { LogEntry } from '../../codec/type/log-entry.ts'
import type { HealthLogState } from './health-log.ts'
import type { RefusalLogState } from './refusal-log.ts'

export interface LogState {
  readonly clusterLogSeq: bigint
  /** This monitor's cluster log entries that have not been passed to the log service yet. */
  readonly logQueue: Fifo<LogEntry>
  readonly healthLog: HealthLogState
  readonly refusalLog: RefusalLogState
}
