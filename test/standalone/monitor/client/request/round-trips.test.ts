/** A write waits for nothing but its commit: neither for a lease, nor at its peon for the commit before it. */
import assert from 'node:assert/strict'
import { osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { bootAt, clientAddrsOf, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'

const [LEADER, PEON] = [0, 2]
const HOP_MS = 100

const mapOf = (quorum: SimulatedQuorum) => quorum.mon(LEADER).state.services.osdmap.map

/** Its leases have lapsed, osd.1 is down, and each message between monitors takes HOP_MS. */
const idleQuorum = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [1, 1, 1] })
  startWithMap(quorum, largeMap(16, 8))
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.ask(LEADER, { prefix: 'osd down', ids: ['1'] })
  quorum.delayMs = () => HOP_MS
  quorum.wait(22_000)
  return quorum
}

/** Each sends a request, and returns whether the leader has committed it. */
const REQUESTS: Readonly<Record<string, (quorum: SimulatedQuorum, mon: number) => () => boolean>> = {
  'an RBD snapshot': (quorum, mon) => {
    const { fsid } = mapOf(quorum)
    const op = POOL_OP.CREATE_UNMANAGED_SNAP
    quorum
      .client(mon)
      .send({ _tag: 'MPoolOp', version: 0n, fsid, pool: 1, op, snapId: 0n, name: '', crushRule: -1 })
    return () => mapOf(quorum).pools.get(1n)?.snapSeq !== 0n
  },
  'a boot': (quorum, mon) => {
    quorum.client(mon, osdPeer(1)).send(bootAt(mapOf(quorum).epoch, 1))
    return () => osdIsUp(mapOf(quorum), 1)
  },
  'a request for up_thru': (quorum, mon) => {
    const { epoch } = mapOf(quorum)
    quorum.client(mon, osdPeer(0)).send({ _tag: 'MOSDAlive', version: BigInt(epoch), want: epoch })
    return () => osdOf(mapOf(quorum), 0).info.upThru === epoch
  },
  'a failure report': (quorum, mon) => {
    const { epoch, fsid } = mapOf(quorum)
    quorum.client(mon, osdPeer(0)).send({
      ...{ _tag: 'MOSDFailure', version: BigInt(epoch), fsid, epoch, failedForSeconds: 0, targetOsd: 2 },
      ...{ targetAddrs: clientAddrsOf(mapOf(quorum), 2), flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE },
    })
    return () => !osdIsUp(mapOf(quorum), 2)
  },
}

describe('in an idle quorum', () => {
  for (const [name, send] of Object.entries(REQUESTS))
    it(`${name} is committed after two messages between monitors, or three from a peon`, () => {
      const hops = [LEADER, PEON].map((mon) => {
        const quorum = idleQuorum()
        const sentMs = quorum.now
        quorum.until(send(quorum, mon))
        return Math.round((quorum.now - sentMs) / HOP_MS)
      })
      assert.deepEqual(hops, [2, 3])
    })
})

describe('a peon that has accepted a value', () => {
  it('forwards a write at once, and its client reads that write after the reply', () => {
    const quorum = idleQuorum()
    const peon = quorum.mon(PEON)
    const client = quorum.client(PEON)
    for (const value of ['a', 'b', 'c']) {
      quorum.client(LEADER).setKey('other', value)
      quorum.until(() => peon.state.paxos.mode === 'peon.updating')
      const write = client.setKey('own', value)
      quorum.wait(HOP_MS / 2)
      assert.deepEqual(
        [peon.state.paxos.mode, peon.state.routed.countOfSession(client.connection)],
        ['peon.updating', 1],
      )
      quorum.until(() => client.replies(write).length > 0)
      const read = client.getKey('own')
      quorum.until(() => client.replies(read).length > 0)
      assert.equal(client.replies(read)[0]?.data.toString(), value)
    }
  })
})
