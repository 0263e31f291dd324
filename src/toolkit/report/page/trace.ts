/** Trace lookups for the page's components. Events, monitors and messages are numbers; see page-data.ts. */
import { type Action, NO_TRACE, type PageData } from '../page-data.ts'

const NONE = -1

/** The other end of a message, seen from one of its two events. */
export interface Peer {
  readonly monitor: number
  /** The event at that end; negative if there is none, as in `MessageColumns`. */
  readonly event: number
}

/** The index of the last item that is not greater than `value`, or -1. `items` must be sorted in ascending order. */
export const lastUpTo = (items: ArrayLike<number>, value: number): number => {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((items[middle] ?? Infinity) <= value) low = middle + 1
    else high = middle
  }
  return low - 1
}

export class Trace {
  readonly data: PageData
  readonly eventCount: number
  /** The events of each monitor, ascending. */
  readonly eventsByMonitor: readonly Int32Array[]
  /** The events that the checks have rejected, ascending. */
  readonly rejected: readonly number[]
  /** For each event, the message that it received, or -1. */
  private readonly received: Int32Array
  /** For each event, the first message that it sent; its messages end where the next event's begin. */
  private readonly sent: Int32Array

  constructor(data: PageData) {
    this.data = data
    const { events, messages } = data
    this.eventCount = events.monitor.length
    this.rejected = data.checks
      .flatMap(({ rejected }) => rejected.map(({ event }) => event))
      .toSorted((a, b) => a - b)
    const monitorEvents: number[][] = data.monitors.map(() => [])
    for (const [event, monitor] of events.monitor.entries()) monitorEvents[monitor]?.push(event)
    this.eventsByMonitor = monitorEvents.map((numbers) => Int32Array.from(numbers))
    this.received = new Int32Array(this.eventCount).fill(NONE)
    this.sent = new Int32Array(this.eventCount + 1)
    for (const [message, event] of messages.received.entries()) if (event >= 0) this.received[event] = message
    let message = lastUpTo(messages.sent, NONE) + 1
    for (let event = 0; event <= this.eventCount; event++) {
      while (message < messages.sent.length && (messages.sent[message] ?? 0) < event) message++
      this.sent[event] = message
    }
  }

  monitorOf(event: number): number {
    return this.data.events.monitor[event] ?? 0
  }

  nameOf(monitor: number): string {
    const name = this.data.monitors[monitor]
    return name === undefined ? 'a monitor without a trace' : `mon.${name}`
  }

  actionOf(event: number): Action {
    return (
      this.data.actions[this.data.events.action[event] ?? 0] ?? {
        machine: 'election',
        name: '',
        definition: NONE,
        ceph: '',
      }
    )
  }

  noteOf(event: number): string {
    return this.data.notes[this.data.events.note[event] ?? 0] ?? ''
  }

  /** The mode of a monitor after `event`, which may belong to another monitor. */
  modeAt(monitor: number, event: number): string {
    const monitorEvents = this.eventsByMonitor[monitor] ?? new Int32Array()
    const last = lastUpTo(monitorEvents, event)
    return last < 0
      ? (this.data.counterexample?.firstModes[monitor] ?? NO_TRACE)
      : (this.data.modes[this.data.events.mode[monitorEvents[last] ?? 0] ?? 0] ?? '')
  }

  /** The number that the page shows. */
  numberOf(event: number): number {
    return this.data.counterexample?.steps[event] ?? event + 1
  }

  /** The URL's fragment for an event: its number. The further events of a counterexample's step also name their monitor. */
  addressOf(event: number): string {
    const number = this.numberOf(event)
    const isFirst = event === 0 || this.numberOf(event - 1) !== number
    return isFirst ? `#${number}` : `#${number}-${this.nameOf(this.monitorOf(event))}`
  }

  /** The event at an address, or the nearest one; undefined if the fragment is not an address. */
  eventAt(address: string): number | undefined {
    const number = Number(/^#(\d+)/.exec(address)?.[1])
    if (Number.isNaN(number)) return undefined
    const steps = this.data.counterexample?.steps
    const first = steps === undefined ? number - 1 : lastUpTo(steps, number - 1) + 1
    const event = this.data.monitors.map((_, i) => first + i).find((one) => this.addressOf(one) === address)
    return Math.min(Math.max(0, event ?? first), this.eventCount - 1)
  }

  /** The sender of the message that this event received; undefined when it received none. */
  senderOf(event: number): Peer | undefined {
    const message = this.received[event] ?? NONE
    if (message === NONE) return undefined
    const { from, sent } = this.data.messages
    return { monitor: from[message] ?? NONE, event: sent[message] ?? NONE }
  }

  /** The receivers of the messages that an event has sent. */
  receiversOf(event: number): readonly Peer[] {
    const { to, received } = this.data.messages
    const peers: Peer[] = []
    for (let message = this.sent[event] ?? 0; message < (this.sent[event + 1] ?? 0); message++)
      peers.push({ monitor: to[message] ?? NONE, event: received[message] ?? NONE })
    return peers
  }
}
