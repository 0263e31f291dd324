/**
 * `log last [num] [level] [channel]`. When each line has its own key in the store (from release 17 on), `num` also counts lines of lower
 * levels.
 *
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::preprocess_command.
 */
import { append } from '#base/append.ts'
import { lastItems } from '#base/ordered.ts'
import { mapWorkResult, mapItems } from '#base/work.ts'
import { CLOG, type LogEntry, type LogIndex, type LogSummary } from '#ceph/codec/type/log-entry.ts'
import { compareUtime } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longFormatted } from '#service/command/long-reply.ts'
import { failed } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { levelOfName } from '../level.ts'
import { lastLines } from '../line.ts'
import { logEntryJson, printLogEntry } from '../print.ts'
import { NO_LINES, orderedTail } from '../summary.ts'

const NUM_DEFAULT = 20
const CHANNEL_DEFAULT = 'cluster'
const CHANNEL_ALL = '*'

export const logLast = serviceCommand({
  service: 'logm',
  signature:
    'log last name=num,type=CephInt,range=1,req=false name=level,type=CephChoices,strings=debug|info|sec|warn|error,req=false name=channel,type=CephChoices,strings=*|cluster|audit|cephadm,req=false',
  help: 'print last few lines of the cluster log',
  module: 'mon',
  perms: 'r',
  query: (context, _request, command) => {
    const { num = NUM_DEFAULT, level, channel = CHANNEL_DEFAULT } = command.args
    const priority = level === undefined ? CLOG.info : levelOfName(level)
    if (priority === undefined) return failed(ERRNO.EINVAL, `Invalid severity '${level ?? ''}'`)
    const printLines = <A>(print: (entry: LogEntry) => A): StoreWork<A[]> =>
      readAndPrintLines(context, { channel, num, priority }, print)
    return longFormatted(
      command,
      printLines(logEntryJson),
      mapWorkResult(
        printLines((entry) => `${printLogEntry(entry)}\n`),
        (all) => all.join(''),
      ),
    )
  },
})

function* readAndPrintLines<A>(
  { services }: Context,
  { channel, num, priority }: { readonly channel: string; readonly num: number; readonly priority: number },
  print: (entry: LogEntry) => A,
): StoreWork<A[]> {
  const { summary } = services.logm
  const entries =
    summary.index === undefined || summary.tailByChannel.size > 0
      ? lastEntriesOf(entriesOfChannel(summary, channel), num, priority)
      : (yield* readStoredLines(summary.index, channel, num)).filter(({ prio }) => prio >= priority)
  return yield* mapItems(entries, print)
}

function* readStoredLines(
  { bounds }: LogIndex,
  channel: string,
  num: number,
): StoreWork<readonly LogEntry[]> {
  if (channel !== CHANNEL_ALL) return yield* lastLines(channel, bounds.get(channel) ?? NO_LINES, num)
  const all: LogEntry[] = []
  for (const [name, channelBounds] of bounds) append(all, yield* lastLines(name, channelBounds, num))
  return lastItems(
    all.sort((a, b) => compareUtime(a.stamp, b.stamp)),
    num,
  )
}

const entriesOfChannel = (summary: LogSummary, channel: string): readonly LogEntry[] =>
  channel === CHANNEL_ALL
    ? orderedTail(summary)
    : (summary.tailByChannel.get(channel) ?? []).map(([, entry]) => entry)

/**
 * Returns the last `num` lines of at least `priority`, oldest first. As in Ceph, the search goes back one line too far, so the preceding
 * line is returned too if its priority is high enough.
 */
const lastEntriesOf = (entries: readonly LogEntry[], num: number, priority: number): readonly LogEntry[] => {
  let from = entries.length - 1
  for (let left = num; left > 0 && from >= 0; from--) if ((entries[from]?.prio ?? 0) >= priority) left--
  return entries.slice(Math.max(from, 0)).filter((entry) => entry.prio >= priority)
}
