/**
 * The in-memory quorum.
 *
 * The cores of several monitors, for unit tests and for the comparisons with TLC: the production `step`, services and store views,
 * with whole messages in place of sockets. So a test can hand any event to a monitor, from any peer, and needs no promises. Random
 * faults are the job of tools/sim, which runs the whole program.
 *
 * Every step is checked: an epoch has one active leader, a Paxos version one value. `watchers` can check more.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage } from '#ceph/message/message.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { MonSender } from '#daemon/net/mon-sender.ts'
import { type MonitorEffect, printLogText } from '#monitor/core/effect.ts'
import type { Stamp } from '#monitor/core/event.ts'
import type { Mark } from '#monitor/core/marks.ts'
import { ownRelease } from '#monitor/core/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Jobs } from '#monitor/jobs.ts'
import { Agreement } from './agreement.ts'
import { asEarlierVersion } from './earlier-version.ts'
import { sampledStep } from './purity.ts'
import { SimulatedClient } from './simulated-client.ts'
import { SimulatedDisk } from './simulated-disk.ts'
import { SimulatedMachine } from './simulated-machine.ts'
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
import { SimulatedNetwork, START_MS } from './simulated-network.ts'
import { adminPeer } from './simulated-peer.ts'
import type { SimulationOptions } from './simulation-options.ts'

const LOG_LINES_MAX = 2000
/** The longest time that a write takes, on a good disk and on a bad one. */
const WRITE_MS_MAX = [4, 60] as const
const ROOMY_DISK = { totalBytes: 100 * 2 ** 30, availableBytes: 90 * 2 ** 30, storeBytes: 2 ** 20 }

export class SimulatedQuorum extends SimulatedNetwork {
  readonly mons: readonly SimulatedMon[]
  readonly log: string[] = []
  /** The rare branches that a monitor has taken. */
  readonly marks = new Set<Mark>()
  /** The clock that measures steps, in ms. */
  meterMs: () => number = () => performance.now()
  /** Every step with the real time that it took, and its effects, for tests that look at them. */
  onStep: (mon: SimulatedMon, before: MonitorState, event: UnstampedEvent, tookMs: number) => void = () =>
    undefined
  onEffect: (mon: SimulatedMon, effect: MonitorEffect) => void = () => undefined
  /** An event is put off, because its step has missed something in the store. */
  onMiss: (mon: SimulatedMon, event: UnstampedEvent) => void = () => undefined
  /** Runs a time slice of a job; false if the job needs another. */
  onSlice = (_mon: SimulatedMon, run: () => boolean): boolean => run()
  readonly agreement = new Agreement()
  private readonly settings: SimulationOptions
  private readonly store: StoreView

  constructor(options: SimulationOptions) {
    super(options.seed)
    this.settings = options
    const names = Array.from({ length: options.size }, (_, i) => String.fromCharCode(97 + i))
    this.store = options.firstStore ?? firstStore(names.slice(0, options.founders), options.monmap)
    this.mons = names.map((name, index) =>
      stoppedMon({
        index,
        name,
        state: this.process({ name, index, options: {} }, this.store),
        disk: new SimulatedDisk(this.store),
        writeMsMax: options.writeMsMax?.[index] ?? this.random.pick(WRITE_MS_MAX),
        machine: new SimulatedMachine(index, 1, this.now),
      }),
    )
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
    const step = sampledStep(disk, this.settings.purityPeriod)
    const jobs = new Jobs(mon.isCurrentVersion === false ? asEarlierVersion(step) : step)
    mon.events = eventsOf(
      disk,
      {
        handle: (event) => this.handle(mon, jobs, event),
        advance: (job, isOver) => this.onSlice(mon, () => jobs.advance(job, isOver)),
        defer: (run) => this.afterInLife(mon, this.settings.deferMs ?? 0.1, run),
      },
      (event, run) => {
        this.onMiss(mon, event)
        this.afterInLife(mon, this.random.next() * mon.writeMsMax, run)
      },
    )
    mon.state = this.process(mon, disk.view(this.random, this.settings.missChance ?? 0))
    const { addrs } = mon.state.config
    const features = ownRelease(mon.state).connectionFeatures
    if (!sameAddrvec(addrs, mon.addrs) || features !== mon.features) this.estrange(mon)
    Object.assign(mon, { addrs, features, rank: -1 })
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
    mon.machine.wake(this.now)
    this.closeSockets(mon)
    mon.disk = new SimulatedDisk(mon.disk.crash(this.random))
  }

  /** SIGSTOP: its clocks run on, its connections stay open, and it handles nothing until `resume`. */
  stop(index: number): void {
    const mon = this.mon(index)
    if (mon.up) mon.backlog ??= []
  }

  /** As `stop`, but the whole machine sleeps: its timers and the clock `awakeMs` stop too. */
  suspend(index: number): void {
    const mon = this.mon(index)
    this.stop(index)
    if (mon.up) mon.machine.sleep(this.now)
  }

  resume(index: number): void {
    const mon = this.mon(index)
    mon.machine.wake(this.now)
    const backlog = mon.backlog ?? []
    mon.backlog = undefined
    for (const run of backlog) run()
  }

  /** A client's connection with a monitor. */
  client(index: number, peer?: Partial<Peer>): SimulatedClient {
    const mon = this.mon(index)
    const connection = this.nextConnection++
    const client = new SimulatedClient(index, connection, mon.state.config.fsid, (message, tid) =>
      this.clock.after(this.latency(), () => this.receive(mon, connection, encodeMessage(message, { tid }))),
    )
    mon.clients.set(connection, client)
    const shown = { ...adminPeer(10_000 + connection), ...peer }
    const ready = (): void => this.happen(mon, { _tag: 'ConnectionReady', connection, peer: shown })
    if (mon.backlog === undefined) ready()
    else mon.backlog.push(ready)
    return client
  }

  /** A client closes its connection. */
  leave({ mon, connection }: SimulatedClient): void {
    this.close(this.mon(mon), connection, 'the client has left')
  }

  /** What the clocks of a monitor show now. */
  stampOf({ machine }: SimulatedMon, entropy: Buffer = Buffer.alloc(32)): Stamp {
    const { now } = this
    return { now: now + machine.aheadMs, bootMs: machine.bootMs(now), awakeMs: machine.awakeMs(now), entropy }
  }

  private handle(mon: SimulatedMon, jobs: Jobs, event: UnstampedEvent): void {
    if (!mon.up) return
    const before = mon.state
    const stamp = this.stampOf(mon, this.random.bytes(32))
    const began = this.meterMs()
    const [state, effects] = jobs.step(before, { ...event, ...stamp })
    const tookMs = this.meterMs() - began
    mon.state = state
    mon.disk.wait = true
    this.agreement.check(mon.name, before, state)
    for (const watcher of this.watchers) watcher.stepped?.(mon, before, effects)
    this.onStep(mon, before, event, tookMs)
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

  /** Lets time pass until a monitor takes this branch; fails when none has after `ms`. */
  untilMark(mark: Mark, ms?: number): void {
    this.marks.delete(mark)
    this.until(() => this.marks.has(mark), ms, mark)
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

  /** Asks a monitor and waits for the reply. */
  ask(
    index: number,
    fields: Readonly<Record<string, unknown>>,
    ms = 60_000,
  ): { code: number; data: string; text: string } {
    const client = this.client(index)
    const tid = client.command(fields)
    this.until(() => client.replies(tid).length > 0, ms, `a reply to ${JSON.stringify(fields)}`)
    const reply = expectDefined(client.replies(tid)[0], 'a reply')
    return { code: reply.result, data: reply.data.toString(), text: reply.text }
  }

  describe(): string {
    return [...this.mons.map(describeMon), ...this.log.slice(-60)].join('\n')
  }

  private process(
    mon: Pick<SimulatedMon, 'name' | 'index' | 'options'> & Partial<SimulatedMon>,
    store: StoreView,
  ): MonitorState {
    const options = { ...this.settings.options, ...mon.options }
    const clocks = mon.machine?.startOfClocks(this.now) ?? { startedMs: this.now }
    const own = { options, movedTo: mon.movedTo, ...clocks }
    const state = monitorOf(mon.name, mon.index, store, { ...this.settings, ...own })
    const { limits } = this.settings
    return limits === undefined ? state : { ...state, config: { ...state.config, limits } }
  }

  private run(mon: SimulatedMon, effect: MonitorEffect): void {
    switch (effect._tag) {
      case 'Send':
        if (mon.state.monConnections.has(effect.connection))
          mon.sender.post(() => this.send(mon, effect), effect.message)
        else this.send(mon, effect)
        return
      case 'SendToMon':
        if (effect.overtakes === true) this.post(mon, effect)
        else mon.sender.post(() => this.post(mon, effect), effect.message)
        return
      case 'CloseConnection':
        this.close(mon, effect.connection, effect.reason)
        return
      case 'Write':
        this.write(mon, effect)
        return
      case 'StartTimer':
        this.runTimer(mon, effect)
        return
      case 'StopTimer':
        stopTimer(mon, effect.timer)
        return
      case 'Log':
        if (effect.mark !== undefined) this.marks.add(effect.mark)
        if (effect.level <= 1 && effect.subsystem !== 'monc')
          this.note(`mon.${mon.name} ${printLogText(effect.text)}`)
        return
      case 'Exit':
        mon.disk.close()
        this.flushSockets(mon)
        this.crash(mon.index)
        mon.exited = effect.reason
        return
      case 'SetRank':
        mon.rank = effect.rank
        for (const connection of [...mon.peers.values(), ...mon.clients.keys()])
          this.close(mon, connection, 'our rank has changed')
        return
      case 'SetRelease':
        mon.features = effect.features
        for (const connection of mon.peers.values()) this.close(mon, connection, 'our features have changed')
        this.estrange(mon)
        return
      case 'Yield':
        mon.events?.schedule(effect.runnable)
        return
      case 'AwaitDrain':
        this.afterInLife(mon, 1, () => this.happen(mon, { _tag: 'Drained', connection: effect.connection }))
        return
      case 'MeasureDisk':
        this.afterInLife(mon, 1, () => this.happen(mon, { _tag: 'DiskMeasured', disk: ROOMY_DISK }))
        return
      default:
        assert.ok(NOT_SIMULATED.has(effect._tag), effect._tag)
    }
  }

  private write(mon: SimulatedMon, effect: Effect<'Write'>): void {
    const after = (ms: number, run: () => void): void => this.afterInLife(mon, ms, run)
    mon.sender.writeIssued(effect)
    mon.disk.order(effect)
    after(this.random.next() * mon.writeMsMax, () =>
      mon.disk.finish(after, ({ write }) => {
        mon.sender.writeDone(write)
        this.happen(mon, { _tag: 'WriteDone', write })
      }),
    )
  }

  /** Timers count the time for which the machine is awake. */
  private runTimer(mon: SimulatedMon, { timer, ms }: Effect<'StartTimer'>): void {
    const { machine } = mon
    const isDue = startTimer(mon, timer)
    const dueMs = machine.awakeMs(this.now) + ms
    const fire = (): void => {
      const leftMs = dueMs - machine.awakeMs(this.now)
      // Less than this is an error of rounding.
      if (leftMs > 0.01) this.afterInLife(mon, leftMs / machine.rate, fire)
      else if (isDue()) this.happen(mon, { _tag: 'TimerFired', timer })
    }
    this.afterInLife(mon, ms / machine.rate, fire)
  }

  /** Adds a line to `log`. */
  note(line: string): void {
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
      if (held === connection) this.transmit(mon, this.mon(peer), message, tid)
  }

  private close(mon: SimulatedMon, connection: number, reason: string): void {
    const client = mon.clients.get(connection)
    if (client === undefined) {
      this.closePeer(mon, connection, reason)
      return
    }
    client.closed = reason
    mon.clients.delete(connection)
    this.closed(mon, connection, reason)
  }

  private post(from: SimulatedMon, { addrs, message, tid }: Effect<'SendToMon'>): void {
    const to = this.monAt(addrs)
    if (to !== undefined && to !== from) this.transmit(from, to, message, tid)
  }
}

type Effect<Tag extends MonitorEffect['_tag']> = Extract<MonitorEffect, { _tag: Tag }>
