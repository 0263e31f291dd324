/**
 * Packs the parts of a snapshot that are large in a busy monitor: the reply cache after many writes, and the queued audit log lines after
 * many reads. Recorded as individual objects, they would cost more than all steps of a file.
 *
 * Grammar: a chunk of replies = (u64 version, RememberedReply)*; see ceph/codec/type/remembered-reply.ts
 *          a chunk of lines   = LogEntry*; see ceph/codec/type/log-entry.ts
 */
import { invariant } from '#base/assert.ts'
import { EMPTY_FIFO, type Fifo, fifoItems, fifoPush } from '#base/fifo.ts'
import { Table } from '#base/table.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { decodeLogEntry, encodeLogEntry, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { decodeRememberedReply, encodeRememberedReply } from '#ceph/codec/type/remembered-reply.ts'
import { Writer } from '#ceph/codec/writer.ts'
import type { ReplyCache, CommittedReply } from '#monitor/commit/reply-cache.ts'
import { redactInReplyData } from './redact.ts'

export type Chunks = readonly Buffer[]

export interface PackedReplies extends Pick<ReplyCache, 'bytes' | 'storedFrom'> {
  readonly chunks: Chunks
  /** Older recordings lack these fields. */
  readonly ticks?: readonly bigint[]
  readonly evicted?: readonly (readonly [bigint, Buffer])[]
  readonly expired?: bigint
}

/** A chunk takes about a millisecond to encode. */
const CHUNK_BYTES = 48 << 10
const NO_BYTES = Buffer.alloc(0)

/** Encodes items into chunks. Yields an empty buffer after each chunk, so that the monitor can handle other events in between. */
function* encodeChunks<A>(
  items: Iterable<A>,
  encode: (w: Writer, item: A) => void,
): Generator<Buffer, Chunks> {
  const chunks: Buffer[] = []
  const w = new Writer(2 * CHUNK_BYTES)
  for (const item of items) {
    encode(w, item)
    if (w.length < CHUNK_BYTES) continue
    chunks.push(Buffer.from(w.rewind()))
    yield NO_BYTES
  }
  return [...chunks, w.done()]
}

/** Decodes the items of the chunks. Fails an assertion if a chunk is truncated. */
function* decodeChunks<A>(chunks: Chunks, decode: (r: Reader) => A): Generator<A> {
  for (const r of chunks.map((chunk) => new Reader(chunk)))
    while (r.remaining > 0) {
      const item = decode(r)
      invariant(!r.failed, 'the remembered replies or the log lines of a snapshot are malformed')
      yield item
    }
}

export function* packReplies({
  byId,
  bytes,
  storedFrom,
  ticks,
  evicted,
  expired,
}: ReplyCache): Generator<Buffer, PackedReplies> {
  const chunks = yield* encodeChunks(byId.values(), (w, reply) => {
    w.u64(reply.version)
    const data = Buffer.from(reply.data)
    redactInReplyData(data)
    encodeRememberedReply(w, { ...reply, data })
  })
  return { bytes, storedFrom, chunks, ticks: fifoItems(ticks), evicted: [...evicted], expired }
}

export const unpackReplies = ({
  bytes,
  storedFrom,
  chunks,
  ticks = [],
  evicted = [],
  expired = 0n,
}: PackedReplies): ReplyCache => {
  const byId: (readonly [bigint, CommittedReply])[] = []
  const versions = new Map<bigint, bigint[]>()
  for (const [version, reply] of decodeChunks(chunks, (r) => [r.u64(), decodeRememberedReply(r)] as const)) {
    byId.push([reply.id, { ...reply, version }])
    const ids = versions.get(version) ?? []
    versions.set(version, ids)
    ids.push(reply.id)
  }
  return {
    byId: Table.of(byId),
    versions: Table.of(versions),
    bytes,
    storedFrom,
    ticks: ticks.reduce<Fifo<bigint>>(fifoPush, EMPTY_FIFO),
    evicted: Table.of(evicted),
    expired,
  }
}

export const packLog = (queue: Fifo<LogEntry>): Generator<Buffer, Chunks> =>
  encodeChunks(fifoItems(queue), encodeLogEntry)

export const unpackLog = (chunks: Chunks): Fifo<LogEntry> =>
  [...decodeChunks(chunks, decodeLogEntry)].reduce<Fifo<LogEntry>>(fifoPush, EMPTY_FIFO)
