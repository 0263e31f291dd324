import assert from 'node:assert/strict'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { DOWN_OSDS_NOTIFIED_MAX } from '#monitor/client/session/osdmap-push.ts'
import { addrOf, bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** A quorum with OSDs that are up, all connected to its leader. */
const withOsds = (count: number) => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 5, options: {} })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  const osds = Array.from({ length: count }, (_, osd) => {
    quorum.ask(0, { prefix: 'osd create' })
    const { type, num, identity } = peerOf(osd)
    const client = quorum.client(0, { type, num, identity, addrs: [addrOf(osd, 0)] })
    client.send(bootOf(osd))
    quorum.until(() => osdIsUp(quorum.mon(0).state.services.osdmap.map, osd))
    return client
  })
  quorum.wait(1000)
  return { quorum, osds }
}

describe('a message of osdmaps for a subscriber', () => {
  it('ends with the epoch that reaches osd_map_message_max_bytes, but has at least two epochs', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    for (const key of ['noout', 'noin', 'noup', 'nodown']) quorum.ask(0, { prefix: 'osd set', key })
    const { store } = quorum.mon(0).state
    const three = [2, 3, 4].reduce((sum, epoch) => sum + (store.get('osdmap', `${epoch}`)?.length ?? 0), 0)
    const firstMessage = (bytes: number, i: number): readonly number[] => {
      quorum.ask(0, {
        prefix: 'config set',
        who: 'mon',
        name: 'osd_map_message_max_bytes',
        value: `${bytes}`,
      })
      // Messages are kept for one epoch.
      quorum.ask(0, { prefix: i % 2 === 0 ? 'osd unset' : 'osd set', key: 'noout' })
      const client = quorum.client(0)
      client.subscribe('osdmap', 2n)
      quorum.wait(1000)
      const epochs = client.all('MOSDMap').map(({ incrementals }) => [...incrementals.keys()])
      const { epoch } = quorum.mon(0).state.services.osdmap.map
      assert.deepEqual(
        epochs.flat(),
        Array.from({ length: epoch - 1 }, (_, k) => k + 2),
      )
      return epochs[0] ?? []
    }
    assert.deepEqual([1, three, three + 1].map(firstMessage), [
      [2, 3],
      [2, 3, 4],
      [2, 3, 4, 5],
    ])
  })
})

describe('a new osdmap', () => {
  it('is sent to one of the OSDs that are up, even if none has a subscription', () => {
    const { quorum, osds } = withOsds(2)
    const mapsOf = (): number => osds.flatMap((osd) => osd.all('MOSDMap')).length
    const before = mapsOf()
    quorum.ask(1, { prefix: 'osd set', key: 'noout' })
    quorum.wait(1000)
    assert.equal(mapsOf(), before + 1)
    const { epoch } = quorum.mon(0).state.services.osdmap.map
    assert.ok(osds.some((osd) => osd.all('MOSDMap').at(-1)?.newest === epoch))
  })

  it('is not sent to a client that claims the id and address of an OSD', () => {
    const { quorum } = withOsds(1)
    const { type, num } = peerOf(0)
    const client = quorum.client(1, { type, num, addrs: [addrOf(0, 0)] })
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
    quorum.wait(1000)
    assert.equal(client.all('MOSDMap').length, 0)
  })

  for (const count of [3, 2 * DOWN_OSDS_NOTIFIED_MAX])
    it(`that marks all ${count} OSDs down is sent to some of them, or none would boot again`, () => {
      const { quorum, osds } = withOsds(count)
      quorum.ask(1, { prefix: 'osd down', ids: ['all'] })
      quorum.wait(1000)
      const { epoch } = quorum.mon(0).state.services.osdmap.map
      const told = osds.filter((osd) => osd.all('MOSDMap').at(-1)?.incrementals.has(epoch))
      assert.equal(told.length, Math.min(count, DOWN_OSDS_NOTIFIED_MAX))
    })

  for (const mon of [0, 1])
    it(`in which an OSD is up reaches it from the ${mon === 0 ? 'leader' : 'peon'}, although it has booted with an old one`, () => {
      const perMessage = 4
      const options = { osd_map_message_max: String(perMessage) }
      const quorum = new SimulatedQuorum({ size: 3, seed: 6, options })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
      quorum.ask(0, { prefix: 'osd create' })
      for (let i = 0; i < perMessage; i++)
        for (const prefix of ['osd set', 'osd unset']) quorum.ask(0, { prefix, key: 'noout' })
      const { type, num, identity } = peerOf(0)
      const osd = quorum.client(mon, { type, num, identity, addrs: [addrOf(0, 0)] })
      const newest = (): number =>
        Math.max(
          0,
          ...osd
            .all('MOSDMap')
            .flatMap(({ incrementals, fulls }) => [...incrementals.keys(), ...fulls.keys()]),
        )
      const { epoch } = quorum.mon(0).state.services.osdmap.map
      for (let start = 2; newest() < epoch; start = newest() + 1) {
        osd.send({
          _tag: 'MMonSubscribe',
          what: new Map([['osdmap', { start: BigInt(start), onetime: true }]]),
          hostname: 'h',
        })
        quorum.wait(100)
      }
      const before = osd.all('MOSDMap').length
      osd.send(bootOf(0, { currentEpoch: 1 }))
      quorum.until(() => osdIsUp(quorum.mon(mon).state.services.osdmap.map, 0))
      const { upFrom } = quorum.mon(0).state.services.osdmap.map.osds[0]?.info ?? { upFrom: 0 }
      quorum.wait(1000)
      const replied = osd
        .all('MOSDMap')
        .slice(before)
        .flatMap(({ incrementals }) => [...incrementals.keys()])
      // New maps are also shared with it, with the one before. The reply does not begin again with those that it has.
      assert.ok(
        replied.includes(upFrom) && Math.min(...replied) >= epoch,
        `up in ${upFrom}, gets ${replied.join()}`,
      )
    })
})
