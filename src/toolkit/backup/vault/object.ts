/**
 * Encodes and decodes one object of a vault as a stream. A base is as large as the store, so no step holds a whole object in memory.
 *
 * Grammar: object = age (gzip (Transaction)); the keys under the prefix `vault` describe the object itself.
 */
import type { Decrypter, Encrypter } from 'age-encryption'
import * as E from 'fp-ts/lib/Either.js'
import { pipeline, type Transform } from 'node:stream'
import { ReadableStream } from 'node:stream/web'
import { createGunzip, createGzip } from 'node:zlib'
import { copyOf } from '#base/unshared.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeOp, encodeOp, type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { messageOf } from '../errors.ts'

const METADATA_PREFIX = 'vault'
const FORMAT = '1'
/** Operations are encoded in batches of about this size. */
const BATCH_BYTES = 2 ** 20
const ZLIB_OPTIONS = { chunkSize: 2 ** 16 }

// The layout of a Transaction; see ceph/store/transaction.ts.
const VERSION = { current: 2, compatible: 1 }
/** The size of the ENCODE_START header (two version bytes and a length) that precedes a Transaction and each of its operations. */
const ENVELOPE_BYTES = 6
const LENGTH_OFFSET = 2
const HEADER_BYTES = ENVELOPE_BYTES + 4
const TRAILER_BYTES = 16
const U32_MAX = 2 ** 32 - 1

/** The metadata of an object. It describes the recovery point of a restore that ends with this object. */
export interface ObjectMetadata {
  readonly atMs: number
  /** The Paxos version. */
  readonly version: bigint
  /** Text of the keyring with the monitors' key. */
  readonly keyring: string
}

type Chunks = AsyncIterable<Uint8Array>

/** Splits operations, in order, into batches. A batch ends once its size reaches `bytesMax`, so its last operation may exceed the limit. */
export function* batchesOf(ops: Iterable<Op>, bytesMax: number): Generator<readonly Op[]> {
  let batch: Op[] = []
  let bytes = 0
  for (const op of ops) {
    batch.push(op)
    bytes += op.prefix.length + op.key.length + (op.type === 'put' ? op.value.length : 0)
    if (bytes < bytesMax) continue
    yield batch
    batch = []
    bytes = 0
  }
  if (batch.length > 0) yield batch
}

/** Pipes `chunks` through `transform`. Errors reach the reader of the result, because `pipeline` destroys `transform` with the error. */
const pipeThrough = (chunks: Iterable<Uint8Array> | Chunks, transform: Transform): AsyncIterable<Buffer> =>
  pipeline(chunks, transform, () => undefined)

/** Yields the same bytes as `transactionBytes`, in chunks. `ops` must contain no compactions, which `transactionOf` does not count. */
function* transactionChunks(ops: readonly Op[]): Generator<Buffer> {
  const { bytes, keys } = transactionOf(ops)
  yield toBytes((w) => {
    w.u8(VERSION.current)
    w.u8(VERSION.compatible)
    // The length of a base above 4 GiB does not fit a u32, so it is clamped. `decodeOps` needs only the number of operations.
    w.u32(Math.min(Number(bytes) - ENVELOPE_BYTES, U32_MAX))
    w.u32(ops.length)
  })
  for (const batch of batchesOf(ops, BATCH_BYTES))
    yield toBytes((w) => {
      for (const op of batch) encodeOp(w, op)
    })
  yield toBytes((w) => {
    w.u64(bytes)
    w.u64(keys)
  })
}

/** Yields the encrypted bytes of the object `name`. Each chunk is computed when the previous chunks have been consumed. */
export async function* encodeObject(
  encrypter: Encrypter,
  name: string,
  ops: readonly Op[],
  objectMetadata: ObjectMetadata,
): Chunks {
  const metadata = Object.entries({ ...objectMetadata, name, format: FORMAT }).map(([key, value]) =>
    put(METADATA_PREFIX, key, Buffer.from(String(value))),
  )
  const plain = transactionChunks([...metadata, ...ops.filter(({ type }) => type !== 'compact')])
  yield* await encrypter.encrypt(ReadableStream.from(pipeThrough(plain, createGzip(ZLIB_OPTIONS))))
}

/**
 * Decrypts and decompresses an object. Read errors from `ciphertext` are rethrown unchanged; any other error is reported as damage or a
 * wrong key.
 */
async function* plainChunks(decrypter: Decrypter, name: string, ciphertext: Chunks): AsyncIterable<Buffer> {
  let readError: unknown
  const source = (async function* () {
    try {
      yield* ciphertext
    } catch (error) {
      readError = error
      throw error
    }
  })()
  try {
    yield* pipeThrough(await decrypter.decrypt(ReadableStream.from(source)), createGunzip(ZLIB_OPTIONS))
  } catch (error) {
    if (error === readError) throw error
    throw new Error(`${name} is damaged, or not for this key: ${messageOf(error)}`, { cause: error })
  } finally {
    // Close the file or connection here, because age-encryption 0.3.1 does not cancel its input when it rejects the header.
    source.return().catch(() => undefined)
  }
}

/** Calls `onOps` with the operations that each chunk completes. Returns false if the chunks are not exactly one Transaction. */
const decodeOps = async (
  chunks: AsyncIterable<Buffer>,
  onOps: (ops: readonly Op[]) => void,
): Promise<boolean> => {
  const queue = new ByteQueue()
  let remaining: number | undefined
  for await (const chunk of chunks) {
    queue.push(chunk)
    if (remaining === undefined) {
      if (queue.length < HEADER_BYTES) continue
      const header = queue.take(HEADER_BYTES)
      if (header.readUInt8(1) > VERSION.current) return false
      remaining = header.readUInt32LE(ENVELOPE_BYTES)
    }
    const ops: Op[] = []
    for (; remaining > 0 && queue.length >= ENVELOPE_BYTES; remaining--) {
      const bytes = ENVELOPE_BYTES + queue.peek(ENVELOPE_BYTES).readUInt32LE(LENGTH_OFFSET)
      if (queue.length < bytes) break
      const op = decodeWhole(decodeOp, queue.take(bytes))
      if (E.isLeft(op)) return false
      // Copy the value, because a decoded value is a view that would keep its whole chunk in memory.
      ops.push(op.right.type === 'put' ? { ...op.right, value: copyOf(op.right.value) } : op.right)
    }
    if (ops.length > 0) onOps(ops)
    if (remaining === 0 && queue.length > TRAILER_BYTES) return false
  }
  return remaining === 0 && queue.length === TRAILER_BYTES
}

/**
 * Calls `onOps` with the operations of the object `name`, in batches, as it is read. Damage may be detected only at the end: if this
 * function rejects, the caller must discard the operations that it has received.
 */
export const decodeObject = async (
  decrypter: Decrypter,
  name: string,
  ciphertext: Chunks,
  onOps: (ops: readonly Op[]) => void,
): Promise<ObjectMetadata> => {
  const metadata = new Map<string, string>()
  const isTransaction = await decodeOps(plainChunks(decrypter, name, ciphertext), (ops) => {
    for (const op of ops)
      if (op.prefix === METADATA_PREFIX && op.type === 'put') metadata.set(op.key, op.value.toString())
    onOps(ops.filter(({ prefix }) => prefix !== METADATA_PREFIX))
  })
  if (!isTransaction || metadata.get('format') !== FORMAT)
    throw new Error(`${name} has a format that this version of Monclave does not know`)
  if (metadata.get('name') !== name)
    throw new Error(`${name} was written as ${metadata.get('name') ?? 'another object'}`)
  return {
    atMs: Number(metadata.get('atMs')),
    version: BigInt(metadata.get('version') ?? 0),
    keyring: metadata.get('keyring') ?? '',
  }
}
