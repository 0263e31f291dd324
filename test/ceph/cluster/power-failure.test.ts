/**
 * All processes of a cluster die at the same moment, as when the power fails, and start again: the cluster works as before.
 * The OSDs keep their data on disk.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { type DaemonKind, DAEMON_SETTINGS, Daemons, until as untilSeen } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd objectstore = bluestore',
  'bluestore block size = 1073741824',
  'bluestore fsck on mkfs = false',
  'osd pool default size = 3',
  'osd pool default min size = 2',
]
const OSDS = ['0', '1', '2']
const DAEMONS: readonly (readonly [DaemonKind, string])[] = [
  ...OSDS.map((id) => ['osd', id] as const),
  ['mgr', 'x'],
  ['mds', 'x'],
]
const FILE_CLIENT = join(import.meta.dirname, 'file-client.py')

interface OsdDump {
  readonly osds: readonly { readonly up: 0 | 1; readonly up_from: number }[]
}

describe('a whole cluster after a power failure', () => {
  let cluster: QuorumCluster
  let daemons: Daemons

  /** The epoch since which each OSD is up; 0 for one that is down. */
  const upSince = (): readonly number[] =>
    (JSON.parse(cluster.ok(['osd', 'dump', '-f', 'json'])) as OsdDump).osds.map((osd) =>
      osd.up === 1 ? osd.up_from : 0,
    )
  const until = (what: string, holds: () => boolean): Promise<void> =>
    untilSeen(what, holds, () => cluster.ok(['osd', 'dump']) + cluster.ok(['fs', 'dump']))
  const rados = (...args: readonly string[]): string =>
    execFileSync('rados', ['-c', cluster.conf, '-p', 'data', ...args], { encoding: 'utf8', timeout: 60_000 })
  const file = (...args: readonly string[]): string =>
    execFileSync('/usr/bin/python3', [FILE_CLIENT, cluster.conf, '/greeting', ...args], {
      encoding: 'utf8',
      timeout: 60_000,
    })
  const checkData = (): void => {
    assert.equal(rados('get', 'object', '-'), cluster.conf)
    assert.equal(file(), 'hello')
  }

  /** Kills monitors and daemons at once and starts them again; waits until the killed OSDs are up. */
  const fail = async (mons: readonly string[], killed: typeof DAEMONS): Promise<void> => {
    const before = upSince()
    cluster.kill(mons)
    for (const [kind, id] of killed) daemons.kill(kind, id)
    await Promise.all(killed.map((daemon) => daemons.ended(...daemon)))
    for (const name of mons) cluster.start(name)
    for (const [kind, id] of killed) daemons.start(kind, id)
    await waitForQuorum(cluster)
    const ids = killed.flatMap(([kind, id]) => (kind === 'osd' ? [Number(id)] : []))
    await until('the killed OSDs are up again', () => {
      const now = upSince()
      return now.every((epoch) => epoch > 0) && ids.every((id) => (now[id] ?? 0) > (before[id] ?? 0))
    })
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    await waitForQuorum(cluster)
    daemons = new Daemons(cluster)
    for (const id of OSDS) daemons.makeOsd(id)
    for (const [kind, id] of DAEMONS) {
      if (kind !== 'osd') daemons.make(kind, id)
      daemons.start(kind, id)
    }
    await until('all OSDs are up', () => upSince().length === OSDS.length && !upSince().includes(0))
    for (const pool of ['data', 'home.meta', 'home.data']) cluster.ok(['osd', 'pool', 'create', pool, '4'])
    cluster.ok(['fs', 'new', 'home', 'home.meta', 'home.data'])
    execFileSync('rados', ['-c', cluster.conf, '-p', 'data', 'put', 'object', '-'], { input: cluster.conf })
    assert.equal(file('hello'), 'hello')
  })

  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('has all OSDs up, its file system active, and its data', async () => {
    await fail(cluster.names, DAEMONS)
    checkData()
  })

  it('also recovers when only the monitors were killed', async () => {
    await fail(cluster.names, [])
    checkData()
  })

  it('also recovers when one monitor and one OSD were killed', async () => {
    await fail(['a'], [['osd', '0']])
    checkData()
  })
})
