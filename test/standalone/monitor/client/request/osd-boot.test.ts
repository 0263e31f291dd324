/** An OSD sends its boot message once, and then waits until the map has it up. */
import assert from 'node:assert/strict'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const PEON = 2

/** Each process of an OSD has another nonce in its addresses. */
const addrOf = (life: number) => entityAddr('msgr2', '127.0.0.1', 6800, life)

const boot = (quorum: SimulatedQuorum, mon: number, life: number): SimulatedClient => {
  const { type, num, identity } = peerOf(0)
  const osd = quorum.client(mon, { type, num, identity, addrs: [addrOf(life)] })
  osd.send({ ...bootOf(0), clusterAddrs: [addrOf(life + 100)] })
  return osd
}

const isUpAs = ({ mons }: SimulatedQuorum, life: number): boolean =>
  mons.every(({ state }) => {
    const { map } = state.services.osdmap
    return osdIsUp(map, 0) && unpackAddrs(osdOf(map, 0).clientAddrs)[0]?.nonce === life
  })

const withOsd = (seed: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed, options: { monclave_probation_max: '0' } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.ask(LEADER, { prefix: 'osd create' })
  const killed = boot(quorum, LEADER, 1)
  quorum.until(() => isUpAs(quorum, 1))
  quorum.leave(killed)
  return quorum
}

describe('an OSD that was killed and starts again while the map still has it up', () => {
  for (const [name, mon] of [
    ['the leader', LEADER],
    ['a peon', PEON],
  ] as const) {
    it(`is up at its new address after one boot message to ${name}`, () => {
      const quorum = withOsd(1)
      boot(quorum, mon, 2)
      quorum.until(() => isUpAs(quorum, 2), 10_000)
    })

    it(`is up after one boot message to ${name} that an election interrupts`, () => {
      // The election begins at another moment each time: before the old process is marked down, between that commit and the
      // next, and after both.
      const quorum = withOsd(2)
      for (let life = 2; life < 8; life++) {
        const osd = boot(quorum, mon, life)
        quorum.wait((life - 2) * 4)
        quorum.partition(LEADER)
        quorum.wait(2000)
        quorum.heal()
        quorum.until(() => quorum.isQuorum(0, 1, 2))
        quorum.until(() => isUpAs(quorum, life), 10_000, `process ${life} of osd.0 up`)
        assert.equal(osd.closed, undefined)
        quorum.leave(osd)
      }
    })
  }
})

describe('an OSD that is marked down before it has learned that it is up', () => {
  for (const onetime of [true, false])
    it(`gets a message that ends with the map in which it is up, and then the rest, when it subscribes ${onetime ? 'once' : 'continuously'}`, () => {
      const quorum = withOsd(3)
      const { upFrom } = osdOf(quorum.mon(LEADER).state.services.osdmap.map, 0).info
      quorum.ask(LEADER, { prefix: 'osd down', ids: ['0'] })
      quorum.wait(500)
      const lastsFor = (peer?: Parameters<SimulatedQuorum['client']>[1]): readonly number[] => {
        const client = quorum.client(PEON, peer)
        client.subscribe('osdmap', BigInt(upFrom - 1), onetime)
        quorum.wait(500)
        return client.all('MOSDMap').map(({ incrementals }) => Math.max(...incrementals.keys()))
      }
      const { type, num, identity } = peerOf(0)
      assert.deepEqual(lastsFor({ type, num, identity, addrs: [addrOf(1)] }), [upFrom, upFrom + 1])
      assert.deepEqual(lastsFor(), [upFrom + 1], 'for others nothing changes')
    })
})
