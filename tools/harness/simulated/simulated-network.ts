/**
 * The connections between simulated monitors. They are lossless and ordered, like those of the messenger. A partition delays
 * messages. The restart of a monitor ends its sessions, and the messages in flight to it are lost.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type EntityAddrvec, sameAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { Random } from '../random.ts'
import { SimulatedClock } from './simulated-clock.ts'
import type { SimulatedMon } from './simulated-mon.ts'
import { monPeer } from './simulated-peer.ts'
import { SimulatedWires } from './simulated-wires.ts'
import type { Watcher } from './watcher.ts'

export const START_MS = Date.UTC(2026, 10, 23)
const LATENCY_MS_MAX = 3

export abstract class SimulatedNetwork {
  abstract readonly mons: readonly SimulatedMon[]
  readonly random: Random
  readonly watchers: Watcher[] = []
  /** The share of the messages between monitors that are late, and by how much at most. Later ones wait behind them. */
  lateness = { chance: 0, msMax: 0 }
  /** The time that a message takes from one monitor to another, beyond that of a local network. */
  delayMs: (from: number, to: number) => number = () => 0
  protected readonly clock = new SimulatedClock(START_MS)
  protected nextConnection = 1
  private readonly wires = new SimulatedWires()

  constructor(seed: number) {
    this.random = new Random(seed)
  }

  /** Milliseconds since 1970. */
  get now(): number {
    return this.clock.now
  }

  mon(index: number): SimulatedMon {
    return expectDefined(this.mons[index], `monitor ${index}`)
  }

  /** Hands an event to a monitor at once, and runs its effects. */
  happen(mon: SimulatedMon, event: UnstampedEvent): void {
    expectDefined(mon.events, 'a monitor that was started').add(event)
  }

  /** Loses the messages in flight between two monitors, which are not told. */
  lose(one: number, other: number): void {
    this.wires.drop(one, other)
  }

  /** Nothing passes between the two sides until `heal`. */
  partition(...side: readonly number[]): void {
    this.heal()
    for (const a of this.mons.keys())
      for (const b of this.mons.keys()) if (side.includes(a) && !side.includes(b)) this.cutPair(a, b)
  }

  /** Two monitors cannot reach each other; others reach both. */
  cutPair(one: number, other: number): void {
    this.wires.cut(one, other)
    this.wires.cut(other, one)
  }

  /** Messages from the first monitor to the second are delayed; those in the other direction arrive. */
  cutWire(from: number, to: number): void {
    this.wires.cut(from, to)
  }

  /** Ends a partition, and delivers the messages that it has delayed. */
  heal(among: readonly number[] = [...this.mons.keys()]): void {
    for (const [from, to] of this.wires.heal())
      if (!among.includes(from) || !among.includes(to)) this.wires.cut(from, to)
      else for (let i = this.wires.count(from, to); i > 0; i--) this.deliverSoon(this.mon(from), this.mon(to))
  }

  /** `mon` connects to a peer, and is refused. */
  refuse(mon: SimulatedMon, { index, addrs }: SimulatedMon): void {
    const connection = mon.peers.get(index) ?? this.nextConnection++
    const lost = { _tag: 'PeerLost', connection, addrs, isRefused: true } as const
    this.afterInLife(mon, this.latency(), () => this.happen(mon, lost))
  }

  /** The process of `mon` has exited, and its system closes its sockets. */
  protected closeSockets(mon: SimulatedMon): void {
    for (const peer of mon.peers.keys()) {
      this.dropWire(mon, this.mon(peer))
      if (!this.wires.isCut(peer, mon.index)) this.refuse(this.mon(peer), mon)
    }
    mon.peers.clear()
  }

  /** Delivers what `mon` has sent, as a process does that closes its sockets in order. */
  protected flushSockets(mon: SimulatedMon): void {
    for (const peer of this.mons)
      for (let count = this.wires.count(mon.index, peer.index); count > 0; count--) this.deliver(mon, peer)
  }

  /** The others will know `mon` by new connections, because it has other addresses or features. */
  protected estrange(mon: SimulatedMon): void {
    for (const other of this.mons) {
      const connection = other.peers.get(mon.index)
      if (connection === undefined) continue
      other.peers.delete(mon.index)
      this.wires.drop(mon.index, other.index)
      this.closed(other, connection, 'the peer has changed')
    }
  }

  /** Closes the connection of `mon` with a peer monitor. */
  protected closePeer(mon: SimulatedMon, connection: number, reason: string): void {
    for (const [peer, held] of mon.peers) {
      if (held !== connection) continue
      mon.peers.delete(peer)
      this.dropWire(mon, this.mon(peer))
    }
    this.closed(mon, connection, reason)
  }

  protected closed(mon: SimulatedMon, connection: number, reason: string): void {
    this.afterInLife(mon, 0, () => this.happen(mon, { _tag: 'ConnectionClosed', connection, reason }))
  }

  protected monAt([addr]: EntityAddrvec): SimulatedMon | undefined {
    return addr && this.mons.find(({ addrs }) => addrs.some((own) => sameAddr(own, addr)))
  }

  protected transmit(from: SimulatedMon, to: SimulatedMon, message: Message, tid: bigint): void {
    for (const watcher of this.watchers) watcher.sent?.(from, message)
    // Nothing can be sent to a process that is down; its sessions end when it restarts.
    if (!to.up) return
    this.wires.push(from.index, to.index, encodeMessage(message, { tid }))
    const { chance, msMax } = this.lateness
    if (chance > 0 && this.random.chance(chance))
      this.wires.stall(from.index, to.index, this.now + this.random.next() * msMax)
    this.deliverSoon(from, to)
  }

  protected receive(mon: SimulatedMon, connection: number, raw: RawMessage): void {
    if (!mon.up) return
    if (mon.backlog !== undefined) {
      mon.backlog.push(() => void this.receive(mon, connection, raw))
      return
    }
    const decoded = decodeMessage(raw)
    assert.ok(E.isRight(decoded), `message of type ${raw.type} cannot be decoded`)
    this.happen(mon, { _tag: 'MessageReceived', connection, raw, message: decoded.right })
  }

  protected latency(): number {
    return this.random.next() * LATENCY_MS_MAX
  }

  /** Runs `run` after `ms`, or when the process continues; never if the process has exited by then. */
  protected afterInLife(mon: SimulatedMon, ms: number, run: () => void): void {
    const { life } = mon
    const inLife = (): void => {
      if (!mon.up || mon.life !== life) return
      if (mon.backlog === undefined) run()
      else mon.backlog.push(inLife)
    }
    this.clock.after(ms, inLife)
  }

  private dropWire(a: SimulatedMon, b: SimulatedMon): void {
    this.wires.drop(a.index, b.index)
    const connection = b.peers.get(a.index)
    if (connection !== undefined)
      this.afterInLife(b, 0, () => this.happen(b, { _tag: 'RemoteReset', connection }))
  }

  private deliverSoon(from: SimulatedMon, to: SimulatedMon): void {
    const stalledMs = Math.max(0, this.wires.stalledUntil(from.index, to.index) - this.now)
    this.clock.after(stalledMs + this.delayMs(from.index, to.index) + this.latency(), () =>
      this.deliver(from, to),
    )
  }

  /** The oldest message of a wire arrives. */
  private deliver(from: SimulatedMon, to: SimulatedMon): void {
    if (to.backlog !== undefined) {
      to.backlog.push(() => void this.deliver(from, to))
      return
    }
    const raw = this.wires.shift(from.index, to.index)
    if (raw === undefined || !to.up) return
    if (from.up) this.connect(from, to)
    this.receive(to, this.connect(to, from), raw)
  }

  private connect(own: SimulatedMon, { index, addrs, features }: SimulatedMon): number {
    const held = own.peers.get(index)
    if (held !== undefined) return held
    const connection = this.nextConnection++
    own.peers.set(index, connection)
    const ready = (): void =>
      this.happen(own, { _tag: 'ConnectionReady', connection, peer: { ...monPeer(index), addrs, features } })
    if (own.backlog === undefined) ready()
    else own.backlog.push(ready)
    return connection
  }
}
