/** The clients that check spec/MonContract.tla in a random run: conflicting commands, a steady writer and a subscriber. */
import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import { assertLinearizable } from '../harness/contract/history.ts'
import type { Operation } from '../harness/contract/violation.ts'
import { CLIENTS, isRead, readsOf, roundsOf, type Topic } from '../harness/contract/workload.ts'
import type { Random } from '../harness/random.ts'
import { RoamingClient } from './roaming-client.ts'
import type { LeaseRules } from './rule/lease.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'

export interface Workload {
  readonly topics: readonly Topic[]
  /** Between two writes of the steady writer. */
  readonly pauseMs: number
}

/** The option in which the steady writer counts. */
const COUNTER = 'objecter_inflight_ops'
const ROUND_PAUSE_MS_MAX = 200

const versionsIn = (m: Message): readonly (readonly [what: string, version: number])[] => {
  if (m._tag === 'MConfig') return [['config', Number(m.config.get(COUNTER) ?? 0)]]
  if (m._tag === 'MMgrMap') return [['mgrmap', m.map.epoch]]
  if (m._tag === 'MKVData') return [['kv:test/', Number(m.version)]]
  return m._tag === 'MOSDMap'
    ? [...m.fulls.keys(), ...m.incrementals.keys()].map((epoch) => ['osdmap', epoch])
    : []
}

export class ContractClients {
  readonly history: Operation[] = []
  /** How many writes the steady writer has begun. */
  writes = 0
  private readonly cluster: Cluster
  private readonly random: Random
  private readonly leases: LeaseRules
  private readonly workload: Workload
  private readonly clients: readonly RoamingClient[]
  private readonly writer: RoamingClient
  private readonly rounds: ReturnType<typeof roundsOf>
  private readonly dueMs = { round: 0, write: 0, move: 0 }
  private readonly follower: Client
  private subscriber: Session | undefined
  private moves = 0
  private readonly seen = new Map<string, number>()

  constructor(cluster: Cluster, random: Random, leases: LeaseRules, workload: Workload) {
    this.cluster = cluster
    this.random = random
    this.leases = leases
    this.workload = workload
    this.clients = Array.from({ length: CLIENTS }, () => new RoamingClient(cluster, random))
    this.writer = new RoamingClient(cluster, random)
    this.follower = cluster.client()
    this.rounds = roundsOf(random, workload.topics)
  }

  turn(): void {
    const { cluster, dueMs, writer } = this
    if (this.poll() && cluster.now >= dueMs.round) {
      for (const [i, fields] of this.rounds.next().value.entries()) this.clients[i]?.begin(fields)
      dueMs.round = cluster.now + this.random.below(ROUND_PAUSE_MS_MAX)
    }
    if (writer.isIdle && cluster.now >= dueMs.write) {
      writer.begin({ prefix: 'config set', who: 'client', name: COUNTER, value: String(++this.writes) })
      dueMs.write = cluster.now + this.workload.pauseMs
    }
    writer.poll()
    this.follow()
  }

  /** When the faults have ended: every request gets a reply, and the history with a last read of everything is linearizable. */
  async check(name: string): Promise<void> {
    const { topics } = this.workload
    const drain = (): Promise<void> =>
      this.cluster.until(() => this.poll(), 60_000, 'a reply to every request')
    await drain()
    for (const fields of readsOf(topics)) {
      this.clients[0]?.begin(fields)
      await drain()
    }
    assertLinearizable(this.history, topics, name)
    assert.ok(this.seen.has('osdmap') && (this.seen.get('config') ?? 0) > 0, 'the subscriber has got nothing')
  }

  /** Whether all are idle. */
  private poll(): boolean {
    for (const client of this.clients) {
      const ended = client.poll()
      if (ended !== undefined && !(isRead(ended.fields) && this.leases.hasOutlasted(ended.mon, ended.fromMs)))
        this.history.push({ ...ended, isEvicted: this.cluster.isEvicted(Number.parseInt(ended.outcome, 10)) })
    }
    return this.clients.every(({ isIdle }) => isIdle)
  }

  /** The subscriber goes from monitor to monitor, and asks each for what Ceph's clients ask. */
  private follow(): void {
    const { cluster, random, seen, subscriber } = this
    for (const [what, version] of subscriber?.pushed.splice(0).flatMap(versionsIn) ?? []) {
      const last = seen.get(what) ?? 0
      assert.ok(
        version >= last || this.leases.outlastedCount > 0,
        `NeverBack: ${what} ${version} after ${last}`,
      )
      seen.set(what, version)
    }
    const mon = random.pick(cluster.mons)
    if (cluster.now < this.dueMs.move || !mon.up) return
    this.dueMs.move = cluster.now + random.below(2000)
    subscriber?.close()
    this.subscriber = this.follower.connect(mon)
    for (const what of ['config', 'mgrmap']) this.subscriber.subscribe(what, 0n)
    // Any map may be asked for from version 0, as gateways do.
    const tellsVersion = ++this.moves % 2 === 1
    for (const what of ['osdmap', 'kv:test/'])
      this.subscriber.subscribe(what, tellsVersion ? BigInt((seen.get(what) ?? -1) + 1) : 0n)
  }
}
