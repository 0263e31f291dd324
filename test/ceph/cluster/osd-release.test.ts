/**
 * Tests real OSDs of several releases in a cluster that was raised from release 16 to 20. The release that the osdmap
 * requires decides which OSDs may boot, and the cluster log must explain why the others may not.
 */
import assert from 'node:assert/strict'
import { type CephRelease, cephReleases } from '#tools/harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)

interface OsdDump {
  readonly osds: readonly { readonly osd: number; readonly up: number }[]
}

/** `releases` are those of the OSDs, oldest first. */
const osdsOf = (releases: readonly CephRelease[], newest: CephRelease): void =>
  void describe(`OSDs of ${releases.map(({ version }) => version).join(', ')}`, () => {
    let cluster: QuorumCluster
    let daemons: Daemons
    const last = releases.length - 1

    const logged = (): string => cluster.ok(['log', 'last', '100', 'info', 'cluster'])
    const up = (): readonly number[] => {
      const { osds } = JSON.parse(cluster.ok(['osd', 'dump', '-f', 'json'])) as OsdDump
      return osds.flatMap((one) => (one.up === 1 ? [one.osd] : []))
    }
    const untilUp = (...osds: readonly number[]): Promise<void> =>
      until(
        `OSDs ${osds.join()} are up, and no others`,
        () => up().join() === osds.join(),
        () => cluster.ok(['osd', 'tree']) + logged(),
      )
    const untilRefused = (osd: number, why: RegExp): Promise<void> =>
      until(`osd.${osd} is refused`, () => why.test(logged()), logged)

    before(async () => {
      cluster = startQuorum(PORT, ['ours'], DAEMON_SETTINGS)
      daemons = new Daemons(cluster, (_, id) => (releases[Number(id)] ?? newest).programs)
      await waitForQuorum(cluster)
      cluster.ok(['mon', 'set-min-release', 'tentacle', '--yes-i-really-mean-it'])
      await until(
        'the cluster is of release 20',
        () => cluster.ok(['mon', 'dump']).includes('min_mon_release 20 '),
        () => cluster.ok(['mon', 'dump']),
      )
      for (const osd of releases.keys()) daemons.makeOsd(String(osd))
    })
    after(() => {
      daemons.stop()
      cluster.stop()
    })

    it('can boot, except the newest one, while the osdmap requires pacific', async () => {
      for (const osd of releases.keys()) daemons.start('osd', String(osd))
      await untilRefused(
        last,
        new RegExp(
          `disallowing boot of squid\\+ OSD osd\\.${last} v2:\\S+ because require_osd_release < quincy`,
        ),
      )
      await untilUp(...releases.slice(0, last).keys())
    })

    it('keep the osdmap from requiring a newer release than that of the oldest one', () => {
      const asked = cluster.ceph(['osd', 'require-osd-release', 'reef', '--yes-i-really-mean-it'])
      assert.notEqual(asked.code, 0)
      assert.match(asked.stderr, /older than reef: osd\.0 \(pacific\)/)
    })

    it('can boot, except the oldest one, once the osdmap requires reef', async () => {
      daemons.kill('osd', '0', 'SIGTERM')
      await untilUp(...[...releases.keys()].slice(1, last))
      cluster.ok(['osd', 'require-osd-release', 'reef', '--yes-i-really-mean-it'])
      daemons.kill('osd', String(last))
      daemons.start('osd', String(last))
      await untilUp(...[...releases.keys()].slice(1))
      daemons.start('osd', '0')
      await untilRefused(
        0,
        /disallowing boot of OSD osd\.0 v2:\S+ because it runs pacific and require_osd_release is reef/,
      )
      assert.ok(!up().includes(0))
    })
  })

const releases = haveCeph() ? cephReleases() : []
const newest = releases.at(-1)
if (newest !== undefined && Number.parseInt(newest.version, 10) >= 20) osdsOf(releases, newest)
