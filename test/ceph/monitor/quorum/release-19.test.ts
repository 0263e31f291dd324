/**
 * Tests clusters of releases of which no programs are available, 17 and 19, with a monitor of the next release: the cluster
 * keeps its release, so that its own monitors could return.
 *
 * The real monitor takes over one of our directories. A new one of 20.2.4 cannot join a cluster whose monmap has no cipher policy: it
 * compares the monmap with its own encoding, and probes again for ever.
 */
import assert from 'node:assert/strict'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { type CephRelease, cephReleases, systemPrograms } from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'

const PORT = firstPort(import.meta.filename)

const takeover = (neighbour: CephRelease, port: number): void =>
  void describe(`ours and one of ${neighbour.version} in a cluster of the release before`, () => {
    const release = Number.parseInt(neighbour.version, 10) - 1
    let cluster: QuorumCluster

    before(async () => {
      const monmap = { programs: systemPrograms, args: [], release }
      cluster = startQuorum(port, ['ours', 'ours', 'ours'], ['mon lease = 2'], 'v2', monmap)
      await waitForQuorum(cluster)
    })
    after(() => {
      cluster.stop()
    })

    it('keep its release, also when the last real monitor has been replaced', async () => {
      const dump = (): string => cluster.ok(['mon', 'dump'])
      await until('the monmap is committed', () => /^epoch [1-9]/m.test(dump()), dump)
      for (const as of [neighbour.programs, 'ours'] as const) {
        cluster.kill('c', 'SIGTERM')
        cluster.replace('c', as)
        cluster.start('c')
        await waitForQuorum(cluster)
        cluster.ok(['config-key', 'set', 'of', 'all'])
        assert.match(dump(), new RegExp(`min_mon_release ${release} `))
      }
    })

    if (release > 17)
      it('keep a pending key when our leader changes the entity', () => {
        cluster.ok(['auth', 'get-or-create', 'client.kept', 'mon', 'allow r'])
        cluster.ok(['auth', 'get-or-create-pending', 'client.kept'])
        cluster.ok(['auth', 'caps', 'client.kept', 'mon', 'allow rw'])
        assert.match(cluster.ok(['auth', 'get', 'client.kept']), /pending key = /)
      })
  })

const newer = haveCeph() ? cephReleases().slice(1) : []
for (const [i, release] of newer.entries()) takeover(release, PORT + i * 10)
