/** After each burst of writes, the copy of each subscriber equals a new subscription at a monitor that has just read its store. */
import assert from 'node:assert/strict'
import type { Peer } from '#ceph/message/connection.ts'
import { ruleOf, SUBSCRIPTION_RULES } from '#monitor/client/session/subscribers.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { messageOf } from '#tools/harness/contract/message.ts'
import {
  OF_ADMIN,
  OF_OSD,
  SubscriberCopy,
  subscribedWrites,
  unrelatedOption,
} from '#tools/harness/contract/subscriber.ts'
import { type Fields, OPTIONS, SETUP } from '#tools/harness/contract/workload.ts'
import { Random } from '#tools/harness/random.ts'
import { peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import type { SimulationOptions } from '#tools/harness/simulated/simulation-options.ts'

const SEED = Number(process.env['SEED'] ?? 1)
const BURSTS = 24
const WRITES_MAX = 12

const KINDS = [
  { names: OF_ADMIN, hostname: 'h0', peer: {} },
  { names: OF_ADMIN, hostname: 'h1', peer: {} },
  { names: OF_OSD, hostname: 'h0', peer: peerOf(0) },
]

/** The subscriptions whose messages add up to no copy, and where they are tested. */
const NOT_COPIED: Readonly<Record<string, RegExp>> = {
  'lines are a stream: monitor/client/session/budget.test.ts': /^log-/,
  'a timer sends it: tools/sim/manager.ts': /^mgrdigest$/,
  'it tells one daemon what to do: service/osdmap/, service/nvmeofgw/': /^(osd_pg_creates|NVMeofGw)$/,
  'it is `mdsmap` for a file system that the client names': /^mdsmap\.$/,
}

class Subscriber {
  readonly copy: SubscriberCopy
  private readonly quorum: SimulatedQuorum
  private readonly peer: Partial<Peer>
  private client: SimulatedClient | undefined

  constructor(quorum: SimulatedQuorum, { names, hostname, peer }: (typeof KINDS)[number]) {
    ;[this.quorum, this.peer, this.copy] = [quorum, peer, new SubscriberCopy(names, hostname)]
  }

  /** Leaves its monitor, loses what it has not read, and subscribes at `mon` if there is one. */
  moveTo(mon?: number): void {
    if (this.client !== undefined) this.quorum.leave(this.client)
    this.client = mon === undefined ? undefined : this.quorum.client(mon, this.peer)
    this.client?.send(this.copy.subscription(), 0n)
    // The in-memory quorum may reorder messages that a client sends within a few milliseconds.
    this.quorum.wait(10)
  }

  /** Reads up to the reply to a request, which follows the updates of all earlier commits. */
  catchUp(): void {
    const { client } = this
    assert.ok(client)
    client.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
    this.quorum.until(() => client.all('MMonGetVersionReply').length > 0)
    for (const { message } of client.received.splice(0)) this.copy.apply(message)
  }
}

const check = (seed: number, settings: Partial<SimulationOptions> = {}): void => {
  const random = new Random(seed)
  const quorum = new SimulatedQuorum({
    size: 3,
    seed,
    options: { ...OPTIONS, paxos_service_trim_min: '1' },
    writeMsMax: [4, 4, 4],
    ...settings,
    missChance: 0.05,
  })
  const write = (all: readonly Fields[]): void => {
    const client = quorum.client(random.below(3))
    const tids = all.map((fields) => client.send(messageOf(fields)))
    quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
    quorum.leave(client)
  }
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  const writes = subscribedWrites(random)
  for (const _ of SETUP) write([writes.next().value])
  const subscribers = KINDS.flatMap((kind) => [0, 1].map(() => new Subscriber(quorum, kind)))
  for (const [i, subscriber] of subscribers.entries()) subscriber.moveTo(i % 2)
  for (let burst = 1; burst <= BURSTS; burst++) {
    const isLong = burst === BURSTS / 2
    const absent = subscribers.filter((_, i) => (isLong ? i % 2 === 0 : random.chance(0.15)))
    const burstOf = (): readonly Fields[] =>
      Array.from({ length: 1 + random.below(WRITES_MAX) * random.next() }, () => writes.next().value)
    for (const subscriber of absent) subscriber.moveTo()
    write(burstOf())
    if (isLong) {
      // The absent subscribers miss more versions of the keys than monitors keep.
      const { lastCommitted } = quorum.mon(0).state.services.kv
      for (let i = 0; quorum.mon(0).state.services.kv.firstCommitted <= lastCommitted; i++) {
        write([{ prefix: 'config-key set', key: 'other', val: `${i}` }])
        quorum.wait(100)
      }
    }
    for (const subscriber of absent) subscriber.moveTo(random.below(2))
    write(burstOf())
    write([unrelatedOption(burst)])
    for (const subscriber of subscribers) subscriber.catchUp()
    const snapshots = subscribers.map(({ copy }) => copy.snapshot())
    quorum.crash(2)
    quorum.start(2)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    for (const [i, kind] of KINDS.entries()) {
      const fresh = new Subscriber(quorum, kind)
      fresh.moveTo(2)
      fresh.catchUp()
      fresh.moveTo()
      const found = snapshots
        .slice(2 * i, 2 * i + 2)
        .flatMap((snapshot) => fresh.copy.differencesTo(snapshot))
      assert.deepEqual(
        found,
        [],
        `SEED=${SEED}, burst ${burst}: a new subscription → the copy: ${found.join('\n')}`,
      )
    }
  }
}

describe("a subscriber's copy of maps, options and keys", function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('equals a new subscription at a restarted monitor', () => check(SEED))

  it('does so with small messages, and with steps so small and slow that commits overtake the updates', () =>
    check(SEED + 1, { deferMs: 5, limits: { ...MONITOR_LIMITS, stepItemsMax: 1, keysBytesMax: 256 } }))

  it('is checked for each subscription that adds up to a copy', () => {
    const unchecked = SUBSCRIPTION_RULES.filter((rule) => !OF_ADMIN.some((name) => ruleOf(name) === rule))
    const excused = Object.values(NOT_COPIED)
    assert.deepEqual(
      unchecked.map(({ name }) => name).filter((name) => !excused.some((names) => names.test(name))),
      [],
    )
  })
})
