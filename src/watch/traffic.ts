/** Counts the messages and bytes that the runtime sends and receives, by message type. */
import type { RawMessage } from '../message/raw.ts'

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
  private readonly counts = new Map<string, Traffic>()

  add(direction: Direction, type: string, { front, middle, data }: RawMessage): void {
    const key = `${direction} ${type}`
    const { count, bytes } = this.counts.get(key) ?? { count: 0, bytes: 0 }
    const sum = bytes + front.length + middle.length + data.length
    this.counts.set(key, { direction, type, count: count + 1, bytes: sum })
  }

  all(): readonly Traffic[] {
    return [...this.counts.values()]
  }
}
