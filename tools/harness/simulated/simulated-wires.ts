/**
 * Messages in flight between monitors, by their indices: a queue for each direction of each pair. A cut wire delays its
 * messages, as a lossless session does.
 */
import type { RawMessage } from '#ceph/message/raw.ts'

interface Wire {
  readonly from: number
  readonly to: number
  queue: RawMessage[]
  isCut: boolean
  stalledUntil: number
}

export class SimulatedWires {
  private readonly wires = new Map<string, Wire>()

  push(from: number, to: number, raw: RawMessage): void {
    this.wire(from, to).queue.push(raw)
  }

  /** The oldest message, unless the wire is cut or empty. */
  shift(from: number, to: number): RawMessage | undefined {
    const { isCut, queue } = this.wire(from, to)
    return isCut ? undefined : queue.shift()
  }

  count(from: number, to: number): number {
    return this.wire(from, to).queue.length
  }

  /** Ends the session of two monitors; the messages in flight are lost. */
  drop(one: number, other: number): void {
    for (const wire of [this.wire(one, other), this.wire(other, one)])
      Object.assign(wire, { queue: [], stalledUntil: 0 })
  }

  /** Messages that are sent from now on do not arrive before `untilMs`. */
  stall(from: number, to: number, untilMs: number): void {
    const wire = this.wire(from, to)
    wire.stalledUntil = Math.max(wire.stalledUntil, untilMs)
  }

  stalledUntil(from: number, to: number): number {
    return this.wire(from, to).stalledUntil
  }

  cut(from: number, to: number): void {
    this.wire(from, to).isCut = true
  }

  isCut(from: number, to: number): boolean {
    return this.wire(from, to).isCut
  }

  /** Mends all wires; returns those that were cut. */
  heal(): readonly (readonly [from: number, to: number])[] {
    const cut = [...this.wires.values()].filter(({ isCut }) => isCut)
    for (const wire of cut) wire.isCut = false
    return cut.map(({ from, to }) => [from, to])
  }

  private wire(from: number, to: number): Wire {
    const name = `${from}>${to}`
    const wire = this.wires.get(name) ?? { from, to, queue: [], isCut: false, stalledUntil: 0 }
    this.wires.set(name, wire)
    return wire
  }
}
