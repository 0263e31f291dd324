/**
 * The subscriptions `log-info`, `log-warn` and so on: send the lines of that level and above, as they are committed.
 *
 * Differs (timing): A subscriber to the cluster log, such as `ceph -w`, that is many versions behind receives them in several
 * messages. Ceph sends them all in one message.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::check_sub, _create_sub_incremental; src/librados/RadosClient.cc handle_log, which
 *         takes each message with a newer version.
 */
import { memoize } from '#base/memo.ts'
import { itemsInBytes, STEP_ITEMS_MAX } from '#base/work.ts'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { MLog } from '#ceph/message/log.ts'
import type { Session, Subscription, SubscriptionReply, Context } from '../contract.ts'
import { READ_MON } from '../message/access.ts'
import { levelOfName } from './level.ts'
import type { LogState } from './state.ts'
import { readLogValue } from './value.ts'

const PREFIX = 'log-'

export const LOG_SUBSCRIPTIONS = new Map(
  ['log-debug', 'log-info', 'log-sec', 'log-warn', 'log-error'].map((name) => [name, [READ_MON]] as const),
)

export const subscribeLog = (
  context: Context,
  _session: Session,
  { what, start, itemsMax = STEP_ITEMS_MAX }: Subscription,
): SubscriptionReply | undefined => {
  const { firstCommitted, lastCommitted } = context.services.logm
  const level = levelOfName(what.slice(PREFIX.length))
  if (level === undefined || start > lastCommitted) return undefined
  const requested = start === 0n ? lastCommitted : start
  const from = requested < firstCommitted ? firstCommitted : requested
  const { message, items } = sharedChunk(context, level, from, itemsMax)
  const messageToSend =
    requested < from
      ? { ...message, entries: [skippedEntry(context, requested, from), ...message.entries] }
      : message
  return {
    messages: messageToSend.entries.length === 0 ? [] : [messageToSend],
    next: message.version + 1n,
    items,
    isPartial: message.version < lastCommitted,
  }
}

interface Chunk {
  readonly from: bigint
  /** The message's `version` is the last log version that was read. */
  readonly message: MLog
  readonly items: number
}

/** Caches the last chunk read for each level, because after a commit all subscribers get the same message. */
const lastChunks = memoize((_: LogState) => new Map<number, Chunk>(), 'inputs')

const sharedChunk = (context: Context, level: number, from: bigint, itemsMax: number): Chunk => {
  const byLevel = lastChunks(context.services.logm)
  const before = byLevel.get(level)
  const chunk = before?.from === from ? before : readChunk(context, level, from, itemsMax)
  byLevel.set(level, chunk)
  return chunk
}

/** Reads versions starting at `from`, and stops after the version in which the item count reaches `itemsMax`. */
const readChunk = (
  { services, store, fsid }: Context,
  level: number,
  from: bigint,
  itemsMax: number,
): Chunk => {
  const entries: LogEntry[] = []
  let items = 0
  let version = from === 0n ? 1n : from
  for (; version <= services.logm.lastCommitted && items < itemsMax; version++) {
    items++
    for (const entry of readLogValue(store, version).entries) {
      items += itemsInBytes(entry.msg.length + entry.channel.length + entry.name.id.length)
      if (entry.prio >= level) entries.push(entry)
    }
  }
  return { from, message: { _tag: 'MLog', version: version - 1n, fsid, entries }, items }
}

const skippedEntry = (context: Context, requested: bigint, from: bigint): LogEntry => ({
  name: { type: 0, id: '' },
  rank: { type: 0, num: 0n },
  addrs: [],
  stamp: utimeOfMs(context.now),
  seq: 0n,
  prio: CLOG.warn,
  msg: `skipped log messages from ${requested} to ${from}`,
  channel: '',
})
