/** `reset`, `status` and `env`: what a failed test may leave is shown, and is gone after a reset. */
import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, mkdtempDisposableSync, statSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { S3 } from '@aws-sdk/client-s3'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const run = async (cluster: Cluster, program: string, ...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(program, args, { env: { ...process.env, ...cluster.env } })).stdout

const faultsOf = async (cluster: Cluster): Promise<readonly string[]> =>
  [...(await run(cluster, 'bin/monclave', 'status')).matchAll(/^fault +(.*)/gm)].map(([, text]) => text!)

describe('the reset of a cluster', () => {
  let cluster: Cluster
  let s3: S3
  let firstPools: readonly string[]
  const ceph = (line: string) => run(cluster, 'bin/monclave', 'ceph', ...line.split(' '))
  const pools = async () => (await cluster.command('osd pool ls')).toSorted()
  const objectsOf = (pool: string) => run(cluster, 'rados', '-p', pool, 'ls', '--all')
  const put = (Bucket = 'data', bytes = 1) => s3.putObject({ Bucket, Key: 'k', Body: Buffer.alloc(bytes) })

  before(async function () {
    if (!haveCeph()) this.skip()
    const options = { mon_allow_pool_delete: false, monclave_pool_trash: 1000 }
    const rgw = { buckets: ['data'] }
    cluster = await startCluster({
      osds: 2,
      metadataServers: 1,
      managers: 0,
      pools: ['images:rbd'],
      rgw,
      options,
    })
    s3 = new S3(cluster.s3())
    firstPools = await pools()
  })
  after(() => cluster.stop())

  it('empties the first pools, buckets and file system, and deletes the others, also protected ones', async () => {
    await run(cluster, 'rados', '-p', 'images', '-N', 'space', 'put', 'object', '/etc/passwd')
    await run(cluster, 'rados', '-p', 'cephfs.data', 'put', 'object', '/etc/passwd')
    for (const line of ['create base 1', 'create tier 1', 'set base nodelete true', 'set base size 5'])
      await ceph(`osd pool ${line}`)
    await ceph('osd tier add base tier')
    await s3.createBucket({ Bucket: 'locked', ObjectLockEnabledForBucket: true })
    await Promise.all([put('locked'), put('data', 9e6)])
    await s3.putObjectLegalHold({ Bucket: 'locked', Key: 'k', LegalHold: { Status: 'ON' } })
    await s3.deleteObject({ Bucket: 'locked', Key: 'k' })
    const upload = { Bucket: 'data', Key: 'upload' }
    const { UploadId } = await s3.createMultipartUpload(upload)
    await s3.uploadPart({ ...upload, UploadId, PartNumber: 1, Body: 'part' })

    await cluster.reset()
    assert.deepEqual(await pools(), firstPools)
    for (const pool of ['images', 'cephfs.data', 'default.rgw.buckets.data', 'default.rgw.buckets.non-ec'])
      assert.deepEqual([pool, await objectsOf(pool)], [pool, ''])
    assert.deepEqual(
      (await s3.listBuckets()).Buckets?.map(({ Name }) => Name),
      ['data'],
    )
    assert.equal((await s3.listObjectsV2({ Bucket: 'data' })).KeyCount, 0)
    assert.match(await ceph('osd pool application get images'), /rbd/)
    assert.match(await ceph('mds stat'), /cephfs:1 \{0=a=up:active/)
    await put()
    await assert.rejects(ceph('osd pool rm images images --yes-i-really-really-mean-it'), /EPERM/)
  })

  it('ends all faults at once, each of which status has shown', async () => {
    assert.deepEqual(await faultsOf(cluster), [])
    await cluster.slow('osd.0', 2)
    await cluster.full()
    const quota = 'osd pool set-quota default.rgw.meta max_objects 1'
    for (const line of ['osd set pause', 'osd set noup', 'osd add-noin 1', 'osd out 1', quota])
      await ceph(line)
    await Promise.all(['osd.1', 'rgw', 'mds.a'].map(cluster.kill))
    await cluster.partition(['a', 'b'], ['c'])
    await cluster.quorum(['a', 'b'])
    assert.deepEqual(await faultsOf(cluster), [
      'mon.a is cut off from c',
      'mon.b is cut off from c',
      'mon.c is cut off from a, b',
      'osd.0 is slow, by 2 s',
      'the cluster is full',
      'the flag pause is set',
      'the flag noup is set',
      'osd.1 has the flag noin',
      'osd.1 is out',
      'pool default.rgw.meta has a quota',
    ])
    for (const name of ['osd.0', 'b']) cluster.pause(name)
    await cluster.kill('a')

    await run(cluster, 'bin/monclave', 'reset')
    assert.deepEqual(await faultsOf(cluster), [])
    assert.doesNotMatch(await run(cluster, 'bin/monclave', 'status'), /paused|not running|not reply|down/)
    await cluster.waitClean(0)
    await put()
    await cluster.kill('c')
    await cluster.start('c')
    await cluster.quorum()
  })

  it('ends a blocklist and a move in the CRUSH map, but keeps the fences of daemons, and other buckets and rules', async () => {
    const blocklist = async (): Promise<readonly string[]> =>
      (await ceph('osd blocklist ls')).match(/^\S+/gm) ?? []
    const earlier = await blocklist()
    await ceph('mds fail a')
    const fences = (await blocklist()).filter((address) => !earlier.includes(address))
    const tree = await ceph('osd crush tree')
    for (const line of ['add 127.0.0.1', 'add 127.0.0.1:0/7', 'range add 127.0.0.0/8'])
      await ceph(`osd blocklist ${line}`)
    for (const line of [
      'rm osd.0',
      'add osd.1 5 root=other',
      'rule create-replicated mine other osd',
      'rename-bucket default renamed',
    ])
      await ceph(`osd crush ${line}`)
    assert.deepEqual(await faultsOf(cluster), [
      ...['127.0.0.1:0/0', '127.0.0.1:0/7', '127.0.0.0:0/8'].map((address) => `${address} is blocklisted`),
      ...[0, 1].map((id) => `osd.${id} has another place or weight in the CRUSH map`),
    ])
    await cluster.reset()
    assert.deepEqual(await faultsOf(cluster), [])
    const left = await blocklist()
    assert.ok(fences.length > 0 && fences.every((address) => left.includes(address)))
    assert.match(await ceph('osd crush rule ls'), /mine/)
    for (const line of ['rule rm mine', 'rm other']) await ceph(`osd crush ${line}`)
    assert.equal(await ceph('osd crush tree'), tree)
    await put()
  })

  it('lets the main user of S3 work again, even if it was removed, and keeps its other keys', async () => {
    const admin = (line: string) => run(cluster, 'radosgw-admin', ...line.split(' '), '--uid', 'test')
    await admin('key create --access-key other --gen-secret')
    for (const line of [
      'quota set --quota-scope user --max-objects 0',
      'quota enable --quota-scope user',
      'user suspend',
    ])
      await admin(line)
    await assert.rejects(put(), { name: 'UserSuspended' })
    await cluster.reset()
    await put()
    assert.match(await admin('user info'), /"access_key": "other"/)
    await admin('user rm --purge-data')
    await cluster.reset()
    await put()
  })

  it('fails with the cause if the next test could not write', async () => {
    const caps = (osd: string) =>
      cluster.command('auth caps', {
        entity: 'client.admin',
        caps: ['mon', 'allow *', 'mds', 'allow *', 'mgr', 'allow *', 'osd', osd],
      })
    await caps('allow r')
    await assert.rejects(
      cluster.reset(),
      /does not work after its reset.*\n {2}RADOS in images: .*(?:permission|permitted)/i,
    )
    await caps('allow *')
    await cluster.reset()
  })

  it('sends nothing to another program that has got the port of its gateway', async () => {
    await cluster.kill('rgw')
    let connections = 0
    const other = createServer((socket) => socket.end(String(connections++)))
    await once(other.listen(Number(new URL(cluster.s3().endpoint).port), '127.0.0.1'), 'listening')
    try {
      await assert.rejects(run(cluster, 'bin/monclave', 'reset-s3'), /rgw is not running/)
      await assert.rejects(cluster.reset(), /gateway's port \d+ is not available/)
      assert.equal(connections, 0)
    } finally {
      other.close()
    }
    await cluster.reset()
  })

  it('takes a bucket in the region of its variables', async () => {
    const CreateBucketConfiguration = { LocationConstraint: cluster.env['AWS_REGION'] as 'EU' }
    await s3.createBucket({ Bucket: 'regional', CreateBucketConfiguration })
  })

  it('shortens a long log', async () => {
    const path = (name: string): string => join(dirname(cluster.conf), name)
    appendFileSync(path('mon.a.log'), '\n'.repeat(9e6))
    await cluster.reset()
    assert.ok(statSync(path('mon.a.old.log')).size > 9e6 && statSync(path('mon.a.log')).size < 1e6)
  })

  it('is found through monclave env, even while the program that runs it is blocked', () => {
    const env = { PATH: process.env['PATH'], AWS_PROFILE: 'other', CEPH_ARGS: '--id other' }
    const sh = (script: string) =>
      execFileSync('sh', ['-ec', script, dirname(cluster.conf)], { env }).toString()
    assert.equal(
      sh('eval "$(bin/monclave env -d "$0")"; echo $AWS_PROFILE $CEPH_ARGS $AWS_ENDPOINT_URL $(ceph fsid)'),
      `${cluster.s3().endpoint} ${cluster.fsid}\n`,
    )
    assert.match(sh('bin/monclave reset-s3 -d "$0"; bin/monclave status -d "$0"'), /^S3 +http/m)
    const json = JSON.parse(sh('bin/monclave env --json -d "$0"')) as Record<string, string>
    assert.deepEqual(
      [json['CEPH_CONF'], json['CEPH_ARGS'], json['AWS_ENDPOINT_URL']],
      [cluster.conf, '', cluster.s3().endpoint],
    )
  })
})

describe('an OSD that osd stop is about to end', () => {
  it('is started by a reset, although it gets newer maps with that order', async function () {
    if (!haveCeph()) this.skip()
    const osds = { osds: 1, osdStore: 'bluestore', osdSize: '1G' } as const
    await using cluster = await startCluster({ monitors: 1, managers: 0, pools: ['p'], ...osds })
    cluster.pause('osd.0')
    await cluster.command('osd stop', { ids: ['0'] })
    await cluster.command('osd set', { key: 'noscrub' })
    await cluster.reset()
    await cluster.waitClean(0)
  })
})

describe('a cluster that keeps few osdmaps', () => {
  it('trims them during a reset, and is not left with a forced limit', async function () {
    if (!haveCeph()) this.skip()
    const options = { mon_min_osdmap_epochs: 5, paxos_service_trim_min: 2, mon_tick_interval: 1 }
    await using cluster = await startCluster({ monitors: 1, osds: 1, managers: 0, pools: ['p'], options })
    for (let i = 0; i < 20; i++)
      await cluster.command(i % 2 === 0 ? 'osd set' : 'osd unset', { key: 'noscrub' })
    await cluster.reset()
    assert.ok((await cluster.client.getVersion('osdmap')).oldest > 15)
    assert.match(
      await run(cluster, 'bin/monclave', 'ceph', 'tell', 'mon.a', 'config', 'get', 'mon_osd_force_trim_to'),
      /"0"/,
    )
  })
})

describe('a kept cluster that is stopped during a reset', () => {
  it('finishes it at its next start, despite the faults that were left', async function () {
    if (!haveCeph()) this.skip()
    using folder = mkdtempDisposableSync(join(tmpdir(), 'interrupted-'))
    const options = { folder: folder.path, monitors: 1, managers: 0, metadataServers: 1, osdSize: '1G' }
    const first = await startCluster({ ...options, pools: ['p'], rgw: { buckets: ['data'] } })
    await new S3(first.s3()).putObject({ Bucket: 'data', Key: 'k', Body: 'v' })
    await run(first, 'radosgw-admin', 'user', 'suspend', '--uid', 'test')
    for (const line of [
      'osd blocklist add 127.0.0.1',
      'osd set noup',
      'osd crush reweight osd.0 0',
      'fs fail cephfs',
    ])
      await run(first, 'bin/monclave', 'ceph', ...line.split(' '))
    const interrupted = assert.rejects(first.reset(), /its next start finishes the reset/)
    while (!existsSync(join(folder.path, 'monclave.resetting'))) await setImmediate()
    await Promise.all([first.stop(), interrupted])
    await using second = await startCluster({ folder: folder.path, rgw: { buckets: ['data'] } })
    assert.equal((await new S3(second.s3()).listObjectsV2({ Bucket: 'data' })).KeyCount, 0)
    assert.deepEqual([await faultsOf(second), await run(second, 'rados', '-p', 'p', 'ls')], [[], ''])
  })
})

describe('a simulation', () => {
  it('is not clean just after a change that moves data, and is as at first after a reset', async function () {
    if (!haveCeph()) this.skip()
    await using cluster = await startCluster({ monitors: 1, simulate: 12 })
    await cluster.waitClean()
    await cluster.command('osd set', { key: 'nobackfill' })
    await cluster.command('osd crush reweight', { name: 'osd.1', weight: 0 })
    await assert.rejects(cluster.waitClean(1), /not all PGs are clean/)
    await cluster.simulation.stop('osd.2')
    assert.deepEqual(await faultsOf(cluster), [
      '1 of the simulated OSDs is stopped',
      'the flag nobackfill is set',
    ])
    await cluster.reset()
    assert.deepEqual([await faultsOf(cluster), (await cluster.simulation.status()).up], [[], 12])
    await cluster.waitClean(0)
  })
})

describe('a cluster with Ceph’s own monitor', () => {
  it('has the same daemons and calls, and names what needs Monclave’s', async function () {
    if (!haveCeph()) this.skip()
    const options = { paxos_propose_interval: 0.05 }
    // As under npx.
    const { PATH = '' } = process.env
    process.env['PATH'] = `${join(process.cwd(), 'bin')}:${PATH}`
    await using cluster = await startCluster({
      cephMon: true,
      monitors: 1,
      osds: 1,
      managers: 0,
      pools: ['p'],
      options,
    }).finally(() => (process.env['PATH'] = PATH))
    assert.match(
      await run(cluster, 'sh', '-c', 'readlink /proc/$(cat "${CEPH_CONF%/*}/mon.a.pid")/exe'),
      /ceph-mon|ld-linux/,
    )
    assert.equal(statSync(join(dirname(cluster.conf), 'mon.a')).mode & 0o777, 0o700)
    await run(cluster, 'rados', '-p', 'p', 'put', 'object', '/etc/passwd')
    // These, and the commands that undo them, have whole numbers where Ceph expects a fraction.
    await cluster.command('osd reweight', { id: 0, weight: 0 })
    await cluster.command('osd crush reweight', { name: 'osd.0', weight: 0 })
    await cluster.kill('a')
    await cluster.reset()
    assert.equal(await run(cluster, 'rados', '-p', 'p', 'ls'), '')
    assert.equal((await cluster.command('status')).health.status, 'HEALTH_OK')
    await assert.rejects(
      startCluster({ cephMon: true, inProcess: true }),
      /^Error: inProcess needs Monclave’s/,
    )
    await assert.rejects(cluster.partition(['a'], []), /partition needs Monclave’s/)
    const trash = ['run', '--ceph-mon', '--set', 'monclave_pool_trash=1', '--', 'true']
    await assert.rejects(
      run(cluster, 'bin/monclave', ...trash),
      /the option monclave_pool_trash needs Monclave’s/,
    )
  })
})
