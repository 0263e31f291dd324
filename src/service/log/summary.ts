/**
 * The log summary holds the newest lines of each channel, for `log last` and to detect duplicates. From release 17 on the lines are in the
 * store, and the summary contains only their numbers and keys.
 *
 * Source: ceph src/common/LogEntry.h LogSummary; src/mon/LogMonitor.cc LogMonitor::update_from_paxos.
 */
import { memoize } from '#base/memo.ts'
import { lastItems } from '#base/ordered.ts'
import type { LogBounds, LogEntry, LogEntryKey, LogIndex, LogSummary } from '#ceph/codec/type/log-entry.ts'
import type { LogValue } from './value.ts'

/** Returns a key that identifies a line, for detecting duplicates: sender, time and sequence number, as in Ceph's LogEntryKey. */
export const entryKey = ({ rank, stamp, seq }: LogEntryKey): string =>
  `${rank.type}.${rank.num} ${stamp.sec}.${stamp.nsec} ${seq}`

/** The bounds of a channel without lines. */
export const NO_LINES: LogBounds = { first: 0n, end: 0n }
const NO_INDEX: LogIndex = { bounds: new Map(), recentKeys: [] }

/** Returns `summary` with the lines of one more version added, keeping `tailMax` lines per channel or, in an index, `tailMax` keys. */
export const withVersion = (
  summary: LogSummary,
  { entries, keptFrom }: LogValue,
  tailMax: number,
): LogSummary => {
  const next = { ...summary, version: summary.version + 1n }
  return keptFrom === undefined
    ? { ...next, ...withTail(summary, entries, tailMax) }
    : {
        ...next,
        tailByChannel: new Map(),
        index: withLines(summary.index ?? NO_INDEX, entries, keptFrom, tailMax),
      }
}

const withTail = (
  summary: LogSummary,
  entries: readonly LogEntry[],
  tailMax: number,
): Pick<LogSummary, 'seq' | 'tailByChannel'> => {
  const added = new Map<string, (readonly [bigint, LogEntry])[]>()
  let { seq } = summary
  for (const entry of entries) {
    const lines = added.get(entry.channel) ?? []
    lines.push([++seq, entry])
    added.set(entry.channel, lines)
  }
  const tailByChannel = new Map(summary.tailByChannel)
  for (const [channel, lines] of added)
    tailByChannel.set(channel, lastItems([...(tailByChannel.get(channel) ?? []), ...lines], tailMax))
  return { seq, tailByChannel }
}

const withLines = (
  index: LogIndex,
  entries: readonly LogEntry[],
  keptFrom: ReadonlyMap<string, bigint>,
  tailMax: number,
): LogIndex => {
  const bounds = new Map(index.bounds)
  const boundsOf = (channel: string): LogBounds => bounds.get(channel) ?? NO_LINES
  for (const { channel } of entries) {
    const { first, end } = boundsOf(channel)
    bounds.set(channel, { first, end: end + 1n })
  }
  for (const [channel, first] of keptFrom) bounds.set(channel, { ...boundsOf(channel), first })
  const keys = entries.map(({ rank, stamp, seq }) => ({ rank, stamp, seq }))
  return { bounds, recentKeys: lastItems([...index.recentKeys, ...keys], tailMax) }
}

/** The keys of all lines that the summary tracks. */
export const entryKeys = memoize(
  ({ tailByChannel, index = NO_INDEX }: LogSummary): ReadonlySet<string> =>
    new Set([
      ...[...tailByChannel.values()].flatMap((tail) => tail.map(([, entry]) => entryKey(entry))),
      ...index.recentKeys.map(entryKey),
    ]),
)

/** Lines of all channels in the order in which they were committed. */
export const orderedTail = (summary: LogSummary): readonly LogEntry[] =>
  [...summary.tailByChannel.values()]
    .flat()
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, entry]) => entry)
