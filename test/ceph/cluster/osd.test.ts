/**
 * Tests a real ceph-osd and real librados clients with a quorum of ours: boot, I/O, and crashes of the leader and the
 * OSD.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { DAEMON_SETTINGS, Daemons, until as untilSeen } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd beacon report interval = 2',
  'mon osd report timeout = 8',
  'mon osd down out interval = 3',
  'mon osd min in ratio = 0',
  // When the only host is down, the whole tree is down, and by default its OSDs then stay in.
  'mon osd down out subtree limit = none',
  'mon lease = 2',
  'mon election timeout = 2',
]

interface OsdDump {
  readonly epoch: number
  readonly osds: readonly { readonly up: 0 | 1; readonly in: 0 | 1; readonly weight: number }[]
}

describe('a real ceph-osd with a quorum of ours', () => {
  let cluster: QuorumCluster
  let daemons: Daemons

  const dump = (): OsdDump => JSON.parse(cluster.ok(['osd', 'dump', '-f', 'json'])) as OsdDump

  const until = (what: string, holds: () => boolean): Promise<void> =>
    untilSeen(what, holds, () => cluster.ok(['osd', 'dump']))

  const rados = (args: readonly string[], input?: string) => {
    const done = spawnSync('rados', ['-c', cluster.conf, '-p', 'data', ...args], {
      encoding: 'utf8',
      timeout: 60_000,
      ...(input === undefined ? {} : { input }),
    })
    assert.equal(done.status, 0, `rados ${args.join(' ')}: ${done.stderr}`)
    return done.stdout
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    daemons = new Daemons(cluster)
    await waitForQuorum(cluster)
  })

  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('is created by `osd new`, authenticates, boots, and is added to the CRUSH map', async () => {
    const key = execFileSync('ceph-authtool', ['--gen-print-key'], { encoding: 'utf8' }).trim()
    daemons.makeOsd('0', [], JSON.stringify({ cephx_secret: key }))
    assert.ok(cluster.ok(['auth', 'get-key', 'osd.0']).startsWith(key))
    daemons.start('osd', '0')
    await until('osd.0 is up and in', () => dump().osds.some((o) => o.up === 1 && o.in === 1))
    assert.match(cluster.ok(['osd', 'tree']), /\n 0 +\S+ +\S+ +osd\.0 +up +1\.00000 +1\.00000/)
  })

  it('creates the PGs of a new pool, and serves clients', () => {
    cluster.ok(['osd', 'pool', 'create', 'data', '8'])
    rados(['put', 'greeting', '-'], 'hello')
    assert.equal(rados(['get', 'greeting', '-']), 'hello')
    assert.equal(rados(['ls']), 'greeting\n')
  })

  it('serves old and new clients when the leader is killed, and receives later maps', async () => {
    const writer = spawn(
      'rados',
      ['-c', cluster.conf, '-p', 'data', 'bench', '6', 'write', '-b', '64', '-t', '2'],
      {
        stdio: 'ignore',
      },
    )
    const ended = new Promise<number | null>((resolve) => writer.once('exit', resolve))
    cluster.kill('a')
    await waitForQuorum(cluster, ['b', 'c'])
    assert.equal(await ended, 0, 'the client that wrote meanwhile')
    cluster.ok(['osd', 'pool', 'create', 'later', '8'])
    rados(['-p', 'later', 'put', 'x', '-'], 'made after the election')
    cluster.start('a')
    await waitForQuorum(cluster)
    assert.equal(rados(['-p', 'later', 'get', 'x', '-']), 'made after the election')
  })

  it('is marked down when it stays silent, out after a while, and up again when it returns', async () => {
    const { epoch } = dump()
    daemons.kill('osd', '0')
    await until('osd.0 is down', () => dump().osds[0]?.up === 0)
    assert.ok(dump().epoch > epoch)
    await until('osd.0 is out', () => dump().osds[0]?.in === 0)
    daemons.start('osd', '0')
    await until('osd.0 is up and in again', () => dump().osds.every((o) => o.up === 1 && o.in === 1))
  })

  it('boots again by itself after `osd down`', async () => {
    const { epoch } = dump()
    cluster.ok(['osd', 'down', '0'])
    await until('osd.0 is up again', () => dump().epoch > epoch + 1 && dump().osds[0]?.up === 1)
  })
})
