/**
 * Sixty light OSDs, their manager and their clients after a power failure of everything. `make bench ARGS="--rows disaster"` does the same with
 * thousands.
 */
import assert from 'node:assert/strict'
import { endure, FIRST_START, POWER_FAILURE, type Scene } from '#tools/bench/endure.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { Fleet } from '#tools/light/fleet.ts'
import { startLightCluster } from '#tools/light/light-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SIZE = {
  osds: 60,
  clients: 20,
  beaconSeconds: 300,
  heartbeatSeconds: 6,
  hasPgs: true,
}
const LIMIT_MS = 120_000

describe('a cluster of sixty OSDs @nightly', function () {
  this.timeout(3 * LIMIT_MS)
  let cluster: QuorumCluster | undefined
  let fleet: Fleet | undefined

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = await startLightCluster(PORT, ['ours', 'ours', 'ours'], SIZE.osds, [])
    fleet = await Fleet.launch(cluster, SIZE)
  })

  after(() => {
    fleet?.stop()
    cluster?.stop()
  })

  it('serves all daemons and clients again after a power failure, with no election once its quorum is complete', async () => {
    assert.ok(cluster !== undefined && fleet !== undefined)
    const scene: Scene = {
      cluster,
      fleet,
      implementation: 'ours',
      metricsPort: undefined,
      limitMs: LIMIT_MS,
      tell: () => undefined,
    }
    for (const disaster of [FIRST_START, POWER_FAILURE]) {
      const { recovery, elections } = await endure(disaster, scene)
      assert.ok(fleet.isWhole, recovery.text)
      assert.equal(elections.figure, 0, elections.text)
    }
  })
})
