/**
 * Tests the upgrade of a running cluster from Ceph 16.2.15 to 20.2.4: its monitors are replaced by Monclave's one by one,
 * the release is raised by way of 18, and then they are replaced by those of 20.2.4 one by one.
 */
import assert from 'node:assert/strict'
import {
  type CephRelease,
  cephReleases,
  runProgram,
  systemPrograms,
} from '#tools/harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import {
  type MonitorProgram,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)

const upgrade = (reef: CephRelease, newest: CephRelease): void =>
  void describe(`a cluster of real monitors is migrated to our monitors, and then to those of ${newest.version}`, function () {
    this.timeout(400_000)
    let cluster: QuorumCluster
    let daemons: Daemons
    let programs = systemPrograms

    const ok = (...args: readonly string[]): string => cluster.ok(args)
    const release = (): string => /min_mon_release (\d+)/.exec(ok('mon', 'dump'))?.[1] ?? ''
    const isClean = (): boolean => /^(\d+) pgs: \1 active\+clean/.test(ok('pg', 'stat'))

    /** Checks that everything written earlier still exists, and that more can be written. */
    const check = (step: string): void => {
      assert.equal(
        runProgram((program, args) => [program, args], 'rados', [...at(), 'get', 'object', '-']),
        'data',
      )
      ok('config-key', 'set', `step/${step}`, step)
      assert.equal(ok('config-key', 'get', 'step/start').trim(), 'start')
      assert.match(ok('osd', 'dump'), /pool \d+ 'data'/)
      assert.match(ok('fs', 'ls'), /name: home/)
      assert.match(ok('auth', 'get', 'client.kept'), /allow r/)
      assert.match(ok('config', 'dump'), /osd_max_backfills/)
    }
    const at = (): readonly string[] => ['-c', cluster.conf, '-p', 'data']

    const replaceAll = async (as: MonitorProgram, step: string): Promise<void> => {
      for (const name of ['c', 'b', 'a']) {
        cluster.kill(name, 'SIGTERM')
        ok('-s')
        cluster.replace(name, as)
        cluster.start(name)
        await waitForQuorum(cluster)
        check(`${step}-${name}`)
      }
    }

    before(async () => {
      cluster = startQuorum(PORT, ['real', 'real', 'real'], [...DAEMON_SETTINGS, 'osd fast shutdown = false'])
      daemons = new Daemons(cluster, () => programs)
      await waitForQuorum(cluster)
      daemons.make('mgr', 'x')
      daemons.start('mgr', 'x')
      for (const osd of ['0', '1']) {
        daemons.makeOsd(osd)
        daemons.start('osd', osd)
      }
      daemons.make('mds', 'x')
      daemons.start('mds', 'x')
      for (const pool of ['data', 'fs.meta', 'fs.data']) ok('osd', 'pool', 'create', pool, '8')
      ok('fs', 'new', 'home', 'fs.meta', 'fs.data')
      ok('auth', 'get-or-create', 'client.kept', 'mon', 'allow r')
      ok('config', 'set', 'osd', 'osd_max_backfills', '3')
      ok('config-key', 'set', 'step/start', 'start')
      await until('placement groups are clean', isClean, () => ok('-s'))
      runProgram((program, args) => [program, args], 'rados', [...at(), 'put', 'object', '-'], 'data')
    })
    after(() => {
      daemons.stop()
      cluster.stop()
    })

    it('our monitors replace the real ones of 16.2.15, one by one', async () => {
      await replaceAll('ours', 'ours')
      assert.equal(release(), '16')
    })

    it('release 20 is refused until the OSDs have been upgraded to 18', async () => {
      const asked = cluster.ceph(['mon', 'set-min-release', 'tentacle', '--yes-i-really-mean-it'])
      assert.match(asked.stderr, /too old for tentacle: osd\.0 \(pacific\), osd\.1 \(pacific\)/)
      ok('mon', 'set-min-release', 'reef', '--yes-i-really-mean-it')
      programs = reef.programs
      for (const osd of ['0', '1']) {
        daemons.kill('osd', osd, 'SIGTERM')
        await daemons.ended('osd', osd)
        daemons.start('osd', osd)
      }
      const versions = (): string => ok('osd', 'versions')
      await until('both OSDs are of 18', () => /reef.*: 2/.test(versions()), versions)
      ok('osd', 'require-osd-release', 'reef')
    })

    it('the release is raised by command, which first warns that there is no way back', async () => {
      const asked = cluster.ceph(['mon', 'set-min-release', 'tentacle'])
      assert.match(asked.stderr, /There is no way back/)
      assert.equal(release(), '18')
      ok('mon', 'set-min-release', 'tentacle', '--yes-i-really-mean-it')
      await until(
        'the cluster is of release 20',
        () => release() === '20',
        () => ok('mon', 'dump'),
      )
      await waitForQuorum(cluster)
      check('raised')
    })

    it('real monitors of the newest release replace ours, one by one', async () => {
      await replaceAll(newest.programs, 'newest')
      const { mon } = JSON.parse(ok('versions')) as { readonly mon: Readonly<Record<string, number>> }
      assert.deepEqual(
        Object.entries(mon).map(([text, count]) => [text.split(' ')[2], count]),
        [[newest.version, 3]],
      )
      await until('placement groups are clean', isClean, () => ok('-s'))
    })
  })

const [, reef, newest] = haveCeph() ? cephReleases() : []
if (reef !== undefined && newest !== undefined) upgrade(reef, newest)
