/**
 * Writes tools/light/manager-life.json: what a real ceph-mgr sends to its monitor, as tools/light/manager-life.ts sums it up.
 *
 *   node tools/capture/manager-life.ts > tools/light/manager-life.json
 *
 * The file in the repository comes from ceph-mgr 16.2.15 (Debian 16.2.15+ds) with the package ceph-mgr-modules-core.
 */
import { DAEMON_SETTINGS, Daemons } from '../harness/real/daemons.ts'
import { startQuorum, waitForQuorum } from '../harness/real/quorum-cluster.ts'
import { managerLifeOf } from '../light/manager-life.ts'
import { lifeSettings } from '../light/osd-life.ts'
import { Recording } from '../light/recording.ts'

const PORT = 26_300
const BIND_OFFSET = 50

const recording = await Recording.start(PORT, PORT + BIND_OFFSET)
const cluster = startQuorum(PORT, ['real'], [...DAEMON_SETTINGS, ...lifeSettings(PORT)])
const daemons = new Daemons(cluster)
try {
  await waitForQuorum(cluster)
  daemons.make('mgr', 'x')
  daemons.start('mgr', 'x')
  process.stdout.write(`${JSON.stringify(await managerLifeOf(cluster, recording, 'mgr.x'), undefined, 2)}\n`)
} finally {
  recording.stop()
  daemons.stop()
  cluster.stop()
}
process.exit()
