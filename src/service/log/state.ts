/** Committed state and pending change of the log service. */
import { EMPTY_FIFO, type Fifo, fifoPush } from '#base/fifo.ts'
import { withEntry } from '#base/ordered.ts'
import { EMPTY_LOG_SUMMARY, type LogEntry, type LogSummary } from '#ceph/codec/type/log-entry.ts'
import type { Committed } from '../proposal/committed.ts'
import { entryKey } from './summary.ts'

export interface LogState extends Committed {
  /** The summary at version `lastCommitted`. */
  readonly summary: LogSummary
  /** Lines that the last refresh added, for the log file. */
  readonly fresh: readonly LogEntry[]
}

export interface LogPending {
  /** The pending entries, in the order of arrival. */
  readonly entries: Fifo<LogEntry>
  /** The `entryKey` of each pending entry. */
  readonly keys: ReadonlyMap<string, true>
}

export const NO_LOG_PENDING: LogPending = { entries: EMPTY_FIFO, keys: new Map() }

/** Returns `pending` with `entry` appended. */
export const withLogEntry = ({ entries, keys }: LogPending, entry: LogEntry): LogPending => ({
  entries: fifoPush(entries, entry),
  keys: withEntry(keys, entryKey(entry), true),
})

export const INITIAL_LOG_STATE: LogState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  summary: EMPTY_LOG_SUMMARY,
  fresh: [],
}
