/** Simulated NVMe-oF gateways in a quorum of Ceph 20's monitor and ours. gw2 is connected to mon.a, and gw1 to mon.b. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { compareGateways } from '#tools/differential/gateway/compare.ts'
import { LiveGroup } from '#tools/differential/gateway/live-group.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import {
  damageInLog,
  monmapMaker,
  type QuorumCluster,
  startQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { gatewayClient, GROUP } from '#tools/harness/service/gateways.ts'
import { firstPort } from '../support/ports.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  'paxos propose interval = 0',
  'mon tick interval = 1',
  'paxos min wait = 0',
  'mon election timeout = 2',
  // Gateways fail only when they say so. In Ceph, a grace beyond the machine's uptime has expired at once.
  'mon nvmeofgw beacon grace = 150',
]
const HEALTHY = 'ACTIVE STANDBY, STANDBY ACTIVE'

for (const ceph of cephReleases().filter(({ version }) => version.startsWith('20.')))
  describe(`NVMe-oF gateways beside ${ceph.version}`, () => {
    let cluster: QuorumCluster
    let group: LiveGroup

    const elect = async (leader: 'a' | 'b'): Promise<void> => {
      await group.ok(`mon ${leader === 'a' ? 'rm' : 'add'} disallowed_leader`, { name: 'a' })
      while (!(await group.ok('quorum_status')).includes(`"quorum_leader_name":"${leader}"`)) await sleep(100)
    }
    const recover = async (): Promise<void> => {
      for (let i = 0; i < 3; i++) await group.runUntil([1, 2], HEALTHY)
      assert.deepEqual([group.gateway(1).served, group.gateway(2).served], [[1], [2]])
    }

    before(async () => {
      cluster = startQuorum(PORT, [ceph.programs, 'ours'], SETTINGS, 'v2', monmapMaker(ceph))
      group = new LiveGroup(cluster)
      await group.ok('mon set election_strategy', { strategy: 'disallow' })
      while (!(await group.ok('nvme-gw show', GROUP)).includes('"beacon_diff_enabled":true')) await sleep(100)
      // With beacons of version 2, each election would begin the failover anew.
      await group.ok('nvme-gw set', { var: 'beacon-diff', val: 'disable' })
      for (const n of [1, 2]) await group.start(n)
      await recover()
    })
    after(async () => {
      await group.close()
      cluster.stop()
    })

    it('fail over while the leadership passes from Ceph’s monitor to ours and back', async () => {
      await group.beacon(1, { availability: 'unavailable' })
      await group.runUntil([], 'STANDBY STANDBY, WAIT_BLOCKLIST_CMPL ACTIVE')
      for (const leader of ['b', 'a'] as const) {
        await elect(leader)
        await group.beacon(2, { osdEpoch: 0 })
        // This leader stores the map too.
        await group.ok('nvme-gw create', { id: leader, pool: 'other', group: 'other' })
        assert.equal(await group.modes(), 'STANDBY STANDBY, WAIT_BLOCKLIST_CMPL ACTIVE')
      }
      await group.runUntil([2], 'STANDBY STANDBY, ACTIVE ACTIVE')
      assert.deepEqual(await group.blocklist(), [gatewayClient(1)])
    })

    it('complete under each leader what the other has begun', async () => {
      await group.beacon(2, { mapEpoch: 0 })
      await group.start(1)
      await group.runUntil([1], 'OWNER_FAILBACK_PREPARED STANDBY, WAIT_FAILBACK_PREPARED ACTIVE')
      await elect('b')
      await recover()
      await group.beacon(2, { availability: 'unavailable' })
      await group.runUntil([], 'ACTIVE WAIT_BLOCKLIST_CMPL, STANDBY STANDBY')
      assert.match(await group.ok('status'), /NVMEOF_GATEWAY_DOWN/)
      await elect('a')
      await group.runUntil([1], 'ACTIVE ACTIVE, STANDBY STANDBY')
      assert.deepEqual(await group.blocklist(), [gatewayClient(1), gatewayClient(2)])
    })

    it('continue, with beacons of version 2, when each monitor opens the other’s store', async () => {
      await group.ok('nvme-gw set', { var: 'beacon-diff', val: 'enable' })
      const modes = await group.modes()
      await group.close()
      cluster.kill(['a', 'b'])
      cluster.replace('a', 'ours')
      cluster.replace('b', ceph.programs)
      for (const name of cluster.names) cluster.start(name)
      assert.equal(await group.modes(), modes)
      await group.start(2)
      await recover()
      assert.notEqual(group.gateway(1).nextBeacon().sequence, undefined)
      assert.equal(
        await group.ok('nvme-gw listeners', GROUP, 1),
        await group.ok('nvme-gw listeners', GROUP, 2),
      )
      assert.deepEqual(
        cluster.names.flatMap((name) => damageInLog(cluster, name)),
        [],
      )
    })

    it('get the same replies and maps from both in random steps @nightly', async function () {
      this.timeout(0) // Bounded by steps.
      assert.ok(await compareGateways({ ceph, port: PORT + 10, seed: 1, steps: 1000, length: 400 }))
    })
  })
