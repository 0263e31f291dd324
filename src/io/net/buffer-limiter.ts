/**
 * Limits the bytes that a group of sockets buffers in one direction. While the group is full, its sockets are paused (socket-link.ts).
 *
 * Pausing does not help against peers that never read, or never finish a frame. So the sockets that hold the most are closed when the group
 * stays full for the stall timeout, or reaches a multiple of its limit.
 *
 * One key must not stop the others, so only the sockets of keys that have used up their share are counted, paused and closed.
 */
import { isFullFor, type SharedLimit } from '#base/shared-limit.ts'
import type { Pump } from './pump.ts'

/** The total is recomputed whenever this fraction of the limit has been added. */
const CHECK_FRACTION = 1 / 32

/** At these multiples of the limit, sockets are closed without delay. */
export const CLOSE_FACTOR = 2
export const OSD_CLOSE_FACTOR = 3

/** A key may hold `bytesMax`. By default, the rest of the total holds the largest frame or reply. */
const limitOf = (bytesMax: number): SharedLimit => ({
  keyMax: bytesMax + 1,
  totalMax: 1.5 * bytesMax + 2,
  reserve: 0,
})

export interface BufferingSocket {
  /** The identity of the peer's cephx key; undefined until it has logged in. */
  readonly key?: () => number | undefined
  readonly bytes: () => number
  /** The socket waits for this monitor, not for its peer, so the stall timeout does not run. */
  readonly isBlocked?: () => boolean
  /** The peer has stopped reading, so the socket is closed whenever the group is full. */
  readonly isStalled?: () => boolean
  readonly close: (reason: string) => void
}

interface Usage {
  readonly key: number | undefined
  readonly bytes: number
}

/** Tells which keys have used up their share. What a key holds beyond its share does not count against the others. */
const fullKeysOf = (usages: readonly Usage[], bytesMax: number): ((key: number | undefined) => boolean) => {
  const limit = limitOf(bytesMax)
  const bytesByKey = new Map<number | undefined, number>()
  for (const { key, bytes } of usages) bytesByKey.set(key, (bytesByKey.get(key) ?? 0) + bytes)
  const total = [...bytesByKey.values()].reduce((sum, bytes) => sum + Math.min(bytes, limit.keyMax), 0)
  return (key) => isFullFor(() => bytesByKey.get(key) ?? 0, total, limit)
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
  private isCounted = fullKeysOf([], 0)
  private addedBytes = 0
  private fullSinceMs: number | undefined

  constructor(pump: Pump, limits: BufferLimiter['limits'], closeFactor = CLOSE_FACTOR) {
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

  private readonly check = (): void => {
    const { bufferedBytesMax, stallTimeoutMs } = this.limits
    const all = [...this.holders].map((holder) => ({ holder, key: holder.key?.(), bytes: holder.bytes() }))
    for (const { holder, bytes } of all) if (bytes === 0) this.holders.delete(holder)
    this.isCounted = fullKeysOf(all, bufferedBytesMax)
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
