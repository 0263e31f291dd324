/**
 * Bytes that have arrived and are not yet read. Nothing is copied unless a read spans chunks, and nothing is
 * allocated ahead of arrival.
 */
import { append } from '#base/append.ts'
import { invariant, expectDefined } from '#base/assert.ts'

/** How many fully read chunks may accumulate before they are dropped. */
const READ_CHUNKS_MAX = 32
/** Queued chunks up to this size are coalesced, so that a peer that sends byte by byte does not cost an object per byte. */
const SMALL_CHUNK_BYTES = 512
const COALESCE_BUFFER_BYTES = 8 * 1024

const NO_BYTES = Buffer.alloc(0)

export class ByteQueue {
  // The next unread byte is at `offset` in chunks[first]. Earlier chunks have been read, and are dropped from time to time.
  private chunks: Buffer[] = []
  private first = 0
  private offset = 0
  private bytes = 0
  private record: Buffer[] | undefined
  private recordBytes = 0
  /** The buffer in which small chunks are coalesced, while it backs the last chunk, and how much of it is used. */
  private coalesceBuffer: Buffer | undefined
  private coalescedBytes = 0

  get length(): number {
    return this.bytes
  }

  push(chunk: Buffer): void {
    if (chunk.length === 0) return
    this.bytes += chunk.length
    // Small chunks are coalesced only after unread bytes; a frame that arrives in one chunk is not copied.
    if (chunk.length <= SMALL_CHUNK_BYTES && this.first < this.chunks.length) this.pushSmall(chunk)
    else {
      this.coalesceBuffer = undefined
      this.chunks.push(chunk)
    }
  }

  private pushSmall(chunk: Buffer): void {
    const { coalesceBuffer: buffer } = this
    if (buffer === undefined || this.coalescedBytes + chunk.length > buffer.length) {
      this.coalesceBuffer = Buffer.allocUnsafeSlow(COALESCE_BUFFER_BYTES)
      this.coalescedBytes = chunk.copy(this.coalesceBuffer)
      this.chunks.push(this.coalesceBuffer.subarray(0, this.coalescedBytes))
      return
    }
    this.coalescedBytes += chunk.copy(buffer, this.coalescedBytes)
    this.chunks[this.chunks.length - 1] = buffer.subarray(
      this.coalescedBytes - (expectDefined(this.chunks.at(-1), 'a chunk').length + chunk.length),
      this.coalescedBytes,
    )
  }

  /** Returns the next `count` bytes without removing them. At least that many must have arrived. */
  peek(count: number): Buffer {
    return joinParts(this.parts(count), count)
  }

  /** Removes and returns the next `count` bytes; a view if they are in one chunk. At least that many must have arrived. */
  take(count: number): Buffer {
    return joinParts(this.takeParts(count), count)
  }

  /** Like `take`, but does not join the chunks. */
  takeParts(count: number): readonly Buffer[] {
    const parts = this.parts(count)
    this.bytes -= count
    for (const part of parts) {
      this.offset += part.length
      if (this.offset < expectDefined(this.chunks[this.first], 'a chunk').length) continue
      this.first++
      this.offset = 0
    }
    if (this.first === this.chunks.length || this.first >= READ_CHUNKS_MAX) {
      this.chunks = this.chunks.slice(this.first)
      this.first = 0
    }
    if (this.record !== undefined) {
      append(this.record, parts)
      this.recordBytes += count
    }
    return parts
  }

  /** Removes the next `count` bytes, or all if there are fewer. Returns how many. */
  discard(count: number): number {
    const removed = Math.min(count, this.length)
    this.takeParts(removed)
    return removed
  }

  /** From now on `take` also records the bytes that it returns; `recorded` returns them. */
  startRecord(): void {
    this.record = []
  }

  /** Returns the bytes that were taken since `startRecord`. */
  recorded(): readonly Buffer[] {
    return this.record ?? []
  }

  /** How many bytes `recorded` holds. */
  get recordedBytes(): number {
    return this.recordBytes
  }

  stopRecord(): void {
    this.record = undefined
    this.recordBytes = 0
  }

  private parts(count: number): readonly Buffer[] {
    invariant(count <= this.bytes, `cannot read ${count} bytes: only ${this.bytes} have arrived`)
    const parts: Buffer[] = []
    let remainingBytes = count
    let { offset: at } = this
    for (let i = this.first; remainingBytes > 0; i++) {
      const part = expectDefined(this.chunks[i], 'a chunk').subarray(at, at + remainingBytes)
      parts.push(part)
      remainingBytes -= part.length
      at = 0
    }
    return parts
  }
}

const joinParts = (parts: readonly Buffer[], count: number): Buffer => {
  const [first = NO_BYTES] = parts
  return parts.length <= 1 ? first : Buffer.concat(parts, count)
}
