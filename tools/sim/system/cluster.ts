/**
 * Whole monitors and their clients in one process: the production runtime, messenger, event queue and store cache, on simulated
 * sockets, disks and clocks. A seed decides everything that varies, so a run can be repeated.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { Memo } from '#base/memo.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { LIMITS, type Limits } from '#daemon/limits.ts'
import type { Stamp } from '#monitor/core/event.ts'
import { Random } from '#tools/harness/random.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { SimulatedMachine } from '#tools/harness/simulated/simulated-machine.ts'
import { describeMon, isQuorumOf } from '#tools/harness/simulated/simulated-mon.ts'
import { START_MS } from '#tools/harness/simulated/simulated-network.ts'
import { addrsOf } from '#tools/harness/simulated/simulated-peer.ts'
import { Coverage } from '../coverage.ts'
import { Client, type CommandReply, type Fields } from './client.ts'
import { Disk } from './disk.ts'
import { ADMIN, firstKeyOf, mkfs } from './keys.ts'
import { Loop } from './loop.ts'
import { Monitor, type MonitorEnvironment, type Watcher } from './monitor.ts'
import { SimulatedNetwork } from './network.ts'
import type { ClusterOptions } from './options.ts'

/** The longest time that a write takes, and a read, on a good disk and on a bad one. */
const WRITE_MS_MAX = [4, 60] as const
const READ_MS_MAX = [0.2, 4] as const
/** Linux adapts the window of a connection; these are a usual one and a small one. */
const WINDOW_BYTES = [4 << 20, 4 << 20, 64 << 10] as const
const RECONNECT_MS = 100
const DESCRIBED_LINES = 60

export class Cluster implements MonitorEnvironment {
  readonly settings: ClusterOptions
  readonly limits: Limits
  readonly loop = new Loop(START_MS)
  readonly random: Random
  readonly network: SimulatedNetwork
  readonly coverage = new Coverage()
  watchers: readonly Watcher[] = []
  readonly mons: readonly Monitor[]
  /** The operator's `ceph`. */
  readonly admin: Client
  /** The lines of all monitors' default logs, and what has happened to them. */
  readonly log: string[] = []
  onLine: (line: string) => void = () => undefined
  /** The store with which the founders were created. */
  readonly firstStore: StoreView
  private clientCount = 0

  constructor(settings: ClusterOptions) {
    // What is memoized changes how often a job yields, and so when it ends.
    Memo.clear()
    const { size, founders = size, seed, limits = LIMITS } = settings
    const random = new Random(seed)
    this.settings = settings
    this.limits = limits
    this.random = random
    this.network = new SimulatedNetwork(this.loop, random, settings.windowBytes ?? random.pick(WINDOW_BYTES))
    const first = Array.from({ length: founders }, (_, i) => monInfo(String.fromCharCode(97 + i), addrsOf(i)))
    this.firstStore =
      settings.firstStore ?? mkfs({ ...initialMonMap(FSID, first, UTIME_ZERO), ...settings.monmap })
    const readMsMax = settings.readMsMax ?? random.pick(READ_MS_MAX)
    this.mons = Array.from({ length: size }, (_, index) => {
      const machine = new SimulatedMachine(index, settings.clockRates?.[index] ?? 1, this.now)
      const writeMsMax = settings.writeMsMax?.[index] ?? random.pick(WRITE_MS_MAX)
      return new Monitor(this, index, machine, new Disk(this.firstStore, writeMsMax, readMsMax))
    })
    this.admin = this.client()
  }

  /** Milliseconds since 1970. */
  get now(): number {
    return this.loop.now
  }

  mon(index: number): Monitor {
    return expectDefined(this.mons[index], `monitor ${index}`)
  }

  /** A new program with one of the keys of `--mkfs`. */
  client(name = ADMIN): Client {
    return new Client(this, name, firstKeyOf(this.firstStore, name), ++this.clientCount)
  }

  /** What the clocks of a monitor show now. */
  stampOf({ machine }: Monitor): Stamp {
    const { now } = this
    const [bootMs, awakeMs] = [machine.bootMs(now), machine.awakeMs(now)]
    return { now: Math.floor(now + machine.aheadMs), bootMs, awakeMs, entropy: Buffer.alloc(32) }
  }

  /** Nothing passes between these monitors and the others until `heal`. */
  partition(...side: readonly Monitor[]): void {
    this.heal()
    for (const one of side) for (const other of this.mons) if (!side.includes(other)) this.cutPair(one, other)
  }

  /** Two monitors cannot reach each other; others reach both. */
  cutPair(one: Monitor, other: Monitor): void {
    this.network.cutWire(one.index, other.index)
    this.network.cutWire(other.index, one.index)
  }

  heal(among = this.mons): void {
    this.network.heal(among.map(({ index }) => index))
  }

  async wait(ms: number): Promise<void> {
    await this.loop.waitFor(() => false, ms)
  }

  /** Lets time pass until `holds`, but no longer than `ms`; gives whether it holds. */
  waitFor(holds: () => boolean, ms: number): Promise<boolean> {
    return this.loop.waitFor(holds, ms)
  }

  /** Lets time pass until `holds`; fails when it has not after `ms`. */
  async until(holds: () => boolean, ms = 60_000, what = holds.toString()): Promise<void> {
    assert.ok(await this.waitFor(holds, ms), `after ${ms} ms still not: ${what}`)
  }

  /** Whether these monitors, and no others, are in one quorum, and their leader can write. */
  isQuorum(members: readonly Monitor[]): boolean {
    return isQuorumOf(this.leader(), members, this.now)
  }

  /** The leader of the newest epoch. */
  leader(): Monitor | undefined {
    return this.mons
      .filter(({ up, hasOtherHistory, state }) => up && !hasOtherHistory && state.phase === 'leader')
      .sort((a, b) => b.state.quorum.epoch - a.state.quorum.epoch)[0]
  }

  /** Whether this result says that a write was executed, and that its reply was evicted. Only a shrunk reply cache overflows in a run. */
  isEvicted(result: number): boolean {
    const isEvicted = result === -ERRNO.ESTALE && this.limits.monitor.repliesMax !== undefined
    if (isEvicted) this.coverage.reach('a repeated request finds its reply evicted')
    return isEvicted
  }

  /** For a write that cannot fail. */
  assertExecuted({ result, text }: CommandReply): void {
    if (!this.isEvicted(result)) assert.equal(result, 0, text)
  }

  /** Sends a command to a monitor, again on each new connection, and waits for the reply. If that was evicted, runs the command again. */
  async ask(mon: Monitor, fields: Fields, ms = 60_000): Promise<CommandReply> {
    const [tid, endMs] = [this.admin.newTid(), this.now + ms]
    for (;;) {
      const session = this.admin.at(mon)
      session.command(fields, tid)
      const isOver = (): boolean => session.closed !== undefined || session.replies.has(tid)
      await this.until(isOver, endMs - this.now, `a reply of mon.${mon.name} to ${JSON.stringify(fields)}`)
      const reply = session.replyTo(tid)
      if (reply !== undefined)
        return this.isEvicted(reply.result) ? this.ask(mon, fields, endMs - this.now) : reply
      assert.ok(this.now < endMs, `mon.${mon.name} closes each connection: ${String(session.closed)}`)
      await this.wait(RECONNECT_MS)
    }
  }

  /** Adds a line to `log`. */
  note(line: string): void {
    const stamped = `${(this.now - START_MS).toFixed(1)} ${line}`
    this.log.push(stamped)
    this.onLine(stamped)
  }

  readonly logged: MonitorEnvironment['logged'] = ({ name }, subsystem, level, text) => {
    // The copies of the cluster log would displace everything else from a failure's description.
    if (subsystem === 'monc') return
    this.coverage.logged(text)
    if (subsystem !== 'ms') this.note(text)
    else if (level <= 0) this.note(`mon.${name} ${text}`)
  }

  describe(): string {
    return [...this.mons.map(describeMon), ...this.log.slice(-DESCRIBED_LINES)].join('\n')
  }
}
