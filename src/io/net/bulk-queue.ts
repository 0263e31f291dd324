/**
 * Schedules the sockets that have large frames to send. When thousands of peers request a map at once, they get it one after the other.
 *
 * Limits: A full socket holds a chunk and the kernel's buffer, so no further socket starts sending while `BLOCKED_SOCKETS_MAX` are full.
 *         After `BLOCKED_EXPIRY_MS` a full socket no longer counts: peers that have stopped reading must not hold up the others.
 */
import { BLOCKED_SOCKETS_MAX, BLOCKED_EXPIRY_MS } from './limit.ts'
import { BULK_BYTES_MIN } from './outgoing.ts'
import { type Pump, TaskQueue } from './pump.ts'

/** How many chunk buffers are kept for reuse. Allocating a buffer costs more than encrypting its content. */
const SPARE_BUFFERS_MAX = 8

/** Sends a few chunks, and queues itself again if it has more. */
type Sender = () => void

export class BulkQueue {
  readonly chunkBytes: number
  private readonly pump: Pump
  private readonly continuing = new TaskQueue()
  private readonly beginning = new TaskQueue()
  /** The time at which each blocked sender's socket became full; oldest first. */
  private readonly blocked = new Map<Sender, number>()
  /** How many sockets are sending each large buffer. */
  private readonly referenceCounts = new Map<Buffer, number>()
  private readonly spareBuffers: Buffer[] = []

  constructor(pump: Pump, chunkBytes: number) {
    this.chunkBytes = chunkBytes
    this.pump = pump
  }

  add(sender: Sender, hasBegun: boolean): void {
    this.blocked.delete(sender)
    ;(hasBegun ? this.continuing : this.beginning).add(sender)
    this.pump.add('bulk', this.sendNext)
  }

  /** Records that the sender's socket is full. */
  block(sender: Sender): void {
    this.blocked.set(sender, this.pump.awakeMs())
  }

  remove(sender: Sender): void {
    for (const senders of [this.continuing, this.beginning, this.blocked]) senders.delete(sender)
  }

  takeBuffer(): Buffer {
    return this.spareBuffers.pop() ?? Buffer.allocUnsafeSlow(this.chunkBytes)
  }

  returnBuffer(buffer: Buffer): void {
    if (this.spareBuffers.length < SPARE_BUFFERS_MAX) this.spareBuffers.push(buffer)
  }

  /** Updates the reference counts when a socket takes (+1) or releases (-1) these buffers. */
  updateReferenceCounts(sources: readonly Buffer[], change: 1 | -1): void {
    for (const source of sources) {
      if (source.length < BULK_BYTES_MIN / 2) continue
      const count = (this.referenceCounts.get(source) ?? 0) + change
      if (count > 0) this.referenceCounts.set(source, count)
      else this.referenceCounts.delete(source)
    }
  }

  /** Returns one socket's share of the memory of these buffers, which several sockets may be sending. */
  shareOf(sources: readonly Buffer[]): number {
    return sources.reduce(
      (sum, source) => sum + Math.ceil(source.length / (this.referenceCounts.get(source) ?? 1)),
      0,
    )
  }

  private readonly sendNext = (): void => {
    const send = this.continuing.take() ?? (this.mayBegin() ? this.beginning.take() : undefined)
    send?.()
    if (send !== undefined) this.pump.add('bulk', this.sendNext)
    else if (this.beginning.size > 0) this.pump.retry('bulk', this.sendNext)
  }

  private mayBegin(): boolean {
    for (const [sender, sinceMs] of this.blocked) {
      if (this.pump.awakeMs() - sinceMs < BLOCKED_EXPIRY_MS) break
      this.blocked.delete(sender)
    }
    return this.blocked.size < BLOCKED_SOCKETS_MAX
  }
}
