/**
 * Whole monitors in one process, without sockets and files: the production `step`, services and store views, on simulated
 * disks, clocks and connections. A seed decides everything that varies, so a run can be repeated.
 *
 * Connections between monitors are lossless and ordered, like those of the messenger. A partition delays messages. The
 * restart of a monitor ends its sessions, and the messages on their way to it are lost. Every step is checked: an epoch has
 * one active leader, a Paxos version one value.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { known } from '../../src/base/assert.ts'
import { sameAddrvec } from '../../src/codec/type/entity-addr.ts'
import { decodeMessage, encodeMessage } from '../../src/message/message.ts'
import type { RawMessage } from '../../src/message/raw.ts'
import { type MonitorEffect, printLogText } from '../../src/monitor/effect.ts'
import type { MonitorState } from '../../src/monitor/state.ts'
import { step } from '../../src/monitor/step.ts'
import type { Peer } from '../../src/net/contract.ts'
import type { Happening } from '../../src/node/event-queue.ts'
import { MonSender } from '../../src/node/mon-sender.ts'
import type { StoreView } from '../../src/store/view.ts'
import { Random } from '../paxos/random.ts'
import { FSID } from '../service/context.ts'
import { Agreement } from './agreement.ts'
import { SimulatedClient } from './simulated-client.ts'
import { SimulatedClock } from './simulated-clock.ts'
import { SimulatedDisk } from './simulated-disk.ts'
import {
  describeMon,
  endProcess,
  eventsOf,
  firstStore,
  isQuorumOf,
  monitorOf,
  NOT_SIMULATED,
  startTimer,
  stopTimer,
  stoppedMon,
  type SimulatedMon,
} from './simulated-mon.ts'
import type { SimulationOptions } from './simulation-options.ts'
import { adminPeer, monPeer } from './simulated-peer.ts'
import { CuttableWires } from './simulated-wires.ts'

const START_MS = Date.UTC(2026, 10, 23)
const LATENCY_MS_MAX = 3
const LOG_LINES_MAX = 2000
/** The longest time that a write takes, on a good disk and on a bad one. */
const WRITE_MS_MAX = [4, 60] as const

export class SimulatedQuorum extends CuttableWires {
  readonly mons: readonly SimulatedMon[]
  readonly random: Random
  readonly log: string[] = []
  /** The clock that measures steps, in ms. */
  meterMs: () => number = () => performance.now()
  /** Every step with the real time that it took, and its effects, for tests that look at them. */
  onStep: (mon: SimulatedMon, before: MonitorState, happening: Happening, tookMs: number) => void = () =>
    undefined
  onEffect: (mon: SimulatedMon, effect: MonitorEffect) => void = () => undefined
  readonly agreement = new Agreement()
  private readonly settings: SimulationOptions
  private readonly clock = new SimulatedClock(START_MS)
  private nextConnection = 1
  private readonly store: StoreView

  constructor(options: SimulationOptions) {
    super()
    this.settings = options
    this.random = new Random(options.seed)
    const names = Array.from({ length: options.size }, (_, i) => String.fromCharCode(97 + i))
    this.store = firstStore(names, options.monmap)
    this.mons = names.map((name, index) =>
      stoppedMon({
        index,
        name,
        state: this.process(name, index, this.store),
        disk: new SimulatedDisk(this.store),
        writeMsMax: options.writeMsMax?.[index] ?? this.random.pick(WRITE_MS_MAX),
      }),
    )
  }

  /** Milliseconds since 1970. */
  get now(): number {
    return this.clock.now
  }

  mon(index: number): SimulatedMon {
    return known(this.mons[index], `monitor ${index}`)
  }

  /** Starts every monitor that is down. */
  startAll(): void {
    for (const mon of this.mons) if (!mon.up) this.start(mon.index)
  }

  /** Starts a monitor with the contents of its disk. */
  start(index: number, store = this.mon(index).disk.crash(this.random)): void {
    const mon = this.mon(index)
    assert.ok(!mon.up)
    const disk = new SimulatedDisk(store)
    Object.assign(mon, { up: true, life: mon.life + 1, exited: undefined, disk })
    mon.events = eventsOf(
      disk,
      (happening) => this.handle(mon, happening),
      (run) => this.afterInLife(mon, this.random.next() * mon.writeMsMax, run),
    )
    mon.state = this.process(mon.name, index, disk.view(this.random, this.settings.missChance ?? 0))
    mon.sender = new MonSender()
    this.happen(mon, { _tag: 'Started' })
  }

  /** Starts a new monitor, which has only the first monmap. */
  startEmpty(index: number): void {
    this.start(index, this.store)
  }

  /** Cuts the power of a monitor. */
  crash(index: number): void {
    const mon = this.mon(index)
    if (!mon.up) return
    endProcess(mon)
    for (const peer of mon.peers.keys()) {
      this.dropWire(mon, this.mon(peer))
      if (!this.wires.isCut(peer, mon.index)) this.refuse(this.mon(peer), mon)
    }
    mon.peers.clear()
    mon.disk = new SimulatedDisk(mon.disk.crash(this.random))
  }

  /** SIGSTOP: its clocks run on, its connections stay open, and it handles nothing until `resume`. */
  stop(index: number): void {
    const mon = this.mon(index)
    if (mon.up) mon.backlog ??= []
  }

  resume(index: number): void {
    const mon = this.mon(index)
    const backlog = mon.backlog ?? []
    mon.backlog = undefined
    for (const run of backlog) run()
  }

  /** Ends a partition, and delivers the messages that it has delayed. */
  heal(): void {
    this.wires.heal()
    for (const from of this.mons)
      for (const to of this.mons)
        for (let i = this.wires.count(from.index, to.index); i > 0; i--)
          this.clock.after(this.latency(), () => this.deliver(from, to))
  }

  /** A client's connection with a monitor. */
  client(index: number, peer?: Partial<Peer>): SimulatedClient {
    const mon = this.mon(index)
    const connection = this.nextConnection++
    const client = new SimulatedClient(index, connection, FSID, (message, tid) =>
      this.clock.after(this.latency(), () => this.receive(mon, connection, encodeMessage(message, { tid }))),
    )
    mon.clients.set(connection, client)
    const shown = { ...adminPeer(10_000 + connection), ...peer }
    this.happen(mon, { _tag: 'ConnectionReady', connection, peer: shown })
    return client
  }

  /** A client closes its connection. */
  leave({ mon, connection }: SimulatedClient): void {
    this.close(this.mon(mon), connection, 'the client has left')
  }

  /** Hands an event to a monitor at once, and runs its effects. */
  happen(mon: SimulatedMon, happening: Happening): void {
    known(mon.events, 'a monitor that was started').add(happening)
  }

  private handle(mon: SimulatedMon, happening: Happening): void {
    const entropy = this.random.bytes(32)
    const steadyMs = this.now * this.rateOf(mon)
    const before = mon.state
    const stamp = { now: this.now, bootMs: steadyMs, awakeMs: steadyMs, entropy }
    const began = this.meterMs()
    const [state, effects] = step(before, { ...happening, ...stamp })
    const tookMs = this.meterMs() - began
    mon.state = state
    mon.disk.wait = true
    this.agreement.check(mon.name, before, state)
    this.onStep(mon, before, happening, tookMs)
    for (const effect of effects) {
      this.onEffect(mon, effect)
      this.run(mon, effect)
    }
  }

  /** Lets time pass. */
  wait(ms: number): void {
    this.clock.wait(ms)
  }

  /** Lets time pass until `holds`, but no longer than `ms`; returns whether it holds. */
  waitFor(holds: () => boolean, ms: number): boolean {
    return this.clock.waitFor(holds, ms)
  }

  /** Lets time pass until `holds`; fails when it has not after `ms`. */
  until(holds: () => boolean, ms = 60_000, what = holds.toString()): void {
    if (!this.waitFor(holds, ms)) assert.fail(`after ${ms} ms still not: ${what}\n${this.describe()}`)
  }

  /** Whether these monitors, and no others, are in one quorum, and their leader can write. */
  isQuorum(...indices: readonly number[]): boolean {
    const members = indices.map((index) => this.mon(index))
    return isQuorumOf(this.leader(), members, this.now)
  }

  /** The leader of the newest epoch. */
  leader(): SimulatedMon | undefined {
    return this.mons
      .filter(({ up, state }) => up && state.phase === 'leader')
      .sort((a, b) => b.state.quorum.epoch - a.state.quorum.epoch)[0]
  }

  /** Asks a monitor and waits for the answer. */
  ask(
    index: number,
    fields: Readonly<Record<string, unknown>>,
    ms = 60_000,
  ): { code: number; data: string; text: string } {
    const client = this.client(index)
    const tid = client.command(fields)
    this.until(() => client.answers(tid).length > 0, ms, `an answer to ${JSON.stringify(fields)}`)
    const answer = known(client.answers(tid)[0], 'an answer')
    return { code: answer.result, data: answer.data.toString(), text: answer.text }
  }

  describe(): string {
    return [...this.mons.map(describeMon), ...this.log.slice(-60)].join('\n')
  }

  private process(name: string, index: number, store: StoreView): MonitorState {
    const { options = {}, hosts = [], haveMoved = false } = this.settings
    return monitorOf(name, index, store, { options, hosts, haveMoved, startedMs: this.now })
  }

  private run(mon: SimulatedMon, effect: MonitorEffect): void {
    switch (effect._tag) {
      case 'Send':
        if (mon.state.monConnections.has(effect.connection)) mon.sender.post(() => this.send(mon, effect))
        else this.send(mon, effect)
        return
      case 'SendToMon':
        if (effect.overtakes === true) this.post(mon, effect)
        else mon.sender.post(() => this.post(mon, effect))
        return
      case 'CloseConnection':
        this.close(mon, effect.connection, effect.reason)
        return
      case 'Write':
        mon.sender.writeOrdered(effect)
        mon.disk.order(effect)
        this.afterInLife(mon, this.random.next() * mon.writeMsMax, () => {
          const { write } = mon.disk.complete()
          mon.sender.writeDone(write)
          this.happen(mon, { _tag: 'WriteDone', write })
        })
        return
      case 'StartTimer': {
        const isDue = startTimer(mon, effect.timer)
        this.afterInLife(mon, effect.ms / this.rateOf(mon), () => {
          if (isDue()) this.happen(mon, { _tag: 'TimerFired', timer: effect.timer })
        })
        return
      }
      case 'StopTimer':
        stopTimer(mon, effect.timer)
        return
      case 'Log':
        if (effect.level <= 1) this.note(`mon.${mon.name} ${printLogText(effect.text)}`)
        return
      case 'Exit':
        this.crash(mon.index)
        mon.exited = effect.reason
        return
      default:
        assert.ok(NOT_SIMULATED.has(effect._tag), effect._tag)
    }
  }

  private note(line: string): void {
    this.log.push(`${this.now - START_MS} ${line}`)
    if (this.log.length > LOG_LINES_MAX) this.log.splice(0, LOG_LINES_MAX / 2)
  }

  private send(mon: SimulatedMon, { connection, message, tid }: Effect<'Send'>): void {
    const client = mon.clients.get(connection)
    if (client !== undefined) {
      const decoded = decodeMessage(encodeMessage(message, { tid }))
      assert.ok(E.isRight(decoded), `${message._tag} to a client cannot be decoded`)
      client.received.push({ message: decoded.right, tid })
      return
    }
    for (const [peer, held] of mon.peers)
      if (held === connection) this.transmit(mon, this.mon(peer), encodeMessage(message, { tid }))
  }

  private close(mon: SimulatedMon, connection: number, reason: string): void {
    const client = mon.clients.get(connection)
    if (client !== undefined) {
      client.closed = reason
      mon.clients.delete(connection)
    } else {
      for (const [peer, held] of mon.peers) if (held === connection) this.dropWire(mon, this.mon(peer))
    }
    this.afterInLife(mon, 0, () => this.happen(mon, { _tag: 'ConnectionClosed', connection, reason }))
  }

  private dropWire(a: SimulatedMon, b: SimulatedMon): void {
    this.wires.drop(a.index, b.index)
    for (const [one, other] of [
      [a, b],
      [b, a],
    ] as const) {
      const connection = one.peers.get(other.index)
      if (connection === undefined || !one.up) continue
      this.afterInLife(one, 0, () => this.happen(one, { _tag: 'RemoteReset', connection }))
    }
  }

  /** `mon` connects to a peer, and is refused. */
  refuse(mon: SimulatedMon, { index, addrs }: SimulatedMon): void {
    const connection = mon.peers.get(index) ?? this.nextConnection++
    const lost = { _tag: 'PeerLost', connection, addrs, isRefused: true } as const
    this.afterInLife(mon, this.latency(), () => this.happen(mon, lost))
  }

  private post(from: SimulatedMon, { addrs, message, tid }: Effect<'SendToMon'>): void {
    const to = this.mons.find((mon) => sameAddrvec(mon.addrs, addrs))
    if (to !== undefined && to !== from) this.transmit(from, to, encodeMessage(message, { tid }))
  }

  private transmit(from: SimulatedMon, to: SimulatedMon, raw: RawMessage): void {
    // Nothing can be sent to a process that is down; its sessions end when it restarts.
    if (!to.up) return
    this.wires.push(from.index, to.index, raw)
    this.clock.after(this.latency(), () => this.deliver(from, to))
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

  private connect(own: SimulatedMon, peer: SimulatedMon): number {
    const connection = own.peers.get(peer.index) ?? this.nextConnection++
    if (own.peers.has(peer.index)) return connection
    own.peers.set(peer.index, connection)
    this.happen(own, { _tag: 'ConnectionReady', connection, peer: monPeer(peer.index) })
    return connection
  }

  private receive(mon: SimulatedMon, connection: number, raw: RawMessage): void {
    if (!mon.up) return
    if (mon.backlog !== undefined) {
      mon.backlog.push(() => void this.receive(mon, connection, raw))
      return
    }
    const decoded = decodeMessage(raw)
    assert.ok(E.isRight(decoded), `message of type ${raw.type} cannot be decoded`)
    this.happen(mon, { _tag: 'MessageReceived', connection, raw, message: decoded.right })
  }

  private rateOf(mon: SimulatedMon): number {
    return this.settings.clockRates?.[mon.index] ?? 1
  }

  private latency(): number {
    return this.random.next() * LATENCY_MS_MAX
  }

  private afterInLife(mon: SimulatedMon, ms: number, run: () => void): void {
    const { life } = mon
    this.clock.after(ms, () => {
      if (!mon.up || mon.life !== life) return
      if (mon.backlog === undefined) run()
      else mon.backlog.push(run)
    })
  }
}
type Effect<Tag extends MonitorEffect['_tag']> = Extract<MonitorEffect, { _tag: Tag }>
