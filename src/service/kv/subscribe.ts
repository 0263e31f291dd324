/**
 * The `kv:<prefix>` subscription: sends all entries under the prefix first, and then the changes of each new version.
 *
 * Differs (refuses): a `kv:PREFIX` subscription, such as a manager's, receives no keys if the keys and values under the prefix exceed
 * 30 MiB, and the monitor logs that. Ceph has no such limit.
 *
 * Source: ceph src/mon/KVMonitor.cc KVMonitor::maybe_send_update; src/mgr/Mgr.cc Mgr::ms_dispatch2, which applies each message
 *         as it comes.
 */
import { itemsInBytes, STEP_ITEMS_MAX } from '../../base/work.ts'
import type { Session, Subscription, SubscriptionReply, Context } from '../contract.ts'
import { readChangesBetween } from './changed.ts'
import { REPLY_BYTES_MAX, readEntries } from './keys.ts'

/** Subscription names start with this; the rest is the prefix of the keys. */
export const KV_SUBSCRIPTION = 'kv:'

export const subscribeKv = (
  context: Context,
  _session: Session,
  { what, start }: Subscription,
): SubscriptionReply | undefined => {
  const { firstCommitted, lastCommitted } = context.committed.kv
  if (start > lastCommitted) return undefined
  const prefix = what.slice(KV_SUBSCRIPTION.length)
  const message = { _tag: 'MKVData', version: lastCommitted, prefix, incremental: false } as const
  if (start > 0n && start > firstCommitted) {
    const { changes, to, items } = readChangesBetween(
      context.store,
      prefix,
      [start, lastCommitted],
      STEP_ITEMS_MAX,
    )
    const messages = [{ ...message, version: to, incremental: true, data: changes }]
    return { messages, next: to + 1n, items, isPartial: to < lastCommitted }
  }
  const data = readEntries(context.store, prefix)
  const next = lastCommitted + 1n
  if (data === undefined) {
    const omissionText = `keys that start with '${prefix}' do not fit in one message and are omitted`
    return {
      messages: [{ ...message, data: new Map() }],
      next,
      items: itemsInBytes(REPLY_BYTES_MAX),
      omission: omissionText,
    }
  }
  const items = [...data].reduce((sum, [key, { length }]) => sum + itemsInBytes(key.length + length), 0)
  return { messages: [{ ...message, data }], next, items }
}
