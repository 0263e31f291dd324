/**
 * Events on their way to the node. Those of peer monitors overtake those of clients: when thousands of clients talk at once,
 * a quorum must not lose its leader because a lease waits behind them. Events of one connection keep their order.
 *
 * Clients' events are delivered for CLIENTS_MS in each turn of the event loop. The others wait, so that the next turn can
 * read what peer monitors have sent meanwhile.
 *
 * When many wait, clients' bytes are still taken from their sockets, but their frames are read later. The system reports ready
 * sockets in rotation (epoll_wait(2), notes), so a peer monitor's is read only after all others: that must take little time.
 *
 * Limits: WAITING_EVENTS_MAX events and WAITING_BYTES_MAX of messages wait; beyond that, they are delivered at once.
 */
import { EMPTY_FIFO, type Fifo, oldest, pushed, shifted } from '../base/fifo.ts'
import type { NetEvent } from './contract.ts'
import { CLIENTS_MS, WAITING_BYTES_MAX, WAITING_EVENTS_MAX } from './limit.ts'
import { messageBytes } from './msgr2/session.ts'

export class Delivery {
  private readonly awakeMs: () => number
  private readonly deliver: (event: NetEvent) => void
  private urgent: NetEvent[] = []
  private waiting: NetEvent[] = []
  /** How many of `waiting` have been delivered. */
  private done = 0
  private waitingBytes = 0
  /** Each reads the frames of one client. */
  private unread: Fifo<() => void> = EMPTY_FIFO
  /** When the first client's event of this turn was delivered. */
  private turnBeganMs: number | undefined
  private isScheduled = false

  /** `deliver` is called from a microtask or from a turn of its own, never from inside `add`. */
  constructor(awakeMs: () => number, deliver: (event: NetEvent) => void) {
    this.awakeMs = awakeMs
    this.deliver = deliver
  }

  add(event: NetEvent, isUrgent: boolean): void {
    if (isUrgent) this.urgent.push(event)
    else {
      this.waiting.push(event)
      this.waitingBytes += bytesOf(event)
    }
    if (this.isScheduled) return
    this.isScheduled = true
    queueMicrotask(() => this.run())
  }

  /** Whether a client's frames have to wait. Then `read` is called when the events before them have been delivered. */
  readonly postpones = (read: () => void): boolean => {
    const isBehind =
      this.unread.length > 0 ||
      2 * (this.waiting.length - this.done) >= WAITING_EVENTS_MAX ||
      2 * this.waitingBytes >= WAITING_BYTES_MAX
    if (isBehind) this.unread = pushed(this.unread, read)
    return isBehind
  }

  clear(): void {
    this.unread = EMPTY_FIFO
    this.urgent = []
    this.waiting = []
    this.done = 0
    this.waitingBytes = 0
  }

  private run(): void {
    this.isScheduled = false
    for (let next = this.next(); next !== undefined; next = this.next()) this.deliver(next)
  }

  private next(): NetEvent | undefined {
    const urgent = this.urgent.shift()
    if (urgent !== undefined) return urgent
    while (this.waiting.length === 0 && this.unread.length > 0 && this.hasTime()) this.readOldest()
    const event = this.waiting[this.done]
    if (event === undefined || !this.hasTime()) return undefined
    this.waitingBytes -= bytesOf(event)
    this.done++
    if (this.done === this.waiting.length || this.done >= WAITING_EVENTS_MAX) {
      this.waiting = this.waiting.slice(this.done)
      this.done = 0
    }
    return event
  }

  private readOldest(): void {
    const read = oldest(this.unread)
    this.unread = shifted(this.unread)
    read?.()
  }

  private hasTime(): boolean {
    const awakeMs = this.awakeMs()
    if (this.turnBeganMs === undefined) {
      this.turnBeganMs = awakeMs
      setImmediate(() => {
        this.turnBeganMs = undefined
        this.run()
      })
    }
    return (
      awakeMs - this.turnBeganMs < CLIENTS_MS ||
      this.waiting.length - this.done > WAITING_EVENTS_MAX ||
      this.waitingBytes > WAITING_BYTES_MAX
    )
  }
}

const bytesOf = (event: NetEvent): number =>
  event._tag === 'MessageReceived' || event._tag === 'LoginMessageReceived' ? messageBytes(event.message) : 0
