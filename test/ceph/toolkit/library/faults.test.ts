/** What the examples of docs/faults.md do not show: a slow OSD, the refusals, the reset, and buckets as host names. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import type { Cluster } from '#toolkit/library/monclave.ts'
import { startCluster } from '#toolkit/library/start-cluster.ts'

describe('the faults of a test cluster', () => {
  let cluster: Cluster
  let s3: S3
  const alice = { tenant: 'acme', name: 'alice', accessKey: 'ALICE', secretKey: 'secret' }
  const put = (Bucket = 'data', client = s3) => client.putObject({ Bucket, Key: 'k', Body: 'v' })
  const monclave = (...words: readonly string[]) =>
    spawnSync('bin/monclave', words, { env: { ...process.env, ...cluster.env }, encoding: 'utf8' })

  before(async () => {
    const rgw = { tls: true, buckets: ['data'], users: [alice] }
    cluster = await startCluster({ monitors: 1, managers: 0, osds: 2, rgw })
    s3 = new S3(cluster.s3())
    await cluster.waitClean()
  })
  after(() => cluster.stop())

  it('serves buckets as host names, with a certificate for them', async () => {
    await s3.createBucket({ Bucket: 'later' })
    const { port } = new URL(cluster.s3().endpoint)
    const get = (host: string): string =>
      execFileSync('curl', ['-sS', `https://${host}:${port}/`], {
        env: { ...process.env, ...cluster.env },
      }).toString()
    assert.match(get('later.ceph.localhost'), /<BucketName>later</)
    assert.match(get('data.localhost'), /<BucketName>data</)
    assert.match(get('localhost'), /<ListAllMyBucketsResult/)
  })

  it('lists pools in detail, and gives the data of S3 several PGs', async () => {
    const pools = await cluster.command('osd pool ls', { detail: 'detail' })
    assert.equal(pools.find((pool) => pool.pool_name === 'default.rgw.buckets.data')?.pg_num, 8)
    assert.ok((await cluster.command('osd pool ls')).includes('default.rgw.buckets.data'))
  })

  it('delays writes while the OSDs are slow', async () => {
    for (const osd of ['osd.0', 'osd.1']) await cluster.slow(osd, 0.2)
    const startedMs = performance.now()
    for (let i = 0; i < 5; i++) await put()
    // Each write needs at least two requests. Ten delays add up to less than this once in 400 million runs.
    assert.ok(performance.now() - startedMs > 250)
    for (const osd of ['osd.0', 'osd.1']) assert.equal(monclave('slow', osd, '0').status, 0)
  })

  it('restores the ratios that a full cluster had, however often it is told', async () => {
    await cluster.command('osd set-nearfull-ratio', { ratio: 0.7 })
    const ratios = (): readonly string[] =>
      monclave('ceph', 'osd', 'dump').stdout.match(/^\w*full_ratio .*/gm) ?? []
    const before = ratios()
    for (const isFull of [true, true, false, false]) await cluster.full(isFull)
    assert.deepEqual([before.length, ratios()], [3, before])
    await put()
  })

  it('deletes the buckets of all users, also with locked versions and unfinished uploads', async () => {
    const credentials = { accessKeyId: alice.accessKey, secretAccessKey: alice.secretKey }
    const other = new S3({ ...cluster.s3(), credentials })
    await other.createBucket({ Bucket: 'locked', ObjectLockEnabledForBucket: true })
    await put('locked', other)
    await other.putObjectLegalHold({ Bucket: 'locked', Key: 'k', LegalHold: { Status: 'ON' } })
    await s3.createMultipartUpload({ Bucket: 'data', Key: 'upload' })
    await cluster.resetS3()
    const namesOf = async (client: S3) => ((await client.listBuckets()).Buckets ?? []).map(({ Name }) => Name)
    assert.deepEqual([await namesOf(s3), await namesOf(other)], [['data'], []])
    assert.equal((await s3.listObjectsV2({ Bucket: 'data' })).KeyCount, 0)
  })

  it('says why a call cannot reach its goal', async () => {
    await assert.rejects(cluster.slow('rgw', 1), /only an OSD can be slow.*osd\.0, osd\.1$/)
    await assert.rejects(cluster.slow('osd.0', 61), /0 to 60 seconds, not 61/)
    await assert.rejects(cluster.partition(['osd.0'], ['a']), /a monitor called osd\.0, one of a, found/)
    assert.match(monclave('slow', 'osd.0', '1s').stderr, /'1s' is not a number of seconds/)
    await cluster.kill('osd.1')
    assert.throws(() => cluster.pause('osd.1'), /osd\.1 is not running/)
    await assert.rejects(cluster.resume('osd.1'), /osd\.1 is not running/)
    await assert.rejects(cluster.waitClean(1), /not all PGs are clean after 1 s: .*osd\.1/)
    await cluster.start('osd.1')
    await cluster.waitClean()
  })
})

describe('a kept cluster that was full when it stopped', () => {
  it('takes writes after its next start', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'full-'))
    const start = (): Promise<Cluster> =>
      startCluster({ folder, monitors: 1, managers: 0, osds: 1, rgw: { buckets: ['data'] } })
    let cluster = await start()
    try {
      await cluster.full()
      await cluster.stop()
      cluster = await start()
      const s3 = new S3(cluster.s3())
      await s3.putObject({ Bucket: 'data', Key: 'k', Body: 'v' })
      assert.equal((await s3.listObjectsV2({ Bucket: 'data' })).KeyCount, 1)
    } finally {
      await cluster.stop()
      rmSync(folder, { recursive: true })
    }
  })
})
