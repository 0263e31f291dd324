/**
 * The send queue of one socket. Small frames are written to the socket at once and together. A large frame, and everything after it, waits
 * here for its turn in the bulk queue and for space in the socket.
 */
import type { BulkQueue } from './bulk-queue.ts'
import { type Bulk, BULK_BYTES_MIN, type Outgoing, PlainBulk } from './outgoing.ts'
import type { Socket } from './system.ts'

/** Up to this many bytes, buffers are joined and written as one. */
const COALESCE_BYTES_MAX = 16 * 1024
/** How many chunks one task of the pump sends. */
const TASK_CHUNKS = 4

/** A large part, and the small ones that follow it. */
interface QueuedBulk {
  readonly bulk: Bulk
  readonly after: Buffer[]
}

export class Outbox {
  /** Whether to bypass the bulk queue, because the peer is a monitor. */
  isUrgent = false
  private readonly socket: Socket
  private readonly bulkQueue: BulkQueue
  private waiting: QueuedBulk[] = []
  private waitingBytes = 0
  /** The part of `waitingBytes` that is in small parts. */
  private smallBytes = 0
  /** The bytes that the operating system has accepted, and when that count was last seen to grow. */
  private progress = { bytes: -1, atMs: 0 }
  private whenEmpty: (() => void) | undefined

  constructor(socket: Socket, bulkQueue: BulkQueue) {
    this.socket = socket
    this.bulkQueue = bulkQueue
  }

  /** Bytes that the operating system has not accepted yet. */
  get unsentBytes(): number {
    return this.socket.writableLength + this.waitingBytes
  }

  /** The memory that the unsent bytes occupy; a buffer shared with other sockets counts only in part. */
  get memoryBytes(): number {
    const unsharedBytes = this.socket.writableLength + this.smallBytes
    return this.waiting.reduce((sum, { bulk }) => sum + this.bulkQueue.shareOf(bulk.sources), unsharedBytes)
  }

  /** Returns how long successive calls of this method have found the socket full and without progress. */
  stalledMs(nowMs: number): number {
    const { writableLength } = this.socket
    if (writableLength === 0) return 0
    const bytes = this.socket.bytesWritten - writableLength
    if (bytes !== this.progress.bytes) this.progress = { bytes, atMs: nowMs }
    return nowMs - this.progress.atMs
  }

  send(parts: readonly Outgoing[]): void {
    const wasIdle = this.waiting.length === 0
    const immediateParts: Buffer[] = []
    for (const part of parts) {
      const last = this.waiting.at(-1)
      if (!Buffer.isBuffer(part)) this.queue(part)
      else if (part.length >= BULK_BYTES_MIN) this.queue(new PlainBulk(part))
      else if (last === undefined) immediateParts.push(part)
      else {
        last.after.push(part)
        this.smallBytes += part.length
        this.waitingBytes += part.length
      }
    }
    this.write(immediateParts)
    if (wasIdle && this.waiting.length > 0) this.resume(false)
  }

  /** Calls `then` once all queued bytes have been written to the socket. */
  afterAll(then: () => void): void {
    if (this.waiting.length === 0) then()
    else this.whenEmpty = then
  }

  /** Discards the queue, after the socket has closed. */
  drop(): void {
    for (const { bulk } of this.waiting) {
      bulk.drop()
      this.bulkQueue.updateReferenceCounts(bulk.sources, -1)
    }
    this.waiting = []
    this.waitingBytes = 0
    this.smallBytes = 0
    this.bulkQueue.remove(this.sendChunks)
  }

  private readonly sendChunks = (): void => {
    const before = this.waitingBytes
    for (let [next] = this.waiting; next !== undefined; [next] = this.waiting) {
      if (!this.isUrgent && before - this.waitingBytes >= TASK_CHUNKS * this.bulkQueue.chunkBytes)
        return void this.resume(true)
      if (!this.writeChunk(next)) return
    }
    this.whenEmpty?.()
  }

  private queue(bulk: Bulk): void {
    this.waiting.push({ bulk, after: [] })
    this.waitingBytes += bulk.length
    this.bulkQueue.updateReferenceCounts(bulk.sources, 1)
  }

  private resume(hasBegun: boolean): void {
    if (this.isUrgent) this.sendChunks()
    else this.bulkQueue.add(this.sendChunks, hasBegun)
  }

  /** Writes the next chunk. Returns false if the socket is full; sending continues when it has drained. */
  private writeChunk({ bulk, after }: QueuedBulk): boolean {
    if (bulk.length === 0) {
      const bytes = this.write(after)
      this.waitingBytes -= bytes
      this.smallBytes -= bytes
      this.waiting.shift()
      this.bulkQueue.updateReferenceCounts(bulk.sources, -1)
      return true
    }
    const buffer = this.bulkQueue.takeBuffer()
    const chunk = bulk.take(buffer)
    this.waitingBytes -= chunk.length
    let isFull = false
    // Node.js calls the write callback in a later tick, even if the kernel has accepted all bytes at once.
    this.socket.write(chunk, (error) => {
      if (!isFull || (error ?? undefined) !== undefined || this.socket.destroyed) return
      this.bulkQueue.returnBuffer(buffer)
      this.resume(true)
    })
    // A socket that has failed is dropped at its 'close' event.
    isFull = this.socket.writableLength > 0 || !this.socket.writable
    if (!isFull) this.bulkQueue.returnBuffer(buffer)
    else if (!this.isUrgent) this.bulkQueue.block(this.sendChunks)
    return !isFull
  }

  private write(buffers: readonly Buffer[]): number {
    const [first] = buffers
    if (first === undefined) return 0
    const bytes = buffers.reduce((sum, { length }) => sum + length, 0)
    if (buffers.length === 1) this.socket.write(first)
    else if (bytes <= COALESCE_BYTES_MAX) this.socket.write(Buffer.concat(buffers, bytes))
    else {
      this.socket.cork()
      for (const buffer of buffers) this.socket.write(buffer)
      this.socket.uncork()
    }
    return bytes
  }
}
