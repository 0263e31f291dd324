/**
 * Limits the bytes that a group of sockets buffers in one direction. While the group `isFull`, its sockets are paused (socket-link.ts).
 *
 * Pausing does not help against peers that never read, or never finish a frame. So the sockets that hold the most are closed when the group
 * stays full for the stall timeout, or reaches a multiple of its limit.
 */
import type { Pump } from './pump.ts'

/** The total is recomputed whenever this fraction of the limit has been added. */
const CHECK_FRACTION = 1 / 32

export interface BufferingSocket {
  readonly bytes: () => number
  /** The socket waits for this monitor, not for its peer, so the stall timeout does not run. */
  readonly isBlocked?: () => boolean
  /** The peer has stopped reading, so the socket is closed whenever the group is full. */
  readonly isStalled?: () => boolean
  readonly close: (reason: string) => void
}

export class BufferLimiter {
  /** While the group is full: the socket that holds the most bytes. */
  largest: BufferingSocket | undefined
  /** The sockets that hold bytes. Idle sockets, which are the majority, are left out. */
  private readonly holders = new Set<BufferingSocket>()
  private readonly pump: Pump
  private readonly limits: { readonly bufferedBytesMax: number; readonly stallTimeoutMs: number }
  private readonly closeFactor: number
  private addedBytes = 0
  private fullSinceMs: number | undefined

  constructor(pump: Pump, limits: BufferLimiter['limits'], closeFactor = 2) {
    this.closeFactor = closeFactor
    this.pump = pump
    this.limits = limits
  }

  get isFull(): boolean {
    return this.largest !== undefined
  }

  add(holder: BufferingSocket, bytes: number): void {
    this.holders.add(holder)
    this.addedBytes += bytes
    if (this.addedBytes >= CHECK_FRACTION * this.limits.bufferedBytesMax) this.check()
  }

  remove(holder: BufferingSocket): void {
    if (this.holders.delete(holder) && holder === this.largest) this.fullSinceMs = undefined
  }

  private readonly check = (): void => {
    const { bufferedBytesMax, stallTimeoutMs } = this.limits
    const usages = [...this.holders].map((holder) => ({ holder, bytes: holder.bytes() }))
    for (const { holder, bytes } of usages) if (bytes === 0) this.holders.delete(holder)
    let total = usages.reduce((sum, { bytes }) => sum + bytes, 0)
    this.addedBytes = 0
    this.largest = total > bufferedBytesMax ? usages.sort((a, b) => b.bytes - a.bytes)[0]?.holder : undefined
    if (!this.isFull || this.largest?.isBlocked?.() === true) this.fullSinceMs = undefined
    if (!this.isFull) return
    this.pump.retry('bulk', this.check)
    this.fullSinceMs ??= this.pump.awakeMs()
    const mustShrink =
      this.pump.awakeMs() - this.fullSinceMs >= stallTimeoutMs || total > this.closeFactor * bufferedBytesMax
    for (const { holder, bytes } of usages) {
      if (!(mustShrink && total > bufferedBytesMax) && holder.isStalled?.() !== true) continue
      total -= bytes
      holder.close(`all sockets together buffer more than ${bufferedBytesMax} bytes, this one ${bytes} bytes`)
    }
  }
}
