/**
 * Tests one of our monitors in a quorum with two real ones of a newer release, as a peon and as the leader. The cluster
 * is of that release, and our monitor writes values in its format.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { releaseName } from '#ceph/codec/type/release.ts'
import { BACKPORTED_FIELD } from '#tools/differential/mask.ts'
import { nightlyIf } from '#tools/harness/nightly.ts'
import { type CephRelease, cephReleases, NEWER_SUITES, runProgram } from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import {
  damageInLog,
  makeQuorum,
  monmapMaker,
  type MonitorProgram,
  type QuorumCluster,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const PORTS = 10

/** Ceph's own timers, shortened: every election without one of the monitors waits for them. */
const TIMERS = ['mon lease = 2', 'mon election timeout = 2']

const newer = haveCeph() ? cephReleases().slice(1) : []

const mixedQuorum = (title: string, release: CephRelease, port: number, place: number): void =>
  void describe(`${title} of ${release.version}${nightlyIf(release !== newer.at(-1))}`, () => {
    const { version, programs } = release
    const major = Number.parseInt(version, 10)
    const monitors: readonly MonitorProgram[] = ['a', 'b', 'c'].map((_, i) =>
      i === place ? 'ours' : programs,
    )
    let cluster: QuorumCluster

    before(async () => {
      const settings = [`monclave release = ${releaseName(major)}`, ...TIMERS]
      cluster = makeQuorum(port, monitors, settings, [], 'v2', monmapMaker(release))
      for (const name of cluster.names) cluster.start(name)
      await waitForQuorum(cluster)
    })
    after(() => {
      cluster.stop()
    })

    it('forms a quorum of three, and the monmap is raised to their release', async () => {
      const dump = (): string => cluster.ok(['mon', 'dump'])
      await until('the monmap is of it', () => dump().includes(`min_mon_release ${major} `), dump)
      assert.equal((await waitForQuorum(cluster)).quorum_leader_name, 'a')
      const versions = Object.keys(
        (JSON.parse(cluster.ok(['versions'])) as { readonly mon: Readonly<Record<string, number>> }).mon,
      )
      assert.deepEqual([versions.length, versions[0]?.startsWith(`ceph version ${version} `)], [1, true])
    })

    it('commits changes of several services, and each monitor returns the same data', async () => {
      cluster.ok(['config-key', 'set', 'mixed/key', 'value'])
      cluster.ok(['config', 'set', 'osd', 'debug_osd', '7'])
      cluster.ok(['auth', 'get-or-create', 'client.mixed', 'mon', 'allow r'])
      for (const pool of ['meta', 'data']) cluster.ok(['osd', 'pool', 'create', pool, '8'])
      cluster.ok(['fs', 'new', 'home', 'meta', 'data'])
      cluster.ok(['mgr', 'module', 'enable', 'iostat', '--force'])
      cluster.ok(['osd', 'set', 'noout'])
      cluster.ok(['log', 'a line of the cluster log'])
      const reads = [
        ['config-key', 'get', 'mixed/key'],
        ['config', 'dump'],
        ['auth', 'get', 'client.mixed'],
        ['osd', 'dump', '-f', 'json'],
        ['osd', 'crush', 'dump'],
        ['fs', 'dump', '-f', 'json'],
        ['mgr', 'dump'],
        ['mon', 'dump', '-f', 'json'],
      ]
      for (const args of reads) {
        const read = async (mon: string): Promise<string> => {
          const text = await cluster.okAt(mon, args)
          return major === 18 ? text.replace(BACKPORTED_FIELD, '') : text
        }
        const first = await read('a')
        for (const mon of ['b', 'c']) assert.equal(await read(mon), first, `mon.${mon}: ${args.join(' ')}`)
      }
    })

    it('provides maps that the tools of their release can read', () => {
      for (const [command, tool] of [
        ['osd getmap', ['osdmaptool', '--print']],
        ['osd getcrushmap', ['crushtool', '--decompile']],
        ['mon getmap', ['monmaptool', '--print']],
      ] as const) {
        const path = join(cluster.directory, tool[0])
        cluster.ok([...command.split(' '), '-o', path])
        const [program, option] = tool
        assert.match(runProgram(programs, program, [option, path]), /epoch \d|# begin crush map/, command)
      }
    })

    it('has the same bytes in its store as the others, according to `mon scrub`', async () => {
      // Longer than a monitor can be silent in the quorum: Ceph's leader mistakes a late reply for one to its next
      // request.
      cluster.ok(['config', 'set', 'mon', 'mon_scrub_timeout', '10'])
      cluster.ok(['mon', 'scrub'])
      const scrubbed = (): string => cluster.ok(['log', 'last', '50', 'debug', 'cluster'])
      await until('stores were compared', () => /scrub ok on 0,1,2|scrub mismatch/.test(scrubbed()), scrubbed)
      assert.doesNotMatch(scrubbed(), /scrub mismatch/)
    })

    it('is in a quorum that accepts writes when the leader is killed, and lets it rejoin', async () => {
      cluster.kill('a')
      cluster.ok(['config-key', 'set', 'mixed/after', 'the leader died'])
      await waitForQuorum(cluster, ['b', 'c'])
      cluster.start('a')
      await waitForQuorum(cluster)
      for (const mon of cluster.names)
        assert.equal(
          (await cluster.okAt(mon, ['config-key', 'get', 'mixed/after'])).trim(),
          'the leader died',
        )
    })

    // Once for each release.
    if (place === 0)
      it('can take over the data directory of a real monitor, which can then take it back', async () => {
        for (const as of ['ours', programs] as const) {
          cluster.kill('b', 'SIGTERM')
          await waitForQuorum(cluster, ['a', 'c'])
          cluster.replace('b', as)
          cluster.start('b')
          await waitForQuorum(cluster)
          assert.match(await cluster.okAt('b', ['config-key', 'get', 'mixed/key']), /value/)
        }
      })

    it('causes no crc mismatch and no failed assertion in any log', () => {
      for (const name of cluster.names) assert.deepEqual(damageInLog(cluster, name), [], `mon.${name}`)
    })
  })

// All files define tests only for the releases that are installed; this skip stands for the others.
if (newer.length < NEWER_SUITES.length)
  describe('newer releases of Ceph', () => {
    it(`need tools/ci/ceph-root for each of ${NEWER_SUITES.join(', ')}`)
  })
for (const [i, release] of newer.entries()) {
  mixedQuorum('ours as a peon among monitors', release, PORT + 2 * i * PORTS, 2)
  mixedQuorum('ours as the leader of monitors', release, PORT + (2 * i + 1) * PORTS, 0)
}
