/** Counts the messages and bytes that the runtime sends and receives, by message type. */
import type { RawMessage } from '#ceph/message/raw.ts'

export type Direction = 'sent' | 'received'

export interface Traffic {
  readonly direction: Direction
  /** Ceph's class name. */
  readonly type: string
  readonly count: number
  /** Payload bytes. */
  readonly bytes: number
}

export class TrafficCounts {
  private readonly counts = { sent: new Map<string, Traffic>(), received: new Map<string, Traffic>() }

  add(direction: Direction, type: string, { front, middle, data }: RawMessage): void {
    const counts = this.counts[direction]
    const { count, bytes } = counts.get(type) ?? { count: 0, bytes: 0 }
    const sum = bytes + front.length + middle.length + data.length
    counts.set(type, { direction, type, count: count + 1, bytes: sum })
  }

  all(): readonly Traffic[] {
    return [...this.counts.sent.values(), ...this.counts.received.values()]
  }
}
