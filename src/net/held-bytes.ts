/**
 * Limits the bytes that all sockets hold together: incomplete frames and unsent data. Each peer has its own limit too, but
 * thousands of peers below it could still take all memory. Above the common limit, those that hold the most are closed.
 */

/** The sockets are checked whenever this many bytes have moved, so the limit may be exceeded by as much. */
const STEP_BYTES = 8 * 1024 * 1024

/** A socket whose bytes are counted. */
export interface Holder {
  readonly heldBytes: number
  readonly giveWay: (reason: string) => void
}

export class HeldBytes {
  /** Those whose bytes have moved since they last held none: most sockets are idle. */
  private readonly holders = new Set<Holder>()
  private readonly bytesMax: number
  private movedBytes = 0

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax
  }

  /** The socket is closed, or its peer is a monitor, which has its own limits. */
  remove(holder: Holder): void {
    this.holders.delete(holder)
  }

  /** Counts bytes that were received or are to be sent. */
  moved(holder: Holder, bytes: number): void {
    this.holders.add(holder)
    this.movedBytes += bytes
    if (this.movedBytes < Math.min(STEP_BYTES, this.bytesMax)) return
    this.movedBytes = 0
    this.enforce()
  }

  private enforce(): void {
    let total = 0
    for (const holder of this.holders) {
      const { heldBytes } = holder
      if (heldBytes === 0) this.holders.delete(holder)
      total += heldBytes
    }
    if (total <= this.bytesMax) return
    const held = [...this.holders].map((holder) => ({ holder, bytes: holder.heldBytes }))
    held.sort((a, b) => b.bytes - a.bytes)
    for (const { holder, bytes } of held) {
      if (total <= this.bytesMax) return
      total -= bytes
      holder.giveWay(`all sockets together buffer more than ${this.bytesMax} bytes, this one ${bytes} bytes`)
    }
  }
}
