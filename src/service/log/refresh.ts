/**
 * Updates the summary from the store: the newest full summary, then the lines of each later version. Every new line is
 * also written to this monitor's cluster log destinations, such as its file.
 *
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::update_from_paxos.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { decodeLogSummary, type LogEntry, type LogSummary } from '#ceph/codec/type/log-entry.ts'
import type { ServiceEffect, Context } from '../contract.ts'
import type { LogState } from './state.ts'
import { entryKey, entryKeys, withVersion } from './summary.ts'
import { readLogValue } from './value.ts'

export const updateFromPaxos = (context: Context, state: LogState): LogState => {
  const { store, options } = context
  const firstCommitted = store.u64('logm', 'first_committed')
  const lastCommitted = store.u64('logm', 'last_committed')
  if (lastCommitted === state.lastCommitted)
    return firstCommitted === state.firstCommitted ? state : { ...state, firstCommitted, fresh: [] }
  const tailMax = options.int('mon_log_max_summary')
  let summary = loadLatestFullSummary(context, state.summary)
  const fresh: LogEntry[] = []
  while (summary.version < lastCommitted) {
    const value = readLogValue(store, summary.version + 1n)
    // The first version in the format of release 17 repeats the lines of the old summary; they must not be written twice.
    const oldKeys = value.keptFrom && summary.tailByChannel.size > 0 ? entryKeys(summary) : undefined
    summary = withVersion(summary, value, tailMax)
    for (const entry of value.entries) if (oldKeys?.has(entryKey(entry)) !== true) fresh.push(entry)
  }
  return { firstCommitted, lastCommitted, summary, fresh }
}

const loadLatestFullSummary = ({ store }: Context, current: LogSummary): LogSummary => {
  const version = store.u64('logm', 'full_latest')
  if (version <= current.version) return current
  const bytes = store.get('logm', `full_${version}`)
  invariant(bytes !== undefined, `log summary ${version} is committed, but missing in the store`)
  const summary = decodeWhole(decodeLogSummary, bytes)
  invariant(E.isRight(summary), `log summary ${version} in the store cannot be decoded`)
  return summary.right
}

/** Effects that write the newly committed lines to this monitor's cluster log destinations. */
export const writeCommittedLines = (context: Context, before: LogState): readonly ServiceEffect[] => {
  const { fresh } = context.services.logm
  return fresh === before.fresh ? [] : fresh.map((entry) => ({ _tag: 'WriteClusterLog', entry }))
}
