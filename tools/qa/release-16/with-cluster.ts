/**
 * Runs a program beside a cluster of three monitors, OSDs, a manager and three metadata servers.
 *
 *   node tools/qa/release-16/with-cluster.ts ours|real COMMAND...
 */
import { spawnSync } from 'node:child_process'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type Implementation, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'

const PORT = 40_000
const STANDBYS = ['a', 'b', 'c']
const SETTINGS = [
  'mon allow pool delete = true',
  // As in Ceph's src/vstart.sh; pool_ops.sh needs more than the default.
  'mon max pg per osd = 1000',
  'osd pool default size = 3',
  'osd pool default min size = 0',
  'osd pool default erasure code profile = plugin=jerasure technique=reed_sol_van k=2 m=1 crush-failure-domain=osd',
  'osd pool default pg autoscale mode = off',
  'paxos propose interval = 0.01',
]

const [as = 'ours', program = 'true', ...args] = process.argv.slice(2)
const isAutoscaler = program.endsWith('pg_autoscaler.sh')
// Every OSD takes seconds to start, so only the cases that need more than three in memory get them.
const OSDS = Array.from({ length: isAutoscaler ? 6 : 3 }, (_, id) => String(id))
const STORE = args.includes('mon_mds') ? ['osd objectstore = bluestore', 'bluestore block size = 4G'] : []
const monitor: Implementation = as === 'real' ? 'real' : 'ours'
const cluster = startQuorum(PORT, [monitor, monitor, monitor], [...DAEMON_SETTINGS, ...SETTINGS, ...STORE])
await waitForQuorum(cluster)
// As Ceph's own suite does for the script that wants no pool at its start: the manager would make one.
if (isAutoscaler)
  cluster.ok(['config', 'set', 'mgr', 'mgr/devicehealth/enable_monitoring', 'false', '--force'])
const daemons = new Daemons(cluster)
daemons.make('mgr', 'x')
daemons.start('mgr', 'x')
for (const id of OSDS) {
  daemons.makeOsd(id)
  daemons.start('osd', id)
}
for (const id of STANDBYS) {
  daemons.make('mds', id)
  daemons.start('mds', id)
}
const stat = (): string => cluster.ok(['osd', 'stat'])
await until('all OSDs up', () => stat().includes(`${OSDS.length} up`), stat)

const { status } = spawnSync(program, args, {
  stdio: 'inherit',
  env: {
    ...process.env,
    CEPH_CONF: cluster.conf,
    CEPH_ASOK_DIR: cluster.directory,
    CEPH_DEV_DIR: cluster.directory,
    CEPH_OUT_DIR: cluster.directory,
  },
})
process.exit(status ?? 1)
