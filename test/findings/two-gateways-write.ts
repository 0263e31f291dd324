/** The gateways of two-gateways-write.sh. */
import { LiveGroup } from '#tools/differential/gateway/live-group.ts'
import { systemPrograms } from '#tools/harness/real/ceph-release.ts'
import { monmapMaker, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { gatewayClient } from '#tools/harness/service/gateways.ts'

const cluster = startQuorum(
  Number(process.argv[2]),
  ['real'],
  ['paxos propose interval = 0'],
  'v2',
  monmapMaker({ version: '20', programs: systemPrograms }),
)
const group = new LiveGroup(cluster)
try {
  for (const n of [1, 2]) await group.start(n)
  await group.runUntil([2], 'STANDBY STANDBY, ACTIVE ACTIVE')
  // The first of these may change to beacons of version 2, after which gw2 takes over again.
  for (let i = 0; i < 3; i++) await group.runUntil([2], 'STANDBY STANDBY, ACTIVE ACTIVE')
  // From here on, gw2 neither sends nor receives.
  await group.runUntil([1], 'ACTIVE STANDBY, STANDBY ACTIVE')
  await group.beacon(1)
  const served = [1, 2].map((n) => `gw${n} serves ${group.gateway(n).served.join()}`)
  const isFenced = (await group.blocklist()).includes(gatewayClient(2))
  console.log(`${served.join('; ')}, and is ${isFenced ? '' : 'not '}blocklisted`)
} finally {
  await group.close()
  cluster.stop()
}
