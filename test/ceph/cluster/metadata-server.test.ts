/**
 * Tests two real ceph-mds and a real ceph-osd with a quorum in which one of ours leads and a real monitor checks every
 * fsmap: a file system is created, served, and continues to work when its daemon is killed.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DAEMON_SETTINGS, Daemons, until as untilSeen } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'mds beacon interval = 1',
  'mds beacon grace = 4',
  // In a test, the quorum has always formed only recently.
  'mds beacon mon down grace = 0',
]

interface MdsMapDump {
  readonly mdsmap: {
    readonly info: Readonly<Record<string, { readonly name: string; readonly state: string }>>
  }
}

describe('real metadata servers with a quorum of ours', () => {
  let cluster: QuorumCluster
  let daemons: Daemons
  let fuse: ChildProcess | undefined

  /** Names of a file system's daemons in a state. */
  const inState = (state: string, fs = 'home'): readonly string[] => {
    const { mdsmap } = JSON.parse(cluster.ok(['fs', 'get', fs, '-f', 'json'])) as MdsMapDump
    return Object.values(mdsmap.info).flatMap((info) => (info.state === state ? [info.name] : []))
  }

  const until = (what: string, holds: () => boolean): Promise<void> =>
    untilSeen(what, holds, () => cluster.ok(['fs', 'dump']))

  /** Checks that the file written at first still exists, if it could be written at all. */
  const checkFile = (): void => {
    if (fuse !== undefined) assert.equal(readFileSync(join(mount(), 'greeting'), 'utf8'), 'hello')
  }

  const mount = (): string => join(cluster.directory, 'mount')

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'real'], SETTINGS)
    await waitForQuorum(cluster)
    daemons = new Daemons(cluster)
    daemons.makeOsd('0')
    daemons.start('osd', '0')
    for (const name of ['x', 'y']) {
      daemons.make('mds', name)
      daemons.start('mds', name)
    }
  })

  after(() => {
    if (fuse !== undefined) execFileSync('umount', ['-l', mount()])
    fuse?.kill('SIGKILL')
    daemons.stop()
    cluster.stop()
  })

  it('are on standby at first, and one becomes active when a file system is created', async () => {
    await until('two stand by', () => cluster.ok(['mds', 'stat']).includes('2 up:standby'))
    for (const pool of ['home.meta', 'home.data']) cluster.ok(['osd', 'pool', 'create', pool, '8'])
    cluster.ok(['fs', 'new', 'home', 'home.meta', 'home.data'])
    await until('one is active', () => inState('up:active').length === 1)
    const objects = execFileSync('rados', ['-c', cluster.conf, '-p', 'home.meta', 'ls'], { encoding: 'utf8' })
    assert.match(objects, /^1\.00000000\.inode$/m)
    assert.match(cluster.ok(['mds', 'metadata', 'x']), /"ceph_release": "pacific"/)
  })

  it('serve files', async () => {
    const client = [join(import.meta.dirname, 'file-client.py'), cluster.conf]
    const through = (...args: readonly string[]): string =>
      execFileSync('/usr/bin/python3', [...client, ...args], { encoding: 'utf8' })
    assert.equal(through('/first', 'through libcephfs'), 'through libcephfs')
    if (!existsSync('/dev/fuse')) {
      console.log('      without ceph-fuse: there is no /dev/fuse')
      return
    }
    mkdirSync(mount())
    fuse = spawn('ceph-fuse', ['-c', cluster.conf, '-f', mount()], { stdio: 'ignore' })
    await until('the file system is mounted', () => readFileSync('/proc/mounts', 'utf8').includes(mount()))
    writeFileSync(join(mount(), 'greeting'), 'hello')
    assert.equal(readFileSync(join(mount(), 'greeting'), 'utf8'), 'hello')
    assert.equal(through('/greeting'), 'hello')
  })

  it('reply to commands of clients', () => {
    const sessions = JSON.parse(cluster.ok(['tell', 'mds.0', 'session', 'ls'])) as readonly unknown[]
    assert.equal(sessions.length, fuse === undefined ? 0 : 1)
  })

  it('take over when the active one is killed, and the files are still there', async () => {
    const [killed = ''] = inState('up:active')
    daemons.kill('mds', killed)
    await until('the other is active', () => inState('up:active').some((name) => name !== killed))
    assert.match(cluster.ok(['osd', 'blocklist', 'ls']), /127\.0\.0\.1/)
    checkFile()
    daemons.start('mds', killed)
    await until('the killed one stands by', () => cluster.ok(['mds', 'stat']).includes('1 up:standby'))
  })

  it('are both active if max_mds is 2, and one returns to standby if it is 1', async () => {
    cluster.ok(['fs', 'set', 'home', 'max_mds', '2'])
    await until('both are active', () => inState('up:active').length === 2)
    cluster.ok(['fs', 'set', 'home', 'max_mds', '1'])
    await until('one stands by', () => /^home:1 .* 1 up:standby$/m.test(cluster.ok(['mds', 'stat'])))
    checkFile()
  })

  it('follow the active one if allow_standby_replay is set, and take over when it fails', async () => {
    cluster.ok(['fs', 'set', 'home', 'allow_standby_replay', 'true'])
    await until('one follows', () => inState('up:standby-replay').length === 1)
    const [follower] = inState('up:standby-replay')
    cluster.ok(['mds', 'fail', '0'])
    await until('the follower is active', () => inState('up:active')[0] === follower)
    checkFile()
    cluster.ok(['fs', 'set', 'home', 'allow_standby_replay', 'false'])
    await until('one stands by', () => cluster.ok(['mds', 'stat']).includes('1 up:standby\n'))
  })

  it('serve a second file system until it is removed', async () => {
    for (const pool of ['work.meta', 'work.data']) cluster.ok(['osd', 'pool', 'create', pool, '8'])
    cluster.ok(['fs', 'new', 'work', 'work.meta', 'work.data'])
    await until('both file systems are served', () =>
      ['home', 'work'].every((fs) => inState('up:active', fs).length === 1),
    )
    assert.notEqual(cluster.ceph(['fs', 'rm', 'work', '--yes-i-really-mean-it']).code, 0)
    cluster.ok(['fs', 'fail', 'work'])
    cluster.ok(['fs', 'rm', 'work', '--yes-i-really-mean-it'])
    assert.match(cluster.ok(['fs', 'ls']), /^name: home,[^\n]*\n$/)
  })

  it('serve a file system again after `fs reset`', async () => {
    cluster.ok(['fs', 'fail', 'home'])
    cluster.ok(['fs', 'reset', 'home', '--yes-i-really-mean-it'])
    await until('one is active', () => inState('up:active').length === 1)
    checkFile()
  })
})
