/** An OSD's requests take effect in their order, and each in a published map. MonOsd.tla has the leader's part; here are peons and large numbers. */
import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { ERRNO } from '#ceph/errno.ts'
import { countUpOsds, osdExists, osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { bootAt, clientAddrsOf, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'

const MONITORS = [
  [0, 'the leader'],
  [2, 'a peon'],
] as const

class Scene {
  readonly quorum: SimulatedQuorum
  readonly published: OsdMap[] = []

  constructor(options: Readonly<Record<string, string>> = {}, osds = 30) {
    this.quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [4, 4, 4], options })
    startWithMap(this.quorum, largeMap(osds, 0))
    this.quorum.until(() => this.quorum.isQuorum(0, 1, 2) && this.map.epoch > 0)
    assert.equal(this.quorum.ask(0, { prefix: 'osd pool create', pool: 'p', pg_num: 2 }).code, 0)
    this.quorum.wait(3000)
    this.quorum.onStep = () => {
      if (this.map !== this.published.at(-1)) this.published.push(this.map)
    }
  }

  get map(): OsdMap {
    return this.quorum.mon(0).state.services.osdmap.map
  }

  get pg() {
    return { pool: BigInt(this.map.poolMax), seed: 0 }
  }

  get primary(): number {
    return placementOf(this.map, pgKey(this.pg)).actingPrimary
  }

  pgTemp(osds: readonly number[]): Message {
    const { epoch } = this.map
    return {
      _tag: 'MOSDPGTemp',
      version: BigInt(epoch),
      mapEpoch: epoch,
      forced: false,
      pgTemp: [[this.pg, osds]],
    }
  }

  /** The PG's temporary mappings, in the maps that were published. */
  get temps(): readonly (readonly number[])[] {
    this.quorum.wait(3000)
    const all = this.published.map(({ pgTemp }) => pgTemp.get(pgKey(this.pg)) ?? [])
    return all.filter((osds, at) => osds.join() !== (all[at - 1] ?? []).join())
  }

  report(mon: number, reporter: number, target: number, failedForSeconds: number): void {
    const { epoch, fsid } = this.map
    this.quorum.client(mon, osdPeer(reporter)).send({
      ...{ _tag: 'MOSDFailure', version: BigInt(epoch), fsid, epoch, failedForSeconds },
      ...{ targetOsd: target, targetAddrs: clientAddrsOf(this.map, target), flags: OSD_FAILURE.FAILED },
    })
  }
}

const BATCHING = { monclave_propose_when_idle: 'false', paxos_min_wait: '0.5' }

describe("an OSD's request", () => {
  for (const [mon, role] of MONITORS)
    it(`to ${role} follows its earlier one, although the committed map already has what it asks for`, () => {
      const scene = new Scene(BATCHING)
      const { primary } = scene
      const osd = scene.quorum.client(mon, osdPeer(primary))
      osd.send(scene.pgTemp([primary]))
      scene.quorum.wait(50)
      osd.send(scene.pgTemp([]))
      assert.deepEqual(scene.temps, [[primary], []])
    })

  it('is handled again if a command has made its proposal fail', () => {
    const scene = new Scene(BATCHING)
    const { primary, quorum } = scene
    const leader = quorum.mon(0)
    const { config } = leader.state
    leader.state = {
      ...leader.state,
      config: { ...config, limits: { ...MONITOR_LIMITS, valueBytesMax: 100_000 } },
    }
    quorum.client(2, osdPeer(primary)).send(scene.pgTemp([primary]))
    assert.equal(
      quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'x'.repeat(60_000) }).code,
      -ERRNO.EFBIG,
    )
    assert.deepEqual(scene.temps, [[primary]])
  })

  it('to boot is sent again when the reason for its refusal has ended, because its session is closed', () => {
    const { quorum } = new Scene({
      monclave_release: 'tentacle',
      enable_experimental_unrecoverable_data_corrupting_features: 'crimson',
    })
    quorum.ask(0, { prefix: 'osd down', ids: ['1'] })
    const sessions = [0, 1].map((osd) => quorum.client(2, osdPeer(osd)).connection)
    const areOpen = () => sessions.map((connection) => quorum.mon(2).state.sessions.has(connection))
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    assert.deepEqual(areOpen(), [true, true])
    assert.equal(quorum.ask(0, { prefix: 'osd set-allow-crimson', yes_i_really_mean_it: true }).code, 0)
    quorum.wait(100)
    assert.deepEqual(areOpen(), [true, false])
  })
})

describe('commands that arrive together', () => {
  it('`pg repeer` twice: the first mapping is published', () => {
    const scene = new Scene(BATCHING)
    const { primary, pg } = scene
    for (const mon of [0, 1]) scene.quorum.client(mon).command({ prefix: 'pg repeer', pgid: `${pg.pool}.0` })
    assert.deepEqual(scene.temps[0], [primary])
  })

  for (const weights of [[0], [0.5, 0.5]])
    it(`an affinity of ${weights.join(', then ')} is in an epoch before the removal of its OSD`, () => {
      const { quorum, published } = new Scene(BATCHING)
      const affinity = (weight?: number) => ({ prefix: 'osd primary-affinity', id: 5, weight })
      quorum.ask(0, { prefix: 'osd down', ids: ['5'] })
      for (const weight of weights.slice(1)) quorum.ask(0, affinity(weight))
      const { length } = published
      const client = quorum.client(0)
      client.command(affinity(weights[0]))
      quorum.wait(50)
      client.command({ prefix: 'osd rm', ids: ['5'] })
      quorum.wait(3000)
      assert.deepEqual(
        published.slice(length).map((map) => osdExists(map, 5)),
        [true, false],
      )
    })
})

describe('a thousand OSDs', () => {
  it('boot in one epoch, and ask for up_thru twice and for a pg_temp in another', () => {
    const scene = new Scene({ ...BATCHING, mon_osd_min_up_ratio: '0' }, 1000)
    const { quorum } = scene
    quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
    quorum.wait(3000)
    const { epoch } = scene.map
    const osds = Array.from({ length: 1000 }, (_, osd) => quorum.client(0, osdPeer(osd)))
    for (const [id, osd] of osds.entries()) osd.send(bootAt(epoch, id))
    quorum.wait(3000)
    assert.deepEqual([countUpOsds(scene.map), scene.map.epoch], [1000, epoch + 1])
    osds[scene.primary]?.send(scene.pgTemp([scene.primary]))
    for (const want of [epoch, epoch + 1])
      for (const osd of osds.slice(0, 700)) osd.send({ _tag: 'MOSDAlive', version: BigInt(want), want })
    quorum.wait(3000)
    assert.deepEqual(
      [osdOf(scene.map, 699).info.upThru, scene.map.pgTemp.size, scene.map.epoch],
      [epoch + 1, 1, epoch + 2],
    )
  })
})

describe('a late reporter', () => {
  for (const isElected of [false, true])
    it(`does not postpone the end of the grace period${isElected ? ', also under the next leader' : ''}`, () => {
      const scene = new Scene({ osd_heartbeat_grace: '60', mon_osd_reporter_subtree_level: 'osd' })
      const { quorum } = scene
      const isUp = (): boolean => osdIsUp(quorum.mon(2).state.services.osdmap.map, 0)
      const endMs = quorum.now + 50_000
      for (const reporter of [1, 2]) scene.report(2, reporter, 0, 10)
      quorum.wait(30_000)
      scene.report(2, 3, 0, 10)
      quorum.wait(10_000)
      if (isElected) quorum.crash(0)
      quorum.wait(endMs - 500 - quorum.now)
      assert.ok(isUp())
      // An election loses the time since the timers were committed.
      quorum.until(() => !isUp(), isElected ? 14_000 : 1500)
    })
})
