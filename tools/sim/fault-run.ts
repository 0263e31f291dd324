/**
 * A cluster under random faults, while clients write and read. Every read that starts after a write was acknowledged must find
 * that write, on any monitor, unless a lease of Ceph's rule has outlasted an election there. No step may violate an invariant of rule/.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { MAY_NOT_LEAD } from '#consensus/election/scores.ts'
import { contextOf } from '#monitor/core/context.ts'
import { Turn } from '#monitor/core/turn.ts'
import { minIntact } from '#monitor/quorum/admission/intact.ts'
import { readAbstention } from '#monitor/quorum/admission/marker.ts'
import { electionScores } from '#monitor/quorum/election/strategy.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { Random } from '../harness/random.ts'
import { assertAsInStore, assertPendingIsCurrent } from '../harness/service/from-scratch.ts'
import { ContractClients } from './contract-clients.ts'
import { FAULTS } from './fault.ts'
import { LargeWrites } from './large-writes.ts'
import { Manager } from './manager.ts'
import { PatientClients } from './patient-clients.ts'
import { Rules } from './rule/rules.ts'
import { Subscribers } from './subscribers.ts'
import type { Fields, Session } from './system/client.ts'
import { Cluster } from './system/cluster.ts'
import { mkfs } from './system/keys.ts'
import type { Monitor, Watcher } from './system/monitor.ts'
import type { World } from './world.ts'

/** How often the clients look for replies. */
const TURN_MS = 10
/** The longest write of a disk when the faults have ended. */
const SOUND_WRITE_MS = 60
/** A healthy majority must acknowledge so many writes, one after another, in this time. */
const LIVE = { writes: 10, ms: 180_000 }
const SETTLE_MS = 180_000
const SMALL_WINDOW_MAX = 4
const FULL_SYNC_MS = 3_600_000
/** Times of day are whole milliseconds. */
const ROUNDING_MS = 2

interface Pending {
  readonly session: Session
  readonly tid: bigint
  readonly key: string
  readonly sentMs: number
}

export class FaultRun {
  readonly cluster: Cluster
  readonly random: Random
  rules: Rules
  /** Watchers beside the rules. */
  private readonly further: Watcher[] = []
  private readonly world: World
  private writes: Pending[] = []
  private reads: Pending[] = []
  /** Each key has itself as its value. */
  acknowledged: { readonly key: string; readonly atMs: number }[] = []
  private patient: PatientClients
  readonly contract: ContractClients | undefined
  readonly large: LargeWrites
  private readonly manager: Manager | undefined
  private readonly subscribers: Subscribers | undefined
  private nextKey = 1
  replies = 0

  /** No monitor runs until `begin`. */
  constructor(world: World) {
    const { simulation, workload } = world
    const cluster = new Cluster(simulation)
    this.world = world
    this.random = new Random(simulation.seed * 7919)
    this.cluster = cluster
    this.rules = new Rules(cluster)
    this.patient = new PatientClients(cluster, this.random, this.rules.leases)
    this.large = new LargeWrites(cluster, this.random)
    if (world.hasManager === true) this.manager = new Manager(cluster, new Random(simulation.seed * 389))
    if (world.hasSubscribers === true)
      this.subscribers = new Subscribers(cluster, new Random(simulation.seed * 521), world)
    this.contract =
      workload && new ContractClients(cluster, new Random(simulation.seed * 613), this.rules.leases, workload)
    this.watch(cluster.coverage.watcher(cluster.limits.unwrittenBytesMax))
  }

  async begin(): Promise<this> {
    const { cluster, random } = this
    const { simulation, lateness, setup = [] } = this.world
    for (const mon of cluster.mons.slice(0, simulation.founders)) mon.start()
    await cluster.until(() => this.rules.monmaps.newest !== undefined)
    for (const fields of setup) {
      await this.untilWhole()
      const { result, text } = await cluster.ask(cluster.mon(0), fields)
      assert.equal(result, 0, text)
    }
    // Half of the runs meet their first fault before the cluster has its first maps.
    if (random.chance(0.5)) await this.untilWhole()
    else await this.fault(random.below(300))
    if (lateness !== undefined) cluster.network.lateness = lateness
    return this
  }

  watch(watcher: Watcher): void {
    this.further.push(watcher)
    this.cluster.watchers = [...this.rules.watchers, ...this.further]
  }

  /** The newest one that any monitor has had. */
  get monmap(): MonMap {
    return expectDefined(this.rules.monmaps.newest, 'a monmap')
  }

  get members(): readonly Monitor[] {
    const { mons } = this.monmap
    return this.cluster.mons.filter(({ name }) => mons.has(name))
  }

  anyMember(): Monitor {
    return this.random.pick(this.members)
  }

  /** Starts a monitor that is down; a new one with the newest monmap, as `ceph-mon --mkfs` gets it from its operator. */
  start(mon: Monitor): void {
    if (mon.up) return
    if (!mon.isCreated) mon.disk.replace(mkfs(this.monmap))
    mon.start()
  }

  startAll(): void {
    for (const mon of this.cluster.mons) mon.resume()
    for (const mon of this.members) this.start(mon)
  }

  /** A command of the operator, who does not wait for its reply. */
  command(fields: Fields): void {
    const mon = this.anyMember()
    if (mon.up) this.cluster.admin.at(mon).command(fields)
  }

  async untilAcknowledged(): Promise<void> {
    await this.cluster.waitFor(() => this.writes.some(({ session, tid }) => session.replies.has(tid)), 500)
  }

  /** Sends a few requests, causes one fault or none, and lets some time pass. */
  async round(): Promise<void> {
    const { cluster, random } = this
    // A fault without proposals in progress finds no bugs.
    if (random.chance(0.7))
      await cluster.waitFor(() => cluster.leader()?.state.paxos.mode === 'leader.active', 20_000)
    for (let i = 0; i < this.world.requests; i++) {
      this.setKey()
      if (this.acknowledged.length > 0) this.getKey(random.pick(this.acknowledged).key)
    }
    // The fault usually happens while the monitors still handle these requests.
    await this.fault(random.below(100))
    if (random.chance(0.5)) await this.write(800)
    await this.pass(random.below(random.chance(0.1) ? 12_000 : 800))
  }

  /** Writes steadily, and reads the last acknowledged write from random monitors, while some may not have it yet. */
  async write(ms: number, eachTurn: () => unknown = () => undefined): Promise<void> {
    const pauseMs = Math.min(Math.max(20, ms / 150), 100)
    for (const endMs = this.cluster.now + ms; this.cluster.now < endMs; eachTurn()) {
      this.setKey()
      await this.pass(pauseMs)
      const last = this.acknowledged.at(-1)
      if (last !== undefined) this.getKey(last.key)
    }
  }

  /** Ends the faults within a random majority of which one may lead, and no others. A new monmap may need a larger one. */
  async demandProgress(): Promise<void> {
    const { cluster, random } = this
    const contract = expectDefined(this.contract, 'clients')
    const core: Monitor[] = []
    const [goal, firstEndMs] = [contract.writes + LIVE.writes, cluster.now + LIVE.ms]
    let endMs = firstEndMs
    const { length: replied } = contract.history
    cluster.network.lateness = { chance: 0, msMax: 0 }
    while (contract.writes < goal || contract.history.length < replied + LIVE.writes) {
      const names = core.map(({ name }) => name).join()
      // Without a quorum, the majority may need a monitor that is still syncing.
      const mayExtend = endMs === firstEndMs && cluster.now >= endMs && cluster.leader() === undefined
      if (mayExtend && (await this.awaitFullSyncs(core))) endMs = cluster.now + LIVE.ms
      assert.ok(cluster.now < endMs, `Answered: no progress with the healthy majority ${names}`)
      const healthy = this.members.filter((mon) => core.includes(mon))
      const outside = this.members.filter((mon) => !core.includes(mon))
      const mayLead = healthy.some(
        ({ state }) => electionScores(state.monmap, state.tracker)[state.rank] !== MAY_NOT_LEAD,
      )
      // A monitor that `mon add` has listed before its creation cannot be told from one that has lost its store.
      const intact = healthy.filter(({ disk }) => readAbstention(disk.current)?.reason !== 'recreated')
      const canElect = mayLead && intact.length >= minIntact(this.members.length)
      if (outside.length >= healthy.length || (!canElect && outside.length > 0))
        core.push(random.pick(outside))
      cluster.heal(core)
      for (const mon of healthy) {
        repair(mon)
        this.start(mon)
      }
      await this.pass(200)
    }
  }

  /** Mends network, disks and clocks, and continues stopped processes. It starts none. */
  endFaults(): void {
    const { cluster } = this
    cluster.heal()
    cluster.network.lateness = { chance: 0, msMax: 0 }
    for (const mon of cluster.mons) {
      repair(mon)
      mon.machine.aheadMs = 0
    }
  }

  /** Ends all faults. Then all monitors must agree again and have everything that was acknowledged. */
  async settle(): Promise<void> {
    this.endFaults()
    await this.untilWhole()
    await this.pass(6000)
    await this.untilWhole(() => this.large.isIdle)
    this.collect()
    this.patient.check()
    await this.contract?.check(`sim-${this.world.simulation.seed}`)
    for (const mon of this.members) mon.inspect(() => this.checkStore(mon))
    await this.subscribers?.check(this)
  }

  /** Commands that were waiting may still add and move monitors, which are then started. */
  async untilWhole(also = (): boolean => true): Promise<void> {
    const isSettled = (): boolean => {
      const { members } = this
      for (const mon of members) this.start(mon)
      const versions = new Set(members.map(({ state }) => state.paxos.stored.lastCommitted))
      return this.cluster.isQuorum(members) && versions.size === 1 && also()
    }
    if (await this.cluster.waitFor(isSettled, SETTLE_MS)) return
    // With a window of a few requests, a distant peon forwards about one per second, so the backlog of an overload outlasts the deadline.
    const isThrottled = this.cluster.limits.monitor.forwardWindow <= SMALL_WINDOW_MAX
    if (isThrottled) this.cluster.network.delayMs = () => 0
    const isLate =
      ((await this.awaitFullSyncs()) || isThrottled) && (await this.cluster.waitFor(isSettled, SETTLE_MS))
    assert.ok(isLate, `after ${SETTLE_MS} ms, not all monitors are in one quorum at the same version`)
  }

  /**
   * Waits for the end of the full store syncs that are in progress, and returns whether there were any. With small chunks and long round
   * trips, one sync can outlast any fixed deadline. Callers wait only once, so a sync that keeps restarting still fails the run.
   */
  private async awaitFullSyncs(mons = this.members): Promise<boolean> {
    const cookieOf = ({ up, state: { sync } }: Monitor): bigint | undefined =>
      up && sync.requester?.full === true && 'cookie' in sync.requester ? sync.requester.cookie : undefined
    const syncs = mons
      .map((mon) => ({ mon, cookie: cookieOf(mon) }))
      .filter(({ cookie }) => cookie !== undefined)
    const haveEnded = (): boolean => syncs.every(({ mon, cookie }) => cookieOf(mon) !== cookie)
    await this.cluster.until(haveEnded, FULL_SYNC_MS, 'the end of a store sync')
    return syncs.length > 0
  }

  /**
   * `recover` or `restore` has made `store` from one at `version`. It must have the writes that were acknowledged before `keptMs`.
   * The clients are started again.
   */
  beginTimeline(store: StoreView, version: bigint, keptMs: number): void {
    const { cluster } = this
    this.collect()
    this.patient.end()
    cluster.admin.closeAll()
    for (const { key, atMs } of this.acknowledged)
      assert.ok(
        store.has(KV_PREFIX, key) || atMs > keptMs - ROUNDING_MS,
        `${key} is lost, and that was not announced`,
      )
    this.acknowledged = this.acknowledged.filter(({ key }) => store.has(KV_PREFIX, key))
    this.rules = new Rules(cluster, { former: this.rules, version, store })
    cluster.watchers = [...this.rules.watchers, ...this.further]
    this.patient = new PatientClients(cluster, this.random, this.rules.leases)
  }

  /** Lets time pass while clients are at work. */
  async pass(ms: number): Promise<void> {
    const endMs = this.cluster.now + ms
    while (this.cluster.now < endMs) {
      await this.cluster.wait(Math.min(TURN_MS, endMs - this.cluster.now))
      this.patient.turn()
      this.contract?.turn()
      this.manager?.turn()
      this.subscribers?.turn()
      this.collect()
    }
  }

  /** What the monitor has read commit by commit is what the store has, and that includes each acknowledged write. */
  private checkStore(mon: Monitor): void {
    const { state, name } = mon
    const context = contextOf(new Turn(state, this.cluster.stampOf(mon)))
    for (const service of SERVICE_ORDER) assertAsInStore(context, service)
    if (state.pendings !== undefined && state.dirty.size === 0 && state.proposal === undefined)
      assertPendingIsCurrent(context, state.pendings)
    this.rules.stores.check(mon, true)
    this.large.check(state.store)
    for (const { key } of this.acknowledged)
      assert.equal(state.store.get(KV_PREFIX, key)?.toString(), key, `${key} on mon.${name}`)
  }

  private async fault(afterMs: number): Promise<void> {
    await this.pass(afterMs)
    const [name, victim] = [this.random.pick(this.world.faults), this.anyMember()]
    this.cluster.note(`fault: ${name} mon.${victim.name}`)
    await FAULTS[name](this, victim)
  }

  private setKey(): void {
    const key = `k${this.nextKey++}`
    this.ask(this.writes, key, (session) => session.setKey(key, key))
  }

  private getKey(key: string): void {
    this.ask(this.reads, key, (session) => session.getKey(key))
  }

  private ask(list: Pending[], key: string, send: (session: Session) => bigint): void {
    const mon = this.anyMember()
    if (!mon.up) return
    const session = this.cluster.admin.at(mon)
    list.push({ session, key, tid: send(session), sentMs: this.cluster.now })
  }

  private collect(): void {
    this.large.collect()
    this.writes = this.writes.filter(({ session, tid, key }) => {
      const reply = session.replyTo(tid)
      if (reply === undefined) return session.closed === undefined
      this.cluster.assertExecuted(reply)
      this.acknowledged.push({ key, atMs: this.cluster.now })
      this.replies++
      return false
    })
    this.reads = this.reads.filter(({ session, tid, key, sentMs }) => {
      const reply = session.replyTo(tid)
      if (reply === undefined) return session.closed === undefined
      if (!this.rules.leases.hasOutlasted(session.mon.index, sentMs))
        assert.equal(
          reply.data.toString(),
          key,
          `${key} was acknowledged before it was read from mon.${session.mon.name}`,
        )
      this.replies++
      return false
    })
  }
}

const repair = (mon: Monitor): void => {
  mon.disk.writeMsMax = Math.min(mon.disk.writeMsMax, SOUND_WRITE_MS)
  mon.disk.syncMs = 0
  mon.resume()
}

/** A whole run. Errors: the broken rule, with the end of the monitors' logs. */
export const runWithFaults = async (
  world: World,
  rounds: number,
  run = new FaultRun(world),
): Promise<FaultRun> => {
  try {
    await run.begin()
    for (let i = 0; i < rounds * (world.roundsShare ?? 1); i++) await run.round()
    if (world.checksLiveness === true) await run.demandProgress()
    await run.settle()
    return run
  } catch (error) {
    if (error instanceof Error) error.message += `\nseed ${world.simulation.seed}\n${run.cluster.describe()}`
    throw error
  }
}
