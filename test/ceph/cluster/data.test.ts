/**
 * Tests storing data with a quorum of ours, three real ceph-osd, one of them with its data on a disk, two real ceph-mgr
 * and a radosgw. Old maps are trimmed early, so that OSDs that start late must work without them.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { monclave, startVault } from '../support/disaster-tools.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'
import { askS3 } from '../support/s3-client.ts'

const PORT = firstPort(import.meta.filename)
const GATEWAY_PORT = PORT + 20
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd pool default size = 2',
  'osd pool default pg num = 8',
  'osd pool default pg autoscale mode = off',
  'osd heartbeat interval = 1',
  'osd heartbeat grace = 4',
  'osd beacon report interval = 1',
  'osd recovery sleep hdd = 0',
  'osd snap trim sleep hdd = 0',
  'osd delete sleep hdd = 0',
  'osd max backfills = 10',
  'mgr stats period = 1',
  'mgr tick period = 1',
  'mgr debug aggressive pg num changes = true',
  'mon osd reporter subtree level = osd',
  'mon osd down out interval = 3',
  'mon osd min in ratio = 0',
  'mon osd down out subtree limit = none',
  'mon min osdmap epochs = 10',
  'paxos service trim min = 5',
]
const MODULE_SETTINGS = [
  ['balancer/sleep_interval', '1'],
  ['balancer/upmap_max_deviation', '1'],
  ['pg_autoscaler/sleep_interval', '1'],
] as const
const ON_DISK = ['--osd-objectstore', 'bluestore', '--bluestore-block-size', '1073741824']
const OPTIONS: Readonly<Record<string, readonly string[]>> = { 2: ON_DISK }
const IDS = ['0', '1', '2']

interface PoolDump {
  readonly pool_name: string
  readonly pg_num: number
  readonly flags_names: string
}

interface OsdDump {
  readonly osds: readonly { readonly osd: number; readonly up: 0 | 1; readonly in: 0 | 1 }[]
  readonly pools: readonly PoolDump[]
  readonly removed_snaps_queue: readonly unknown[]
  readonly pg_upmap_items: readonly unknown[]
}

describe('storing data with a quorum of ours', () => {
  let cluster: QuorumCluster
  let daemons: Daemons
  let gateway: ChildProcess | undefined

  const dump = (): OsdDump => JSON.parse(cluster.ok(['osd', 'dump', '-f', 'json'])) as OsdDump
  const poolOf = (name: string): PoolDump | undefined => dump().pools.find((pool) => pool.pool_name === name)
  const waitUntil = (what: string, holds: () => boolean): Promise<void> =>
    until(what, holds, () => cluster.ok(['-s']) + cluster.ok(['osd', 'dump']))

  // Log lines about a new map are committed after the map.
  const untilLogged = (line: RegExp): Promise<void> =>
    waitUntil(`the log has ${String(line)}`, () => line.test(cluster.ok(['log', 'last', '50'])))

  const upAndIn = (): string =>
    dump()
      .osds.map((osd) => `${osd.osd}:${osd.up}${osd.in}`)
      .join(' ')
  const untilClean = (): Promise<void> =>
    waitUntil('all PGs are active and clean', () =>
      /^(\d+) pgs: \1 active\+clean;/.test(cluster.ok(['pg', 'stat'])),
    )

  const client = (program: string, args: readonly string[], input = ''): string =>
    execFileSync(program, ['-c', cluster.conf, ...args], {
      encoding: 'latin1',
      input,
      timeout: 60_000,
      stdio: ['pipe', 'pipe', 'ignore'],
    })
  const put = (pool: string, name: string): string => client('rados', ['-p', pool, 'put', name, '-'], name)
  const get = (pool: string, name: string): string => client('rados', ['-p', pool, 'get', name, '-'])

  const startOsd = (id: string): void => {
    daemons.start('osd', id, OPTIONS[id])
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    daemons = new Daemons(cluster)
    await waitForQuorum(cluster)
    // The options of modules are known only after a manager has sent them, hence `--force`.
    for (const [name, value] of MODULE_SETTINGS)
      cluster.ok(['config', 'set', 'mgr', `mgr/${name}`, value, '--force'])
    for (const id of ['x', 'y']) {
      daemons.make('mgr', id)
      daemons.start('mgr', id)
    }
    for (const id of IDS) {
      daemons.makeOsd(id, OPTIONS[id])
      startOsd(id)
    }
    await waitUntil('three OSDs are up and in', () => upAndIn() === '0:11 1:11 2:11')
    cluster.ok(['osd', 'pool', 'create', 'data'])
    await waitUntil('a manager counts the PGs', () => !cluster.ok(['-s']).includes('0 pgs'))
  })

  after(() => {
    gateway?.kill('SIGKILL')
    daemons.stop()
    cluster.stop()
  })

  it('data is spread over 128 PGs, all of them active and clean', async () => {
    cluster.ok(['osd', 'pool', 'create', 'wide', '128'])
    client('rados', ['-p', 'wide', 'bench', '2', 'write', '-b', '4096', '-t', '8', '--no-cleanup'])
    client('rados', ['-p', 'wide', 'bench', '1', 'seq', '-t', '8'])
    await untilClean()
    assert.match(cluster.ok(['pg', 'stat']), /^13\d pgs/)
    cluster.ok(['osd', 'pool', 'rm', 'wide', 'wide', '--yes-i-really-really-mean-it'])
  })

  it('the balancer moves PGs to other OSDs, and the autoscaler adds PGs', async () => {
    cluster.ok(['osd', 'pool', 'create', 'even', '32'])
    cluster.ok(['balancer', 'mode', 'upmap'])
    await waitUntil('PGs are moved to other OSDs', () => dump().pg_upmap_items.length > 0)
    cluster.ok(['balancer', 'off'])
    cluster.ok(['osd', 'pool', 'set', 'even', 'target_size_ratio', '1'])
    cluster.ok(['osd', 'pool', 'set', 'even', 'pg_autoscale_mode', 'on'])
    await waitUntil('there are more PGs', () => (poolOf('even')?.pg_num ?? 0) > 32)
    cluster.ok(['osd', 'pool', 'rm', 'even', 'even', '--yes-i-really-really-mean-it'])
  })

  it('objects are unchanged after pg_num has grown and shrunk', async () => {
    const names = Array.from({ length: 20 }, (_, i) => `object ${i}`)
    for (const name of names) put('data', name)
    for (const pgNum of [11, 8]) {
      cluster.ok(['osd', 'pool', 'set', 'data', 'pg_num', String(pgNum)])
      await waitUntil(`pg_num is ${pgNum}`, () => poolOf('data')?.pg_num === pgNum)
    }
    await untilClean()
    assert.deepEqual(
      names.map((name) => get('data', name)),
      names,
    )
  })

  it('an object can be written to and read from an erasure-coded pool', () => {
    const profile = ['k=2', 'm=1', 'crush-failure-domain=osd']
    cluster.ok(['osd', 'erasure-code-profile', 'set', 'two-and-one', ...profile])
    cluster.ok(['osd', 'pool', 'create', 'parts', '8', '8', 'erasure', 'two-and-one'])
    put('parts', 'greeting')
    assert.equal(get('parts', 'greeting'), 'greeting')
  })

  it('a snapshot of an RBD image keeps the old content, and removed snapshots are trimmed', async () => {
    cluster.ok(['osd', 'pool', 'create', 'rbd'])
    client('rbd', ['pool', 'init', 'rbd'])
    const content = randomBytes(1 << 16).toString('latin1')
    client('rbd', ['import', '-', 'image'], content)
    for (const snap of ['one', 'two']) client('rbd', ['snap', 'create', `image@${snap}`])
    client('rbd', ['bench', '--io-type', 'write', '--io-size', '4096', '--io-total', '65536', 'image'])
    assert.notEqual(client('rbd', ['export', 'image', '-']).slice(0, content.length), content)
    assert.equal(client('rbd', ['export', 'image@two', '-']).slice(0, content.length), content)
    client('rbd', ['snap', 'purge', 'image'])
    await waitUntil('removed snapshots are purged', () => dump().removed_snaps_queue.length === 0)
  })

  it('a pool is full when its quota is used up, and writable when the quota is removed', async () => {
    cluster.ok(['osd', 'pool', 'create', 'small'])
    cluster.ok(['osd', 'pool', 'set-quota', 'small', 'max_objects', '2'])
    for (const name of ['a', 'b']) put('small', name)
    await waitUntil('the pool is full', () => poolOf('small')?.flags_names.includes('full_quota') === true)
    assert.match(cluster.ok(['health', 'detail']), /pool 'small' is full \(running out of quota\)/)
    cluster.ok(['osd', 'pool', 'set-quota', 'small', 'max_objects', '0'])
    await waitUntil('it is full no more', () => poolOf('small')?.flags_names === 'hashpspool')
    put('small', 'c')
  })

  it('OSDs and pools are reported as nearfull, backfillfull and full when they exceed the ratios', async () => {
    const steps = [
      ['nearfull', 'OSD_NEARFULL'],
      ['backfillfull', 'OSD_BACKFILLFULL'],
      ['full', 'OSD_FULL'],
    ] as const
    for (const [level, check] of steps) {
      cluster.ok(['osd', `set-${level}-ratio`, '0.0001'])
      await waitUntil(`there is ${check}`, () => cluster.ok(['health', 'detail']).includes(`] ${check}: `))
      await waitUntil(`pools are ${level}`, () => poolOf('data')?.flags_names.split(',').at(-1) === level)
    }
    const ratios = { full: '0.95', backfillfull: '0.9', nearfull: '0.85' }
    for (const [level, ratio] of Object.entries(ratios)) cluster.ok(['osd', `set-${level}-ratio`, ratio])
    await waitUntil('there is room', () => poolOf('data')?.flags_names === 'hashpspool')
  })

  it('a killed OSD is reported by others, marked down and out, and returns; objects stay readable', async () => {
    assert.match(cluster.ok(['osd', 'map', 'data', 'object 1']), / up \(\[\d,\d\], p\d\) acting /)
    assert.match(cluster.ok(['osd', 'find', '1']), /"crush_location": \{\s*"host"/)
    assert.equal(cluster.ceph(['osd', 'ok-to-stop', '0', '1', '2']).code, 16)
    cluster.ok(['osd', 'ok-to-stop', '1'])
    assert.equal(cluster.ceph(['osd', 'safe-to-destroy', '1']).code, 16)
    daemons.kill('osd', '1')
    await waitUntil('osd.1 is down', () => upAndIn().includes('1:0'))
    await untilLogged(/osd\.1 failed .*reported by osd\.[02]\)/)
    await waitUntil('osd.1 is out', () => upAndIn().includes('1:00'))
    assert.equal(get('data', 'object 1'), 'object 1')
    startOsd('1')
    await waitUntil('osd.1 is up and in', () => upAndIn().includes('1:11'))
  })

  it('a hanging OSD is reported by two others, and marked down until it continues', async () => {
    daemons.kill('osd', '0', 'SIGSTOP')
    await waitUntil('osd.0 is down', () => upAndIn().includes('0:0'))
    await untilLogged(/osd\.0 failed .*\(2 reporters from different osd/)
    daemons.kill('osd', '0', 'SIGCONT')
    await waitUntil('osd.0 is up and in', () => upAndIn().includes('0:11'))
  })

  it('data is copied to an OSD that replaces a destroyed one, and to a new OSD', async () => {
    assert.notEqual(cluster.ceph(['osd', 'getmap', '1']).code, 0, 'the first maps are gone')
    daemons.kill('osd', '1')
    await waitUntil('osd.1 is down', () => upAndIn().includes('1:0'))
    cluster.ok(['osd', 'destroy', '1', '--force', '--yes-i-really-mean-it'])
    assert.match(cluster.ok(['osd', 'tree']), /osd\.1 +destroyed/)
    const key = execFileSync('ceph-authtool', ['--gen-print-key'], { encoding: 'utf8' }).trim()
    const secrets = { cephx_secret: key, cephx_lockbox_secret: key, dmcrypt_key: 'secret of the disk' }
    daemons.makeOsd('1', [], JSON.stringify(secrets))
    assert.match(cluster.ok(['config-key', 'ls']), /"dm-crypt\/osd\/[-\w]+\/luks"/)
    startOsd('1')
    daemons.makeOsd('3')
    startOsd('3')
    await waitUntil('all are up and in', () => upAndIn() === '0:11 1:11 2:11 3:11')
    await untilClean()
    assert.equal(get('data', 'object 1'), 'object 1')
  })

  it('an OSD can be purged after its data has moved to others', async () => {
    cluster.ok(['osd', 'out', '3'])
    await waitUntil('osd.3 has no data', () => cluster.ceph(['osd', 'safe-to-destroy', '3']).code === 0)
    daemons.kill('osd', '3')
    await waitUntil('osd.3 is down', () => upAndIn().includes('3:0'))
    cluster.ok(['osd', 'purge', '3', '--yes-i-really-mean-it'])
    assert.equal(cluster.ok(['osd', 'ls']), '0\n1\n2\n')
    assert.doesNotMatch(cluster.ok(['osd', 'df']), /^ 3 /m)
  })

  it('an S3 gateway stores and returns objects, and is shown in the status', async () => {
    const directory = join(cluster.directory, 'gateway')
    const keyring = join(directory, 'keyring')
    mkdirSync(directory)
    const caps = ['mon', 'allow rw', 'osd', 'allow rwx', 'mgr', 'allow rw']
    cluster.ok(['auth', 'get-or-create', 'client.rgw.s3', ...caps, '-o', keyring])
    const user = ['--uid', 'u', '--display-name', 'U', '--access-key', 'key', '--secret-key', 'secret']
    const frontend = `beast endpoint=127.0.0.1:${GATEWAY_PORT}`
    const args = ['-n', 'client.rgw.s3', '--keyring', keyring, '--rgw-data', directory]
    gateway = spawn('radosgw', ['-c', cluster.conf, '-f', ...args, '--rgw-frontends', frontend], {
      stdio: 'ignore',
    })
    await waitUntil('the status shows the gateway', () => /rgw: +1 daemon active/.test(cluster.ok(['-s'])))
    client('radosgw-admin', ['user', 'create', ...user])
    const access = { url: `http://127.0.0.1:${GATEWAY_PORT}`, key: 'key', secret: 'secret' }
    await askS3(access, 'PUT', '/bucket')
    await askS3(access, 'PUT', '/bucket/greeting', 'hello')
    assert.equal(await askS3(access, 'GET', '/bucket/greeting'), 'hello')
  })

  it('a bucket of the gateway keeps the vault of another cluster', async () => {
    const other = startQuorum(PORT + 70, ['ours'])
    const vault = startVault(other, `http://127.0.0.1:${GATEWAY_PORT}/bucket/vaults/other`)
    try {
      await vault.catchUp()
      assert.match(monclave(1, ...vault.args, '--name', 'second'), /another vault writes to/)
    } finally {
      vault.kill()
      other.stop()
    }
  })
})
