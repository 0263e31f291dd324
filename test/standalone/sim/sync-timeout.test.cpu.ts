/** The timeouts of a store sync: a slow link or a slow disk must not end it, and a lost provider must. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { LIMITS } from '#daemon/limits.ts'
import { LARGE_OPTIONS } from '#tools/sim/large-writes.ts'
import { Cluster } from '#tools/sim/system/cluster.ts'
import type { Monitor } from '#tools/sim/system/monitor.ts'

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
  await cluster.until(() => behind.state.sync.requester?.mode === 'copying')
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
    assert.ok(!cluster.coverage.reached.has('a peer monitor does not reply to keepalives'))
  })

  it('continues on a new socket after a reset', async () => {
    const cluster = await syncingCluster()
    await cluster.wait(2000)
    for (const provider of [0, 1]) cluster.network.resetSockets(2, provider)
    await assertJoinsWithOneSync(cluster)
  })

  it('turns to another provider before mon_sync_timeout when its own is cut off', async () => {
    const cluster = await syncingCluster()
    const behind = cluster.mon(2)
    const isProvider = ({ addrs }: Monitor): boolean =>
      sameAddrvec(addrs, behind.state.sync.requester?.provider ?? [])
    const provider = expectDefined(cluster.mons.find(isProvider), 'the provider')
    cluster.cutPair(behind, provider)
    await cluster.until(() => cluster.mons.some((mon) => mon !== provider && isProvider(mon)), 30_000)
  })
})

describe('a store sync to a slow disk', function () {
  this.timeout(0) // Bounded by simulated time, however busy the machine is.

  it('finishes although its unwritten chunks take longer than mon_sync_timeout', async () => {
    const options = {
      paxos_min: '5',
      paxos_trim_min: '3',
      mon_sync_max_payload_keys: '1',
      mon_sync_timeout: '2',
    }
    const limits = { ...LIMITS, store: { ...LIMITS.store, groupBytesMax: 256 }, unwrittenBytesMax: 100_000 }
    const cluster = new Cluster({ size: 3, seed: 1, options, limits, writeMsMax: [4, 4, 60] })
    cluster.watchers = [cluster.coverage.watcher(limits.unwrittenBytesMax)]
    for (const mon of cluster.mons.slice(0, 2)) mon.start()
    for (let i = 0; i < 150; i++) {
      const fields = { prefix: 'config-key set', key: `k${i}`, val: 'x'.repeat(1000) }
      assert.equal((await cluster.ask(cluster.mon(0), fields)).result, 0)
    }
    cluster.mon(2).start()
    await cluster.until(() => cluster.isQuorum(cluster.mons), 180_000)
    assert.ok(cluster.coverage.reached.has('a full sync erases the store'))
    assert.ok(!cluster.coverage.reached.has('a sync times out'))
  })
})
