/**
 * Ceph's own monitors continue a cluster from what simulated monitors of ours have left on their disks, after a power failure of
 * all. So the simulation is also checked for the keys that only other programs read.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { erase, put, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { makeQuorum, type QuorumCluster, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { copyOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'
import { runWithFaults } from '#tools/sim/fault-run.ts'
import { Cluster } from '#tools/sim/system/cluster.ts'
import { worldOf } from '#tools/sim/world.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)

/** Returns the store as it was, and replaces it with `next` if there is one. */
const swapStore = async (cluster: QuorumCluster, name: string, next?: StoreView): Promise<StoreView> => {
  const kv = await right(openKv(join(cluster.dataDirectory(name), 'store.db'), { create: false }))
  const before = copyOf(kv)
  if (next !== undefined) {
    const erased = [...before.after(undefined)].map(([prefix, key]) => erase(prefix, key))
    const written = [...next.after(undefined)].map((entry) => put(...entry))
    await right(kv.commit(transactionOf([...erased, ...written]), { sync: true }))
  }
  await right(kv.close)
  return before
}

describe('real monitors on the disks of simulated ones', () => {
  let cluster: QuorumCluster | undefined
  let firstStore: StoreView

  beforeEach(async function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['real', 'real', 'real'], ['mon election timeout = 1'])
    firstStore = await swapStore(cluster, 'a')
  })

  afterEach(() => cluster?.stop())

  const takeOver = async ({ mons }: Cluster): Promise<QuorumCluster> => {
    assert.ok(cluster)
    for (const mon of mons) {
      mon.crash()
      await swapStore(cluster, mon.name, mon.disk.synced)
    }
    for (const name of cluster.names) cluster.start(name)
    await waitForQuorum(cluster)
    cluster.ok(['config-key', 'set', 'later', 'x'])
    return cluster
  }

  // The first value is the monmap, the second has all other maps.
  for (const version of [1n, 2n])
    it(`complete the creation of a cluster whose power failed when the leader had committed version ${version}`, async () => {
      const simulated = new Cluster({ size: 3, seed: 1, firstStore })
      for (const mon of simulated.mons) mon.start()
      await simulated.until(() => simulated.mon(0).state.paxos.stored.lastCommitted >= version)
      assert.match((await takeOver(simulated)).ok(['auth', 'ls']), /client\.admin/)
    })

  it('have every acknowledged write after crashes, trims and store syncs', async () => {
    const world = worldOf('copy', 1)
    const run = await runWithFaults(
      // The subscribers need an OSD's key, which this store lacks.
      { ...world, hasSubscribers: false, simulation: { ...world.simulation, size: 3, firstStore } },
      15,
    )
    assert.ok(run.cluster.log.some((line) => line.includes('store sync finished')))
    const real = await takeOver(run.cluster)
    const keys = new Set(JSON.parse(real.ok(['config-key', 'ls'])) as string[])
    assert.ok(run.acknowledged.length > 20)
    assert.deepEqual(
      run.acknowledged.filter(({ key }) => !keys.has(key)),
      [],
    )
    for (const command of ['status', 'report']) real.ok([command])
  })
})
