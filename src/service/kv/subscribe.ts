/**
 * The `kv:<prefix>` subscription: sends all entries under the prefix first, and then the changes of each new version.
 *
 * Differs (timing): If the keys and values under the prefix of a `kv:PREFIX` subscription exceed 30 MiB, the subscriber receives them in
 * several messages, before anything else. Ceph sends one message of any size.
 *
 * Source: ceph src/mon/KVMonitor.cc KVMonitor::maybe_send_update; src/mgr/Mgr.cc Mgr::ms_dispatch2, which applies each message
 *         as it comes.
 */
import { itemsInBytes, STEP_ITEMS_MAX } from '#base/work.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { Context, KeyCursor, Session, Subscription, SubscriptionReply } from '../contract.ts'
import { readChangesBetween } from './changed.ts'
import { keysFrom, REPLY_BYTES_MAX, replyBytesOf } from './keys.ts'
import type { KvChanges } from './state.ts'

/** Subscription names start with this; the rest is the prefix of the keys. */
export const KV_SUBSCRIPTION = 'kv:'

/**
 * The size of each message after the first. The first is as large as a reply may be, because it replaces the subscriber's keys: the modules
 * of a running manager lack the others until those arrive.
 */
const LATER_BYTES_MAX = 2 << 20

export const subscribeKv = (
  { services, store }: Context,
  _session: Session,
  { what, start, cursor, bytesMax = REPLY_BYTES_MAX, itemsMax = STEP_ITEMS_MAX }: Subscription,
): SubscriptionReply | undefined => {
  const { firstCommitted, lastCommitted } = services.kv
  if (start > lastCommitted) return undefined
  const prefix = what.slice(KV_SUBSCRIPTION.length)
  const from = cursor === undefined ? start : cursor.version + 1n
  const incremental = from > firstCommitted
  const reply = (data: KvChanges, version: bigint, items: number, rest?: string): SubscriptionReply => {
    const message = { _tag: 'MKVData', version, prefix, incremental, data } as const
    if (rest === undefined)
      return { messages: [message], next: version + 1n, items, isPartial: version < lastCommitted }
    // After a reconnection, the client subscribes from the version after the last one that it got (src/mon/MonSub.cc MonSub::got). So a
    // message has version 0 while keys are missing, and the client then gets all keys again.
    const next: KeyCursor = { key: rest, version }
    return { messages: [{ ...message, version: 0n }], next: start, items, isPartial: true, cursor: next }
  }
  if (!incremental) {
    const { entries, items, rest } = readKeys(store, prefix, prefix, bytesMax)
    return reply(entries, lastCommitted, items, rest)
  }
  const { changes, to, items } = readChangesBetween(store, prefix, [from, lastCommitted], itemsMax)
  if (cursor === undefined || to < lastCommitted) return reply(changes, to, items, cursor?.key)
  const keys = readKeys(store, prefix, cursor.key, Math.min(bytesMax, LATER_BYTES_MAX))
  return reply(new Map([...changes, ...keys.entries]), to, items + keys.items, keys.rest)
}

interface KeyChunk {
  readonly entries: KvChanges
  readonly items: number
  /** The first key that did not fit. */
  readonly rest?: string
}

/** Reads the entries under `prefix` from the key `from` on, up to `bytesMax`, but at least one. */
const readKeys = (store: StoreView, prefix: string, from: string, bytesMax: number): KeyChunk => {
  const entries = new Map<string, Buffer>()
  let [bytes, items] = [0, 0]
  for (const [key, value] of keysFrom(store, prefix, from)) {
    bytes += replyBytesOf(key, value)
    if (bytes > bytesMax && entries.size > 0) return { entries, items, rest: key }
    entries.set(key, value)
    items += itemsInBytes(key.length + value.length)
  }
  return { entries, items }
}
