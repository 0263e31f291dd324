/** No daemon waits behind the commands of clients, and no key behind the backlog of another. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'
import { clientAddrsOf, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { variantIf } from '#tools/harness/variant.ts'

const COMMANDS = 300

/** Each backlog needs dozens of proposals. */
const BACKLOGS: Readonly<Record<string, (i: number) => Record<string, unknown>>> = {
  'writes that fill many proposals': (i) => ({
    prefix: 'config-key set',
    key: `k${i}`,
    val: 'v'.repeat(1000),
  }),
  'commands that each need an epoch': (i) => ({ prefix: i % 2 === 0 ? 'osd out' : 'osd in', ids: ['2'] }),
  'commands that each end a proposal': (i) => ({
    prefix: 'config set',
    who: 'global',
    name: 'osd_max_scrubs',
    value: `${i}`,
  }),
}

for (const [name, commandOf] of Object.entries(BACKLOGS))
  for (const [at, where] of ['the leader', 'a peon'].entries())
    it(`behind ${name} at ${where}, an OSD and another key wait for few proposals${variantIf(at > 0)}`, () => {
      const quorum = new SimulatedQuorum({ size: 2, seed: 1, writeMsMax: [20, 20] })
      startWithMap(quorum, largeMap(8, 0))
      const limits = { ...MONITOR_LIMITS, batchBytesMax: 8000, forwardWindow: 8 }
      for (const mon of quorum.mons) mon.state = { ...mon.state, config: { ...mon.state.config, limits } }
      quorum.ask(0, { prefix: 'auth add', entity: 'client.other' })
      quorum.wait(2000)
      const leader = () => quorum.mon(0).state
      const { map } = leader().services.osdmap
      const identity = { ...adminPeer(7).identity!, entityName: { type: ENTITY_TYPE.client, id: 'other' } }
      const [busy, other, osd] = [
        quorum.client(at),
        quorum.client(at, { identity }),
        quorum.client(at, osdPeer(1)),
      ]
      const tids = Array.from({ length: COMMANDS }, (_, i) => busy.command(commandOf(i)))
      quorum.wait(100)
      let first = 0n
      quorum.onStep = (_mon, _before, event) => {
        if (event._tag === 'MessageReceived' && event.connection === osd.connection)
          first = leader().paxos.stored.lastCommitted
      }
      const tid = other.command({ prefix: 'osd blocklist', blocklistop: 'add', addr: '192.0.2.1:0/1' })
      osd.send({
        ...{ _tag: 'MOSDMarkMeDown', version: 0n, fsid: map.fsid, epoch: map.epoch },
        ...{ targetOsd: 1, targetAddrs: clientAddrsOf(map, 1), requestAck: true, downAndDead: true },
      })
      const proposalsUntil = (holds: () => boolean): number => {
        quorum.until(holds)
        return Number(leader().paxos.stored.lastCommitted - first)
      }
      // A peon first needs room in its window.
      const forwarding = at === 0 ? 0 : limits.forwardWindow
      // The proposal in flight, and their own. The other key also waits for two turns of the busy one.
      const ofOsd = proposalsUntil(() => !osdIsUp(leader().services.osdmap.map, 1))
      const ofKey = proposalsUntil(() => other.replies(tid).length > 0)
      assert.ok(ofOsd <= 2 + forwarding && ofKey <= 4 + forwarding, `${ofOsd} and ${ofKey} proposals`)
      assert.ok(busy.received.length < COMMANDS / 3, 'the backlog is still there')
      quorum.until(() => busy.all('MMonCommandAck').length === COMMANDS)
      assert.deepEqual(
        tids.filter((one) => busy.replies(one)[0]?.result !== 0),
        [],
      )
    })
