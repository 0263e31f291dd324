import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const [OSDS, GROUPS] = [64, 256]

const started = () => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 5, options: {} })
  const mkfs = put('mkfs', 'osdmap', osdMapBytes(largeMap(OSDS, GROUPS)))
  quorum.start(0, firstStore(['a']).apply(transactionOf([mkfs])))
  const osdmap = () => quorum.mon(0).state.services.osdmap
  quorum.until(() => quorum.isQuorum(0) && osdmap().map.epoch > 0)
  quorum.ask(0, { prefix: 'osd set', key: 'noout' })
  assert.equal(osdmap().creatingPgs.pgs.size, GROUPS)
  const osds = Array.from({ length: OSDS }, (_, osd) => quorum.client(0, osdPeer(osd)))
  const subscribeAll = (): void => {
    for (const osd of osds) osd.subscribe('osd_pg_creates', 0n)
    quorum.wait(1000)
  }
  /** The primary OSD of each PG according to CRUSH, indexed by the PG's seed. */
  const primaries = (): readonly number[] =>
    Array.from(
      { length: GROUPS },
      (_, seed) => placementOf(osdmap().map, pgKey({ pool: 1n, seed })).actingPrimary,
    )
  return { quorum, osdmap, osds, subscribeAll, primaries }
}

/** By seed, the OSDs that have been told to create the group. */
const told = (osds: readonly SimulatedClient[]): readonly (readonly number[])[] => {
  const bySeed = Array.from({ length: GROUPS }, (): number[] => [])
  for (const [osd, client] of osds.entries())
    for (const { pg } of client.all('MOSDPGCreate2').flatMap(({ pgs }) => pgs)) bySeed[pg.seed]?.push(osd)
  return bySeed
}

describe('PGs that are to be created', () => {
  it('are sent to their primary, and to the next primary when the first goes out', () => {
    const { quorum, osds, subscribeAll, primaries } = started()
    subscribeAll()
    const first = primaries()
    assert.deepEqual(
      told(osds),
      first.map((osd) => [osd]),
    )
    quorum.ask(0, { prefix: 'osd down', ids: [String(first[0])] })
    quorum.ask(0, { prefix: 'osd out', ids: [String(first[0])] })
    quorum.wait(1000)
    const after = told(osds)
    assert.notEqual(primaries()[0], first[0])
    assert.ok(primaries().every((osd, seed) => after[seed]?.includes(osd)))
  })

  it('are examined once per epoch, not once per OSD', () => {
    const { osdmap, subscribeAll } = started()
    const lookups = mock.method(osdmap().map.pools, 'get')
    subscribeAll()
    const count = lookups.mock.callCount()
    assert.ok(count > 0 && count <= 2 * GROUPS, `${count} times`)
  })
})
