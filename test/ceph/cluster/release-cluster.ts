/**
 * Tests a whole cluster with a quorum of ours, and with daemons and a client of given releases, in everyday situations.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { type CephRelease, runProgram } from '#tools/harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, type DaemonKind, Daemons, until as untilSeen } from '#tools/harness/real/daemons.ts'
import {
  monmapMaker,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'

const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd pool default size = 2',
  'mon mgr beacon grace = 8',
  'mds beacon interval = 1',
  'mds beacon grace = 4',
  // In a test, the quorum has always formed only recently.
  'mds beacon mon down grace = 0',
]
const FILE_CLIENT = join(import.meta.dirname, 'file-client.py')
const WAIT_MS = 120_000

interface Status {
  readonly mgrmap: { readonly available: boolean; readonly num_standbys: number }
  readonly osdmap: { readonly num_up_osds: number }
  readonly pgmap: {
    readonly num_pgs: number
    readonly pgs_by_state: readonly { readonly state_name: string; readonly count: number }[]
  }
  readonly fsmap: {
    readonly by_rank: readonly { readonly name: string; readonly status: string }[]
    readonly 'up:standby': number
  }
}

const isActive = ({ fsmap }: Status): boolean => fsmap.by_rank[0]?.status === 'up:active'

const isClean = ({ pgmap }: Status): boolean =>
  pgmap.pgs_by_state.some(({ state_name, count }) => state_name === 'active+clean' && count === pgmap.num_pgs)

/** Whether all daemons run, and every placement group has all its copies. */
const isWhole = (status: Status): boolean =>
  status.mgrmap.available &&
  status.mgrmap.num_standbys === 1 &&
  status.osdmap.num_up_osds === 3 &&
  isActive(status) &&
  status.fsmap['up:standby'] === 1 &&
  isClean(status)

/**
 * The first daemon of each kind is of release `first`; all others and the client are of `second`. The cluster itself is
 * of release 16, unless `own` is given. `port` is that of its first monitor.
 */
export const wholeCluster = (
  title: string,
  port: number,
  first: CephRelease,
  second: CephRelease,
  own?: CephRelease,
): void =>
  void describe(title, () => {
    let cluster: QuorumCluster
    let daemons: Daemons

    const run = (program: string, args: readonly string[], input?: string): string =>
      runProgram(second.programs, program, ['-c', cluster.conf, ...args], input)
    const ceph = (...args: readonly string[]): string => run('ceph', args)
    const file = (...args: readonly string[]): string =>
      runProgram(second.programs, '/usr/bin/python3', [FILE_CLIENT, cluster.conf, ...args])
    const status = (): Status => JSON.parse(ceph('-s', '-f', 'json')) as Status

    const start = (kind: DaemonKind, id: string): void => {
      daemons.make(kind, id)
      daemons.start(kind, id)
    }

    const until = (what: string, holds: (status: Status) => boolean): Promise<void> =>
      untilSeen(
        what,
        () => holds(status()),
        () => ceph('-s') + ceph('log', 'last', '20'),
        WAIT_MS,
      )

    before(async () => {
      const monmap = own === undefined ? undefined : monmapMaker(own)
      cluster = startQuorum(port, ['ours', 'ours', 'ours'], SETTINGS, 'v2', monmap)
      daemons = new Daemons(cluster, (_, id) => (id === 'x' || id === '0' ? first : second).programs)
      await waitForQuorum(cluster)
    })

    after(() => {
      daemons.stop()
      cluster.stop()
    })

    it('becomes clean with two managers, three OSDs, two metadata servers and a file system', async () => {
      start('mgr', 'x')
      for (const osd of ['0', '1', '2']) {
        daemons.makeOsd(osd)
        daemons.start('osd', osd)
      }
      start('mds', 'x')
      await until('a manager is active', ({ mgrmap }) => mgrmap.available)
      for (const pool of ['home.meta', 'home.data']) ceph('osd', 'pool', 'create', pool, '8')
      ceph('fs', 'new', 'home', 'home.meta', 'home.data')
      await until('the file system is served', isActive)
      start('mgr', 'y')
      start('mds', 'y')
      await until('all are there and clean', isWhole)
      const versions = JSON.parse(ceph('versions')) as Readonly<Record<string, object>>
      for (const kind of ['mgr', 'osd', 'mds'])
        for (const { version } of [first, second])
          assert.ok(
            Object.keys(versions[kind] ?? {}).some((text) => text.startsWith(`ceph version ${version} `)),
            `${kind}: ${JSON.stringify(versions)}`,
          )
    })

    it('stores and returns an object and a file', () => {
      ceph('osd', 'pool', 'create', 'objects', '8')
      run('rados', ['-p', 'objects', 'put', 'greeting', '-'], 'hello')
      assert.equal(run('rados', ['-p', 'objects', 'get', 'greeting', '-']), 'hello')
      assert.equal(file('/greeting', 'hello'), 'hello')
    })

    it('has the other manager take over when the active one is killed', async () => {
      const active = (): string =>
        (JSON.parse(ceph('mgr', 'stat')) as { readonly active_name: string }).active_name
      const killed = active()
      daemons.kill('mgr', killed)
      await until('the other manager is active', ({ mgrmap }) => mgrmap.available && active() !== killed)
      assert.match(ceph('pg', 'stat'), /^\d+ pgs: /)
      start('mgr', killed)
      await until('all are there and clean', isWhole)
    })

    it('has the other metadata server take over when the active one is killed, and keeps its files', async () => {
      const killed = status().fsmap.by_rank[0]?.name ?? ''
      daemons.kill('mds', killed)
      await until('the other one is active', (now) => isActive(now) && now.fsmap.by_rank[0]?.name !== killed)
      assert.equal(file('/greeting'), 'hello')
      start('mds', killed)
      await until('all are there and clean', isWhole)
    })

    it('serves objects when an OSD is killed, and is clean again when the OSD returns', async () => {
      daemons.kill('osd', '0')
      await until('it is down', ({ osdmap }) => osdmap.num_up_osds === 2)
      assert.equal(run('rados', ['-p', 'objects', 'get', 'greeting', '-']), 'hello')
      run('rados', ['-p', 'objects', 'put', 'later', '-'], 'without it')
      daemons.start('osd', '0')
      await until('all are there and clean', isWhole)
      assert.equal(run('rados', ['-p', 'objects', 'get', 'later', '-']), 'without it')
    })
  })
