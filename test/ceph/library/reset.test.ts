/** `reset`, `status` and `env`: what a failed test may leave is shown, and is gone after a reset. */
import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { appendFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { S3 } from '@aws-sdk/client-s3'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { haveCeph } from '../support/real-mon.ts'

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
    const json = JSON.parse(sh('bin/monclave env --json -d "$0"')) as Record<string, string>
    assert.deepEqual(
      [json['CEPH_CONF'], json['CEPH_ARGS'], json['AWS_ENDPOINT_URL']],
      [cluster.conf, '', cluster.s3().endpoint],
    )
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
    await run(cluster, 'rados', '-p', 'p', 'put', 'object', '/etc/passwd')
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
