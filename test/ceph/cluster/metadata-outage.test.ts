/** Two real ceph-mds are both unheard for a while in a young quorum, and the standby returns first. A pause of each stands for its link. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const GRACE_MS = 6000
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'mds beacon interval = 1',
  `mds beacon grace = ${GRACE_MS / 1000}`,
  // The quorum stays young, however slow the machine is.
  'mds beacon mon down grace = 3600',
]

interface Mds {
  readonly name: string
  readonly gid: number
  readonly state: string
}

interface FsDump {
  readonly standbys: readonly Mds[]
  readonly filesystems: readonly { readonly mdsmap: { readonly info: Readonly<Record<string, Mds>> } }[]
}

for (const [at, implementation] of (['ours', 'real'] as const).entries())
  describe(`after an outage of all metadata servers, ${implementation === 'ours' ? 'our' : "Ceph's"} monitor`, () => {
    let cluster: QuorumCluster
    let daemons: Daemons

    const listed = (): readonly Mds[] => {
      const { standbys, filesystems } = JSON.parse(cluster.ok(['fs', 'dump', '-f', 'json'])) as FsDump
      return [...filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info)), ...standbys].map(
        ({ name, gid, state }) => ({ name, gid, state }),
      )
    }

    /** A client sends no command to a daemon that is marked as laggy. */
    const resume = (name: string): Promise<void> => {
      daemons.kill('mds', name, 'SIGCONT')
      const status = () => cluster.ceph(['tell', `mds.${name}`, 'status'])
      return until(
        `mds.${name} answers`,
        () => status().code === 0,
        () => status().stderr,
      )
    }

    before(async function () {
      if (!haveCeph()) this.skip()
      cluster = startQuorum(PORT + 10 * at, [implementation], SETTINGS)
      await waitForQuorum(cluster)
      daemons = new Daemons(cluster)
      daemons.makeOsd('0')
      daemons.start('osd', '0')
      for (const pool of ['meta', 'data']) cluster.ok(['osd', 'pool', 'create', pool, '1'])
      cluster.ok(['fs', 'new', 'home', 'meta', 'data'])
      for (const name of ['x', 'y']) {
        daemons.make('mds', name)
        daemons.start('mds', name)
      }
      const states = (): string =>
        listed()
          .map(({ state }) => state)
          .join()
      await until('one is active, and one stands by', () => states() === 'up:active,up:standby', states)
    })

    after(() => {
      daemons.stop()
      cluster.stop()
    })

    it('keeps the active one, although the standby is heard again much sooner', async () => {
      const before = listed()
      const [active = '', standby = ''] = before.map(({ name }) => name)
      for (const name of [standby, active]) daemons.kill('mds', name, 'SIGSTOP')
      await sleep(1.5 * GRACE_MS)
      await resume(standby)
      await sleep(1.5 * GRACE_MS)
      assert.deepEqual(listed(), before)
      await resume(active)
      assert.deepEqual(listed(), before)
      assert.doesNotMatch(cluster.ok(['osd', 'blocklist', 'ls']), /127\.0\.0\.1/)
    })
  })
