/** A store sync over a link on which one chunk takes longer than the timeouts for a silent peer and for a lost provider. */
import assert from 'node:assert/strict'
import { LARGE_OPTIONS } from '../../../tools/sim/large-writes.ts'
import { Cluster } from '../../../tools/sim/system/cluster.ts'

/** With these two, a link carries about 70 kB per second. */
const WINDOW_BYTES = 64 << 10
const DELAY_MS = 450
const VALUE_BYTES = 1 << 20

/** mon.c has just begun to copy a value that it has missed. */
const syncingCluster = async (): Promise<Cluster> => {
  const options = { ...LARGE_OPTIONS, paxos_max_join_drift: '1' }
  const cluster = new Cluster({ size: 3, seed: 1, options, windowBytes: WINDOW_BYTES })
  const [leader, behind] = [cluster.mon(0), cluster.mon(2)]
  for (const mon of cluster.mons) mon.start()
  await cluster.until(() => cluster.isQuorum(cluster.mons))
  behind.crash()
  for (const val of ['x'.repeat(VALUE_BYTES / 4), 'y'.repeat(VALUE_BYTES / 4), 'z', 'z'])
    assert.equal((await cluster.ask(leader, { prefix: 'config-key set', key: 'large', val })).result, 0)
  cluster.network.delayMs = (from, to) => (from === behind.index || to === behind.index ? DELAY_MS : 0)
  behind.start()
  await cluster.until(() => (behind.state.sync.requester?.cookie ?? 0n) !== 0n)
  return cluster
}

const assertJoinsWithOneSync = async (cluster: Cluster): Promise<void> => {
  const beganMs = cluster.now
  await cluster.until(() => cluster.mon(2).state.phase !== 'synchronizing')
  assert.ok(cluster.now - beganMs > 10_000, `the sync has ended after ${cluster.now - beganMs} ms`)
  assert.match(cluster.log.findLast((line) => /mon\.c.* bootstrap: /.test(line)) ?? '', /store sync finished/)
  await cluster.until(() => cluster.isQuorum(cluster.mons))
}

describe('a store sync over a slow link', function () {
  this.timeout(0) // Bounded by simulated time, however busy the machine is.

  it('keeps its socket while a chunk is being sent', async () => {
    const cluster = await syncingCluster()
    await assertJoinsWithOneSync(cluster)
    assert.ok(!cluster.coverage.reached.has('a peer monitor does not answer keepalives'))
  })

  it('continues on a new socket after a reset', async () => {
    const cluster = await syncingCluster()
    await cluster.wait(2000)
    for (const provider of [0, 1]) cluster.network.resetSockets(2, provider)
    await assertJoinsWithOneSync(cluster)
  })
})
