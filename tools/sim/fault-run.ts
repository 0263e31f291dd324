/**
 * A quorum under random faults, while clients write and read. Every read that starts after a write was acknowledged must find
 * that write, on any monitor, unless a lease of Ceph's rule has outlasted an election there. No step may break a rule of rule/.
 */
import assert from 'node:assert/strict'
import { known } from '../../src/base/assert.ts'
import { monMapBytes } from '../../src/map/mon-map/mon-map.ts'
import { contextOf } from '../../src/monitor/context.ts'
import { printLogText } from '../../src/monitor/effect.ts'
import { electionScores } from '../../src/monitor/quorum/strategy.ts'
import { MAY_NOT_LEAD } from '../../src/election/scores.ts'
import { Turn } from '../../src/monitor/turn.ts'
import { SERVICE_ORDER } from '../../src/service/contract.ts'
import { put, transactionOf } from '../../src/store/transaction.ts'
import { StoreView } from '../../src/store/view.ts'
import type { SimulatedClient } from '../harness/simulated/simulated-client.ts'
import type { SimulatedMon } from '../harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '../harness/simulated/simulated-quorum.ts'
import { Random } from '../harness/random.ts'
import { assertAsInStore, assertPendingIsCurrent } from '../harness/service/from-scratch.ts'
import { ContractClients } from './contract-clients.ts'
import { FAULTS } from './fault.ts'
import { PatientClients } from './patient-clients.ts'
import { DiskRules } from './rule/disk.ts'
import { LeaseRules } from './rule/lease.ts'
import { MonmapRules } from './rule/monmap.ts'
import { StoreRules } from './rule/store.ts'
import { StormRules } from './rule/storm.ts'
import type { World } from './world.ts'

/** How often the clients look for answers. */
const TURN_MS = 10
/** The longest write of a disk when the faults have ended. */
const SOUND_WRITE_MS = 60
/** A healthy majority must answer so many writes, one after another, in this time. */
const LIVE = { writes: 10, ms: 180_000 }

interface Pending {
  readonly client: SimulatedClient
  readonly tid: bigint
  readonly key: string
  readonly sentMs: number
}

export class FaultRun {
  readonly quorum: SimulatedQuorum
  readonly random: Random
  readonly leases: LeaseRules
  private readonly world: World
  private readonly monmaps = new MonmapRules()
  private readonly stores: StoreRules
  private writes: Pending[] = []
  private reads: Pending[] = []
  readonly acknowledged: string[] = []
  private readonly patient: PatientClients
  readonly contract: ContractClients | undefined
  private nextKey = 1
  answers = 0

  constructor(world: World) {
    const { simulation, lateness, workload, setup = [] } = world
    const quorum = new SimulatedQuorum({ purityPeriod: 199, ...simulation })
    this.world = world
    this.random = new Random(simulation.seed * 7919)
    this.quorum = quorum
    this.stores = new StoreRules(quorum)
    this.leases = new LeaseRules(quorum)
    this.patient = new PatientClients(quorum, new Random(simulation.seed * 104_729), this.leases)
    this.contract =
      workload && new ContractClients(quorum, new Random(simulation.seed * 613), this.leases, workload)
    quorum.watchers.push(
      this.leases,
      new DiskRules(quorum),
      this.stores,
      this.monmaps,
      new StormRules(quorum),
    )
    // A line that is seldom written must not fail when it is.
    quorum.onEffect = (_mon, effect) => void (effect._tag === 'Log' && printLogText(effect.text))
    for (const { index } of quorum.mons.slice(0, simulation.founders)) quorum.start(index)
    for (const fields of setup) {
      quorum.until(() => this.isWhole())
      const { code, text } = quorum.ask(0, fields)
      assert.equal(code, 0, text)
    }
    // Half of the runs meet their first fault before the cluster has its first maps.
    if (this.random.chance(0.5)) quorum.until(() => this.isWhole())
    else this.fault(this.random.below(300))
    if (lateness !== undefined) quorum.lateness = lateness
  }

  /** The monitors of the newest monmap. */
  get members(): readonly SimulatedMon[] {
    const { mons } = known(this.monmaps.newest, 'a monmap')
    return this.quorum.mons.filter(({ name }) => mons.has(name))
  }

  anyMember(): SimulatedMon {
    return this.random.pick(this.members)
  }

  /** Starts a monitor that is down; a new one with the newest monmap, as `ceph-mon --mkfs` gets it from its operator. */
  start(mon: SimulatedMon): void {
    if (mon.up) return
    if (mon.life > 0) {
      this.quorum.start(mon.index)
      return
    }
    const monmap = monMapBytes(known(this.monmaps.newest, 'a monmap'))
    this.quorum.start(mon.index, StoreView.empty.apply(transactionOf([put('mkfs', 'monmap', monmap)])))
  }

  startAll(): void {
    for (const { index } of this.quorum.mons) this.quorum.resume(index)
    for (const mon of this.members) this.start(mon)
  }

  /** A command of the operator, who does not wait for its answer. */
  command(fields: Readonly<Record<string, unknown>>): void {
    const mon = this.anyMember()
    if (mon.up) this.quorum.client(mon.index).command(fields)
  }

  untilAcknowledged(): void {
    this.quorum.waitFor(() => this.writes.some(({ client, tid }) => client.answers(tid).length > 0), 500)
  }

  private isWhole(): boolean {
    return this.quorum.isQuorum(...this.members.map(({ index }) => index))
  }

  /** Sends a few requests, causes one fault or none, and lets some time pass. */
  round(): void {
    this.rest()
    for (let i = 0; i < this.world.requests; i++) {
      this.ask(this.writes, `k${this.nextKey++}`, (client, key) => client.setKey(key, key))
      if (this.acknowledged.length > 0)
        this.ask(this.reads, this.random.pick(this.acknowledged), (client, key) => client.getKey(key))
    }
    // The fault usually happens while the monitors still handle these requests.
    this.fault(this.random.below(100))
    if (this.random.chance(0.5)) this.watch()
    this.pass(this.random.below(this.random.chance(0.1) ? 12_000 : 800))
    this.collect()
  }

  /** Reads the last acknowledged write from random monitors, while some may not have it yet. */
  private watch(): void {
    for (let i = 0; i < 40; i++) {
      const key = `k${this.nextKey++}`
      this.ask(this.writes, key, (client) => client.setKey(key, key))
      this.pass(20)
      this.collect()
      const last = this.acknowledged.at(-1)
      if (last !== undefined) this.ask(this.reads, last, (client) => client.getKey(last))
    }
  }

  /** Usually waits for a leader that can write: a fault without proposals in progress finds no bugs. */
  private rest(): void {
    if (this.random.chance(0.7))
      this.quorum.waitFor(() => this.quorum.leader()?.state.paxos.mode === 'leader.active', 20_000)
  }

  /** Ends the faults within a random majority of which one may lead, and no others. A new monmap may need a larger one. */
  demandProgress(): void {
    const { quorum, random } = this
    const contract = known(this.contract, 'clients')
    const core: number[] = []
    const [goal, endMs] = [contract.writes + LIVE.writes, quorum.now + LIVE.ms]
    const { length: answered } = contract.history
    quorum.lateness = { chance: 0, msMax: 0 }
    while (contract.writes < goal || contract.history.length < answered + LIVE.writes) {
      assert.ok(quorum.now < endMs, `Answered: no progress with the healthy majority ${core.join()}`)
      const outside = this.members.filter(({ index }) => !core.includes(index))
      const mayLead = this.members.some(
        ({ index, state: { monmap, tracker, rank } }) =>
          core.includes(index) && electionScores(monmap, tracker)[rank] !== MAY_NOT_LEAD,
      )
      if (2 * outside.length >= this.members.length || (!mayLead && outside.length > 0))
        core.push(random.pick(outside).index)
      quorum.heal(core)
      for (const mon of this.members.filter(({ index }) => core.includes(index))) {
        mon.writeMsMax = Math.min(mon.writeMsMax, SOUND_WRITE_MS)
        mon.disk.syncMs = 0
        quorum.resume(mon.index)
        this.start(mon)
      }
      this.pass(200)
    }
  }

  /** Ends all faults. Then all monitors must agree again and have everything that was acknowledged. */
  settle(): void {
    const { quorum } = this
    quorum.heal()
    quorum.lateness = { chance: 0, msMax: 0 }
    for (const mon of quorum.mons) {
      mon.writeMsMax = Math.min(mon.writeMsMax, SOUND_WRITE_MS)
      mon.machine.aheadMs = 0
    }
    this.startAll()
    this.untilWhole()
    this.pass(6000)
    // A monitor with a slow disk may be silent for long enough to cause another election.
    this.untilWhole()
    this.collect()
    assert.deepEqual(this.patient.wrong(), [])
    assert.ok(
      this.patient.answers > 10,
      `only ${this.patient.answers} requests of patient clients were answered`,
    )
    this.contract?.check(`sim-${this.world.simulation.seed}`)
    // These checks read whole stores, which would never succeed on a disk that misses some reads.
    for (const { disk } of this.members) disk.wait = true
    this.checkServices()
    for (const mon of this.members) {
      const { state, name } = mon
      this.stores.check(mon)
      for (const key of this.acknowledged)
        assert.equal(state.store.get('mon_config_key', key)?.toString(), key, `${key} on mon.${name}`)
    }
  }

  /** Commands that were waiting may still add and move monitors, which are then started. */
  private untilWhole(): void {
    const isSettled = (): boolean => {
      for (const mon of this.members) this.start(mon)
      return this.isWhole() && this.agrees()
    }
    this.quorum.until(isSettled, 180_000, 'everybody in one quorum, at the same version')
  }

  /** What each monitor has read commit by commit is what the store has. */
  private checkServices(): void {
    for (const mon of this.members) {
      const { state } = mon
      const context = contextOf(new Turn(state, this.quorum.stampOf(mon)))
      for (const service of SERVICE_ORDER) assertAsInStore(context, service)
      const { pendings } = state
      if (pendings !== undefined && state.dirty.size === 0 && state.proposal === undefined)
        assertPendingIsCurrent(context, pendings)
    }
  }

  /** Lets time pass while clients are at work. */
  pass(ms: number): void {
    const endMs = this.quorum.now + ms
    while (this.quorum.now < endMs) {
      this.quorum.wait(Math.min(TURN_MS, endMs - this.quorum.now))
      this.patient.turn()
      this.contract?.turn()
    }
  }

  private agrees(): boolean {
    const [first, ...others] = this.members.map(({ state }) => state.paxos.stored.lastCommitted)
    return others.every((last) => last === first)
  }

  private fault(afterMs: number): void {
    this.pass(afterMs)
    this.collect()
    const [name, victim] = [this.random.pick(this.world.faults), this.anyMember()]
    this.quorum.note(`fault: ${name} mon.${victim.name}`)
    FAULTS[name](this, victim)
    this.collect()
  }

  private ask(list: Pending[], key: string, send: (client: SimulatedClient, key: string) => bigint): void {
    const mon = this.anyMember()
    if (!mon.up) return
    const client = this.quorum.client(mon.index)
    list.push({ client, key, tid: send(client, key), sentMs: this.quorum.now })
  }

  private collect(): void {
    this.writes = this.writes.filter(({ client, tid, key }) => {
      const answer = this.answerOf(client, tid)
      if (answer === undefined) return client.closed === undefined
      assert.equal(answer.result, 0, answer.text)
      this.acknowledged.push(key)
      return false
    })
    this.reads = this.reads.filter(({ client, tid, key, sentMs }) => {
      const answer = this.answerOf(client, tid)
      if (answer === undefined) return client.closed === undefined
      if (this.leases.hasOutlasted(client.mon, sentMs)) return false
      assert.equal(
        answer.data.toString(),
        key,
        `${key} was acknowledged before it was read from mon.${client.mon}`,
      )
      return false
    })
  }

  private answerOf(
    client: SimulatedClient,
    tid: bigint,
  ): ReturnType<SimulatedClient['answers']>[0] | undefined {
    const [answer, ...more] = client.answers(tid)
    assert.equal(more.length, 0, 'a request was answered more than once')
    if (answer !== undefined) this.answers++
    return answer
  }
}

/** A whole run. Errors: the broken rule, with the end of the monitors' logs. */
export const endure = (world: World, rounds: number): FaultRun => {
  const run = new FaultRun(world)
  try {
    for (let i = 0; i < rounds; i++) run.round()
    if (world.checksLiveness === true) run.demandProgress()
    run.settle()
    return run
  } catch (error) {
    if (error instanceof Error && !error.message.includes('still not'))
      error.message += `\nseed ${world.simulation.seed}\n${run.quorum.describe()}`
    throw error
  }
}
