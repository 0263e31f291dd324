/**
 * Limits the bytes that a group of sockets buffers in one direction. While the group is full, its sockets are paused (socket-link.ts).
 *
 * Pausing does not help against peers that never read, or never finish a frame. So the sockets that hold the most are closed when the group
 * stays full for the stall timeout, or reaches a multiple of its limit.
 *
 * One key must not stop the others. While all other keys together fit into a reserve, only the sockets of the key that holds the most
 * are counted, paused and closed.
 */
import type { Pump } from './pump.ts'

/** The total is recomputed whenever this fraction of the limit has been added. */
const CHECK_FRACTION = 1 / 32
/** The size of the reserve, as a fraction of the limit. By default, it holds the largest frame or reply. */
const RESERVE_FRACTION = 1 / 2

export interface BufferingSocket {
  /** The name of the peer's cephx key; undefined until it has logged in. */
  readonly key?: () => string | undefined
  readonly bytes: () => number
  /** The socket waits for this monitor, not for its peer, so the stall timeout does not run. */
  readonly isBlocked?: () => boolean
  /** The peer has stopped reading, so the socket is closed whenever the group is full. */
  readonly isStalled?: () => boolean
  readonly close: (reason: string) => void
}

interface Usage {
  readonly holder: BufferingSocket
  readonly key: string | undefined
  readonly bytes: number
}

/** Returns the key that holds the most, and the bytes of all other keys. */
const largestKeyOf = (usages: readonly Usage[]): readonly [key: string | undefined, otherBytes: number] => {
  const bytesByKey = new Map<string | undefined, number>()
  let largestKey: string | undefined
  let [largestBytes, total] = [0, 0]
  for (const { key, bytes } of usages) {
    const keyBytes = (bytesByKey.get(key) ?? 0) + bytes
    bytesByKey.set(key, keyBytes)
    total += bytes
    if (keyBytes > largestBytes) [largestKey, largestBytes] = [key, keyBytes]
  }
  return [largestKey, total - largestBytes]
}

export class BufferLimiter {
  /** While the group is full: the socket that holds the most bytes. */
  largest: BufferingSocket | undefined
  /** The sockets that hold bytes. Idle sockets, which are the majority, are left out. */
  private readonly holders = new Set<BufferingSocket>()
  private readonly pump: Pump
  private readonly limits: { readonly bufferedBytesMax: number; readonly stallTimeoutMs: number }
  private readonly closeFactor: number
  /** The keys to whose sockets the limit applies, as of the last check. */
  private countedKeys: 'all' | { readonly only: string | undefined } = 'all'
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

  isFullFor(holder: BufferingSocket): boolean {
    return this.isFull && this.isCounted(holder.key?.())
  }

  add(holder: BufferingSocket, bytes: number): void {
    this.holders.add(holder)
    this.addedBytes += bytes
    if (this.addedBytes >= CHECK_FRACTION * this.limits.bufferedBytesMax) this.check()
  }

  remove(holder: BufferingSocket): void {
    if (this.holders.delete(holder) && holder === this.largest) this.fullSinceMs = undefined
  }

  private isCounted(key: string | undefined): boolean {
    return this.countedKeys === 'all' || this.countedKeys.only === key
  }

  private readonly check = (): void => {
    const { bufferedBytesMax, stallTimeoutMs } = this.limits
    const all = [...this.holders].map((holder) => ({ holder, key: holder.key?.(), bytes: holder.bytes() }))
    for (const { holder, bytes } of all) if (bytes === 0) this.holders.delete(holder)
    const [largestKey, otherBytes] = largestKeyOf(all)
    this.countedKeys = otherBytes > RESERVE_FRACTION * bufferedBytesMax ? 'all' : { only: largestKey }
    const usages = all.filter(({ key }) => this.isCounted(key))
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
