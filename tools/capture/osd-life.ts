/**
 * Writes tools/light/osd-life.json: what a real ceph-osd sends to its monitor in the situations of tools/light/osd-life.ts.
 *
 *   node tools/capture/osd-life.ts > tools/light/osd-life.json
 *
 * The file in the repository comes from ceph-osd 16.2.15 (Debian 16.2.15+ds) with BlueStore.
 */
import { DAEMON_SETTINGS, Daemons, until } from '../harness/real/daemons.ts'
import { startQuorum, waitForQuorum } from '../harness/real/quorum-cluster.ts'
import { lifeOf, lifeSettings } from '../light/osd-life.ts'
import { Recording } from '../light/recording.ts'

const PORT = 26_300
const BIND_OFFSET = 50
// What a killed OSD has written must still be there.
const STORE = ['osd objectstore = bluestore', 'bluestore block size = 2147483648']

const recording = await Recording.start(PORT, PORT + BIND_OFFSET)
const cluster = startQuorum(PORT, ['real'], [...DAEMON_SETTINGS, ...STORE, ...lifeSettings(PORT)])
const daemons = new Daemons(cluster)
try {
  await waitForQuorum(cluster)
  for (const id of ['0', '1']) daemons.makeOsd(id)
  // Its peer, which tells it when it is marked down.
  daemons.start('osd', '1')
  const tree = (): string => cluster.ok(['osd', 'stat'])
  await until('osd.1 is up', () => tree().includes(' 1 up'), tree)
  const subject = { start: () => daemons.start('osd', '0'), kill: () => daemons.kill('osd', '0') }
  // The first connection is that of `ceph-osd --mkfs`.
  const { 'first start': first = [], ...rest } = await lifeOf(cluster, recording, subject)
  process.stdout.write(`${JSON.stringify({ 'first start': first.slice(1), ...rest }, undefined, 2)}\n`)
} finally {
  recording.stop()
  daemons.stop()
  cluster.stop()
}
process.exit()
