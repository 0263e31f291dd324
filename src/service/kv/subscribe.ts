/**
 * `kv:<prefix>`: everything under the prefix first, then what each new version changed there.
 *
 * Differs (refuses): a `kv:` subscriber gets no data when its keys and values exceed 30 MiB (ANSWER_BYTES_MAX), and the log
 *          says so; Ceph has no such limit.
 *
 * Source: ceph src/mon/KVMonitor.cc KVMonitor::maybe_send_update.
 */
import type { MKVData } from '../../message/kv-data.ts'
import type { Session, Subscription, SubscriptionAnswer, Context } from '../contract.ts'
import { changedBetween } from './changed.ts'
import { answerFrom } from './keys.ts'

/** Subscription names start with this; the rest is the prefix of the keys. */
export const KV_SUBSCRIPTION = 'kv:'

export const subscribeKv = (
  context: Context,
  _session: Session,
  { what, start }: Subscription,
): SubscriptionAnswer | undefined => {
  const { firstCommitted, lastCommitted } = context.committed.kv
  if (start > lastCommitted) return undefined
  const prefix = what.slice(KV_SUBSCRIPTION.length)
  const incremental = start > 0n && start > firstCommitted
  const data = incremental
    ? changedBetween(context.store, prefix, start, lastCommitted)
    : answerFrom(context.store, prefix)
  const message: MKVData = {
    _tag: 'MKVData',
    version: lastCommitted,
    prefix,
    incremental,
    data: data ?? new Map(),
  }
  return {
    messages: [message],
    next: lastCommitted + 1n,
    ...(data === undefined
      ? { lack: `keys that start with '${prefix}' are too many for one message and are left out` }
      : {}),
  }
}
