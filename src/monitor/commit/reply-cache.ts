/**
 * The reply cache: the replies to clients' writes, taken from the Paxos values that this monitor has committed or learned. The value that
 * contains a write also stores the write's reply under REQUEST_PREFIX, with the value's version as key.
 *
 * Ceph's programs neither read, sync nor scrub this prefix. A full store sync from a Monclave monitor includes it.
 *
 * Limits: `REPLIES_MAX` replies and `REPLY_BYTES_MAX` bytes. Replies expire after REPLY_TTL_MS in a quorum, unless they belong to the last
 * VERSIONS_KEPT versions. The store contains the replies in the leader's cache, and a monitor loads all of them when it starts.
 */
import * as E from 'fp-ts/lib/Either.js'
import { EMPTY_FIFO, type Fifo, fifoPush, fifoTake } from '../../base/fifo.ts'
import { Table } from '../../base/table.ts'
import { decodeWhole } from '../../codec/reader.ts'
import {
  decodeRememberedReplies,
  encodeRememberedReplies,
  type RememberedReply,
} from '../../codec/type/remembered-reply.ts'
import { toBytes } from '../../codec/writer.ts'
import { eraseRange, put, type Op } from '../../store/transaction.ts'
import type { StoreView } from '../../store/view.ts'

export const REQUEST_PREFIX = 'monclave_request'

const REPLIES_MAX = 100_000
export const REPLY_BYTES_MAX = 32 * 1024 * 1024
/** Replies of this many recent versions do not expire. Paxos keeps fewer by default, and a full store sync drops a monitor's requests. */
const VERSIONS_KEPT = 1000n
/** Expired versions are erased in batches of at least this many, because each erased range slows down later reads a little. */
const VERSIONS_ERASED_MIN = 200n
/** A value with more bytes of replies than this erases all expired versions at once, even fewer than VERSIONS_ERASED_MIN. */
export const UNERASED_BYTES_MAX = 256 * 1024
/** How long replies are cached. A client resends its requests after 30 s of silence. Source: ceph option mon_client_ping_timeout. */
const REPLY_TTL_MS = 15 * 60_000
/** The maximum number of replies that one tick expires, so that the tick stays short. */
const EXPIRED_PER_TICK_MAX = 2000

/** A reply, and the Paxos version that committed its request. */
export interface CommittedReply extends RememberedReply {
  readonly version: bigint
}

export interface ReplyCache {
  readonly byId: Table<bigint, CommittedReply>
  /** Version → the ids of the requests that it committed. */
  readonly versions: Table<bigint, readonly bigint[]>
  readonly bytes: number
  /** The first version whose replies may be in the store; 0 when there is none. */
  readonly storedFrom: bigint
  /** The newest version with replies at each tick of the last REPLY_TTL_MS. */
  readonly ticks: Fifo<bigint>
}

const NO_REPLIES: ReplyCache = {
  byId: Table.empty(),
  versions: Table.empty(),
  bytes: 0,
  storedFrom: 0n,
  ticks: EMPTY_FIFO,
}

// Keys are zero-padded to the length of the largest u64, so that they sort by version.
const KEY_LENGTH = 20
const keyOf = (version: bigint): string => version.toString().padStart(KEY_LENGTH, '0')

/** The operations that store these replies as a part of the Paxos value of `version`. */
export const replyOps = (
  { storedFrom, versions }: ReplyCache,
  version: bigint,
  replies: readonly RememberedReply[],
): readonly Op[] => {
  if (replies.length === 0) return []
  const value = toBytes((w) => encodeRememberedReplies(w, replies))
  const putReplies = put(REQUEST_PREFIX, keyOf(version), value)
  const erasedMin = value.length > UNERASED_BYTES_MAX ? 1n : VERSIONS_ERASED_MIN
  const oldestCachedVersion = versions.entries().next().value?.[0] ?? 0n
  return storedFrom > 0n && storedFrom + erasedMin <= oldestCachedVersion
    ? [eraseRange(REQUEST_PREFIX, '', keyOf(oldestCachedVersion)), putReplies]
    : [putReplies]
}

const bytesOf = ({ text, data }: RememberedReply): number => text.length + data.length

/** Returns the cache updated with the replies that `ops` write to the store. */
export const withStoredReplies = (cache: ReplyCache, ops: readonly Op[]): ReplyCache =>
  ops.reduce((all, op) => {
    if (op.prefix !== REQUEST_PREFIX) return all
    if (op.type === 'eraseRange') return { ...all, storedFrom: BigInt(op.endKey) }
    return op.type === 'put' ? withVersions(all, [[op.key, op.value]]) : all
  }, cache)

/** Adds store entries, which must be in ascending order, to the cache. */
const withVersions = (
  cache: ReplyCache,
  entries: Iterable<readonly [key: string, value: Buffer]>,
): ReplyCache => {
  const added: (readonly [bigint, CommittedReply])[] = []
  const versions: (readonly [bigint, readonly bigint[]])[] = []
  let { bytes, storedFrom } = cache
  for (const [key, value] of entries) {
    const replies = decodeWhole(decodeRememberedReplies, value)
    const version = /^\d+$/.test(key) ? BigInt(key) : 0n
    // Skip entries that cannot be decoded: a later release wrote them. Their replies stay unknown, like the replies of Ceph's monitors.
    if (E.isLeft(replies) || version === 0n || cache.versions.has(version)) continue
    const newReplies = replies.right.filter(({ id }) => !cache.byId.has(id))
    for (const { id, code, text, data } of newReplies) {
      // The fields are listed because a spread would use more memory.
      added.push([id, { id, code, text, data, version }])
      bytes += text.length + data.length
    }
    versions.push([version, newReplies.map(({ id }) => id)])
    if (storedFrom === 0n) storedFrom = version
  }
  const tables = { byId: cache.byId.withAll(added), versions: cache.versions.withAll(versions) }
  return withoutOldest({ ...cache, ...tables, bytes, storedFrom }, REPLIES_MAX, tables.versions.lastKey ?? 0n)
}

/** Ages the cache by one tick and expires old replies. Time outside a quorum does not count, because no client can get its reply then. */
export const ageReplyCache = (cache: ReplyCache, tickMs: number): ReplyCache => {
  const newest = cache.versions.lastKey ?? 0n
  const [expiredTicks, ticks] = fifoTake(
    fifoPush(cache.ticks, newest),
    cache.ticks.length - REPLY_TTL_MS / tickMs,
  )
  const [lastExpiredVersion, lastEvictableVersion] = [expiredTicks.at(-1) ?? 0n, newest - VERSIONS_KEPT]
  const last = lastExpiredVersion < lastEvictableVersion ? lastExpiredVersion : lastEvictableVersion
  return withoutOldest({ ...cache, ticks }, cache.byId.size - EXPIRED_PER_TICK_MAX, last)
}

/** Evicts the oldest versions, up to `last`, while the cache exceeds `countMax` replies or the size limit. */
const withoutOldest = (cache: ReplyCache, countMax: number, last: bigint): ReplyCache => {
  let { byId, versions, bytes } = cache
  while (byId.size > countMax || bytes > REPLY_BYTES_MAX) {
    const oldest = versions.entries().next().value
    // The replies of the newest value are always kept.
    if (oldest === undefined || versions.size === 1 || oldest[0] > last) break
    const [version, ids] = oldest
    for (const id of ids) {
      const reply = byId.get(id)
      bytes -= reply === undefined ? 0 : bytesOf(reply)
      byId = byId.without(id)
    }
    versions = versions.without(version)
  }
  return { ...cache, byId, versions, bytes }
}

/** Adds the stored replies of all versions after `version`. Needed after a store sync, whose values do not pass through Paxos. */
export const withRepliesAfter = (cache: ReplyCache, store: StoreView, version: bigint): ReplyCache =>
  withVersions(cache, [...store.range(REQUEST_PREFIX, keyOf(version + 1n))])

/** Loads the cache from the store when the monitor starts. */
export const loadReplies = (store: StoreView): ReplyCache => withRepliesAfter(NO_REPLIES, store, 0n)
