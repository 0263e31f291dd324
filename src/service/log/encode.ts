/**
 * Encodes pending lines as the operations of a proposal. The summary is written only at intervals. From release 17 on each line has
 * its own key, and the oldest lines of a channel are erased when it has more than mon_log_max.
 *
 * Differs (output): In release 16 too, the summary of the cluster log is stored only at intervals. Ceph 16 writes it, about 18 kB, with
 *   every version. Its monitors read such a store; one that restarts appends the lines since the last summary to its log file again.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::encode_pending, encode_full, should_stash_full.
 */
import { fifoItems } from '#base/fifo.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { encodeLogEntry, encodeLogSummary, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { compareUtime } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { erase, put, type Op } from '#ceph/store/transaction.ts'
import type { Context } from '../contract.ts'
import { putFull, putNoHealth, putVersion } from '../proposal/encode.ts'
import { lineKey } from './line.ts'
import type { LogPending } from './state.ts'
import { NO_LINES } from './summary.ts'
import { logValueBytes } from './value.ts'

export const encodePending = (context: Context, pending: LogPending): readonly Op[] => {
  const entries = fifoItems(pending.entries)
  const encode = context.release >= SINCE.logByChannel ? encodeLines : encodeVersion
  return [...(isSummaryDue(context) ? summaryOps(context) : []), ...encode(context, entries)]
}

// Sorts the lines of all senders by time; lines with the same time stay in the order of arrival.
const sortByTime = (entries: readonly LogEntry[]): readonly LogEntry[] =>
  [...entries].sort((a, b) => compareUtime(a.stamp, b.stamp))

const encodeVersion = (context: Context, entries: readonly LogEntry[]): readonly Op[] =>
  putVersion(context, 'logm', nextVersion(context), logValueBytes({ entries: sortByTime(entries) }))

const nextVersion = ({ services }: Context): bigint => services.logm.lastCommitted + 1n

const summaryOps = ({ services }: Context): readonly Op[] => {
  const { summary } = services.logm
  return putFull(
    'logm',
    summary.version,
    toBytes((w) => encodeLogSummary(w, summary)),
  )
}

const encodeLines = (context: Context, entries: readonly LogEntry[]): readonly Op[] => {
  const { summary } = context.services.logm
  // After an upgrade, the first version in this format moves the lines of the pre-Quincy summary to their own keys.
  const legacyEntries = sortedEntries(summary.tailByChannel, byBytes).flatMap(([, tail]) =>
    tail.map(([, entry]) => entry),
  )
  const lines = sortByTime([...entries, ...legacyEntries])
  const ends = new Map<string, bigint>()
  const lineOps = lines.map((entry) => {
    const { channel } = entry
    const number = ends.get(channel) ?? summary.index?.bounds.get(channel)?.end ?? NO_LINES.end
    ends.set(channel, number + 1n)
    return put(
      'logm',
      lineKey(channel, number),
      toBytes((w) => encodeLogEntry(w, entry)),
    )
  })
  const { keptFrom, ops } = pruneChannels(context)
  return [
    ...lineOps,
    ...ops,
    ...putVersion(context, 'logm', nextVersion(context), logValueBytes({ entries: lines, keptFrom })),
    ...putNoHealth(context, 'logm'),
  ]
}

const pruneChannels = ({
  services,
  options,
}: Context): { readonly keptFrom: ReadonlyMap<string, bigint>; readonly ops: readonly Op[] } => {
  const linesMax = BigInt(options.int('mon_log_max'))
  const { index } = services.logm.summary
  const bounds = index === undefined ? [] : sortedEntries(index.bounds, byBytes)
  const overLimit = bounds.filter(([, { first, end }]) => end - first > linesMax)
  return {
    keptFrom: new Map(overLimit.map(([channel, { end }]) => [channel, end - linesMax])),
    ops: overLimit.flatMap(([channel, { first, end }]) =>
      Array.from({ length: Number(end - linesMax - first) }, (_, i) =>
        erase('logm', lineKey(channel, first + BigInt(i))),
      ),
    ),
  }
}

const isSummaryDue = ({ services, options, store }: Context): boolean => {
  const interval = Math.min(options.int('mon_log_full_interval'), options.int('mon_max_log_epochs'))
  return services.logm.lastCommitted - store.u64('logm', 'full_latest') > BigInt(interval)
}
