/**
 * Whose large frames are sent next. When thousands of peers ask for a large map at once, they get it one after the other, and
 * between them the monitor does its other work.
 *
 * Limits: BULK_BYTES_PER_TURN in a turn of the event loop. While BLOCKED_MAX sockets are full, nothing is sent to further ones:
 *         the peers or the network are the bottleneck then. A socket that has been full for BLOCKED_MS no longer counts, so
 *         peers that have stopped reading do not hold up the others.
 */
import { BLOCKED_MAX, BLOCKED_MS, BULK_BYTES_PER_TURN } from './limit.ts'
import { BULK_BYTES_MIN } from './outgoing.ts'

export const PIECE_BYTES = 128 * 1024
/** Unused buffers for pieces that are kept: a new one costs more than encrypting its content. */
const SPARE_MAX = 8
/** How soon to look again when too many sockets are full. */
const RETRY_MS = 50

export interface BulkSender {
  /** Sends about `bytesMax` or less; returns how many. It asks for another turn if it needs one. */
  readonly takeTurn: (bytesMax: number) => number
}

export class BulkTurns {
  private readonly awakeMs: () => number
  /** Senders that continue, and senders that begin. */
  private readonly continuing = new Set<BulkSender>()
  private readonly beginning = new Set<BulkSender>()
  /** Since when each full socket has been full; oldest first. */
  private readonly blocked = new Map<BulkSender, number>()
  /** How many sockets are sending each large buffer. */
  private readonly users = new Map<Buffer, number>()
  private readonly spare: Buffer[] = []
  private isScheduled = false
  private retry: NodeJS.Timeout | undefined

  constructor(awakeMs: () => number) {
    this.awakeMs = awakeMs
  }

  ask(sender: BulkSender, hasBegun: boolean): void {
    this.blocked.delete(sender)
    ;(hasBegun ? this.continuing : this.beginning).add(sender)
    this.schedule()
  }

  /** The socket is full. */
  block(sender: BulkSender): void {
    this.blocked.set(sender, this.awakeMs())
  }

  /** The sender has nothing more to send, or never will. */
  leave(sender: BulkSender): void {
    this.continuing.delete(sender)
    this.beginning.delete(sender)
    if (this.blocked.delete(sender) && this.beginning.size > 0) this.schedule()
  }

  takeRoom(): Buffer {
    return this.spare.pop() ?? Buffer.allocUnsafeSlow(PIECE_BYTES)
  }

  returnRoom(room: Buffer): void {
    if (this.spare.length < SPARE_MAX) this.spare.push(room)
  }

  /** A socket begins (+1) or ceases (-1) to hold these buffers. */
  use(sources: readonly Buffer[], change: 1 | -1): void {
    for (const source of sources) {
      if (source.length < BULK_BYTES_MIN / 2) continue
      const count = (this.users.get(source) ?? 0) + change
      if (count > 0) this.users.set(source, count)
      else this.users.delete(source)
    }
  }

  /** One socket's part of the memory of these buffers. */
  shareOf(sources: readonly Buffer[]): number {
    return sources.reduce((sum, source) => sum + Math.ceil(source.length / (this.users.get(source) ?? 1)), 0)
  }

  private schedule(): void {
    if (this.isScheduled) return
    this.isScheduled = true
    setImmediate(() => {
      this.isScheduled = false
      this.run()
    })
  }

  private run(): void {
    clearTimeout(this.retry)
    for (let left = BULK_BYTES_PER_TURN; left > 0;) {
      const queue = this.continuing.size > 0 || !this.mayBegin() ? this.continuing : this.beginning
      const [sender] = queue
      if (sender === undefined) {
        if (this.beginning.size > 0) this.retry = setTimeout(() => this.run(), RETRY_MS).unref()
        return
      }
      queue.delete(sender)
      left -= sender.takeTurn(left)
    }
    this.schedule()
  }

  private mayBegin(): boolean {
    for (const [sender, sinceMs] of this.blocked) {
      if (this.awakeMs() - sinceMs < BLOCKED_MS) break
      this.blocked.delete(sender)
    }
    return this.blocked.size < BLOCKED_MAX
  }
}
