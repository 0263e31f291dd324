/** Tests a cluster that a program starts with Ceph's own daemons, whose data must still exist at the next start. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { isInstalled } from '#toolkit/launch/ceph/ceph-programs.ts'
import { invocationOf, pluginsOf } from '#toolkit/launch/ceph/ceph-root.ts'
import { decodeOsdMap, placeOfObject } from '#toolkit/library/map.ts'
import { startCluster, type Cluster } from '#toolkit/library/monclave.ts'
import { pollUntil } from '#toolkit/library/quorum.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { askS3 } from '#test/ceph/support/s3-client.ts'

const PORT = firstPort(import.meta.filename)

describe('startCluster with an OSD and a manager', () => {
  let directory = ''
  let cluster: Cluster | undefined

  const rados = (...args: readonly string[]): string =>
    execFileSync('rados', ['-c', cluster!.conf, '-p', 'data', ...args], { encoding: 'utf8' })

  const access = () => {
    const {
      AWS_ENDPOINT_URL: url = '',
      AWS_ACCESS_KEY_ID: key = '',
      AWS_SECRET_ACCESS_KEY: secret = '',
    } = cluster!.env
    return { url, key, secret }
  }

  before(function () {
    if (!haveCeph()) this.skip()
    directory = mkdtempSync(join(tmpdir(), 'library-'))
  })

  after(async () => {
    await cluster?.stop()
    if (directory !== '') rmSync(directory, { recursive: true, force: true })
  })

  it('resolves when the OSD is up and the manager is available', async () => {
    cluster = await startCluster({
      monitors: 1,
      osds: 1,
      managers: 1,
      rgw: true,
      pools: ['data'],
      folder: directory,
      portBase: PORT,
    })
    const { osdmap, mgrmap } = await cluster.command('status')
    assert.deepEqual([osdmap.num_up_osds, osdmap.num_in_osds, mgrmap.available], [1, 1, true])
    assert.equal(readFileSync(join(directory, 'osd.0/type'), 'utf8').trim(), 'bluestore')
    await askS3(access(), 'PUT', '/bucket')
    rados('put', 'object', cluster.conf)
  })

  it('has the admin API, and listens only on loopback', async () => {
    assert.match(await askS3(access(), 'GET', '/admin/metadata/user'), /"test"/)
    const pids = readdirSync(directory).flatMap((name) =>
      name.endsWith('.pid') ? readFileSync(join(directory, name), 'utf8').trim() : [],
    )
    const sockets = execFileSync('ss', ['-Hltnp'], { encoding: 'utf8' }).split('\n')
    const ours = sockets.filter((line) => pids.some((pid) => line.includes(`pid=${pid},`)))
    assert.ok(ours.some((line) => line.includes('ceph-osd')))
    assert.deepEqual(
      ours.filter((line) => !line.includes(' 127.0.0.1:')),
      [],
    )
  })

  it('takes the commands of the manager’s modules from monclave ceph, which lists them too', () => {
    const ceph = (...words: readonly string[]): string =>
      execFileSync('bin/monclave', ['ceph', '-d', directory, ...words], { encoding: 'utf8' })
    ceph('balancer', 'mode', 'none')
    assert.match(ceph('balancer', 'status'), /"mode": "none"/)
    assert.match(ceph('-h', 'balancer'), /^balancer status$/m)
  })

  it('provides an osdmap in which placeOfObject finds the same OSDs as `osd map`', async () => {
    const said = await cluster!.command('osd map', { pool: 'data', object: 'object', format: 'json' })
    const { pgid, acting } = JSON.parse(said) as { readonly pgid: string; readonly acting: readonly number[] }
    const map = decodeOsdMap(await cluster!.client.commandBytes('osd getmap'))
    assert.deepEqual(placeOfObject(map, 'data', 'object'), { pg: pgid, osds: acting, primary: acting[0] })
  })

  it('starts the daemons again with their data if it is given the same directory', async () => {
    await cluster!.stop()
    cluster = await startCluster({ folder: directory, inProcess: true })
    assert.equal(rados('ls').trim(), 'object')
    assert.match(await askS3(access(), 'GET', '/'), /<Name>bucket</)
  })

  it('can enable the manager module mirroring', async () => {
    await cluster!.command('mgr module enable', { module: 'mirroring' })
    await assert.rejects(cluster!.command('mgr module enable', { module: 'zabbix' }), /do not support module/)
  })

  it('runs the release of its daemons, with S3 over TLS, and restarts them one by one', async function () {
    const cephRoot = join(import.meta.dirname, '../../../../.cache/ceph-root/forky')
    if (!existsSync(cephRoot)) this.skip()
    await cluster!.stop()
    const alt = { accessKeyId: 'ALT', secretAccessKey: 'a/l+t' }
    const users = [{ name: 'alt', accessKey: alt.accessKeyId, secretKey: alt.secretAccessKey }]
    const rgw = { port: PORT + 10, tls: true, accessKey: 'MAIN', secretKey: "it's", buckets: ['data'], users }
    const options = { 'mgr/balancer/mode': 'crush-compat' }
    cluster = await startCluster({ monitors: 1, rgw, cephRoot, portBase: PORT, options })
    assert.equal((await cluster.command('status')).health.status, 'HEALTH_OK')
    assert.match(await cluster.command('balancer status'), /crush-compat/)
    assert.match(await cluster.command('version'), /version 20\./)
    const { AWS_ENDPOINT_URL: url, AWS_SECRET_ACCESS_KEY: secret } = cluster.env
    assert.deepEqual([url, secret], [`https://127.0.0.1:${rgw.port}`, rgw.secretKey])
    const s3 = new S3Client(cluster.s3())
    const object = {
      Bucket: 'data',
      Key: 'k',
      SSECustomerAlgorithm: 'AES256',
      SSECustomerKey: 'k'.repeat(32),
    }
    await s3.send(new PutObjectCommand({ ...object, Body: 'text' }))
    const asAlt = new S3Client({ ...cluster.s3(), credentials: alt })
    await assert.rejects(asAlt.send(new GetObjectCommand(object)), { name: 'AccessDenied' })

    // The manager executes itself anew for a module.
    await cluster.command('mgr module enable', { module: 'stats' })
    for (const name of ['osd.0', 'rgw']) {
      await cluster.kill(name)
      await cluster.start(name)
    }
    assert.equal(await (await s3.send(new GetObjectCommand(object))).Body?.transformToString(), 'text')
    const hasModule = () => cluster!.command('fs perf stats').then(Boolean, () => false)
    assert.ok(await pollUntil(hasModule, 120_000))

    const script = `import boto3, os
token = boto3.client('sts', endpoint_url=os.environ['AWS_ENDPOINT_URL']).get_session_token()
print(*token['Credentials'])`
    const env = { ...process.env, ...cluster.env }
    assert.match(execFileSync('/usr/bin/python3', ['-c', script], { env, encoding: 'utf8' }), /SessionToken/)
    assert.match(execFileSync('rados', ['--version'], { env, encoding: 'utf8' }), /version 20\./)
    execFileSync('ceph-erasure-code-tool', ['test-plugin-exists', 'jerasure'], { env })
  })

  it('gives Java a trust store with the cluster’s authority and the system’s', function () {
    if (cluster?.s3().requestHandler.httpsAgent.ca === undefined || !isInstalled('keytool')) this.skip()
    const [, store = ''] = /trustStore=(\S+)$/.exec(cluster.env['JAVA_TOOL_OPTIONS']!)!
    const list = execFileSync('keytool', ['-list', '-rfc', '-keystore', store, '-storepass', 'changeit'], {
      maxBuffer: 1 << 24,
    })
    const listed = String(list).replace(/\s/g, '')
    const wanted = readFileSync(cluster.env['SSL_CERT_FILE']!, 'utf8').replace(/\s/g, '').split('-----')
    assert.deepEqual([wanted.length > 100, wanted.filter((part) => !listed.includes(part))], [true, []])
  })

  for (const suite of ['trixie', 'forky'])
    it(`can load every plugin of the release fetched from ${suite} into an OSD`, function () {
      const root = join(import.meta.dirname, '../../../../.cache/ceph-root', suite)
      if (!existsSync(root)) this.skip()
      const plugins = pluginsOf(root)
      for (const name of ['libceph_zlib', 'libceph_lz4', 'libec_jerasure', 'libcls_rgw'])
        assert.ok(
          plugins.some((path) => basename(path).startsWith(name)),
          name,
        )
      const [loader = '', ...args] = invocationOf(root, ['ceph-osd', '--version']).command
      for (const plugin of plugins) {
        const { status, stderr } = spawnSync(loader, ['--preload', plugin, ...args], {
          env: { LD_BIND_NOW: '1' },
        })
        assert.deepEqual([plugin, status, String(stderr)], [plugin, 0, ''])
      }
    })

  it('rejects at once with the log of a daemon that fails, and keeps only the logs', async () => {
    const error = await startCluster({
      monitors: 1,
      osds: 1,
      managers: 0,
      osdStore: 'bluestore',
      osdSize: '100M',
    }).then(String, String)
    const [, log = ''] =
      /could not be created; from (.*):\n.*allocation failed/.exec(error) ?? assert.fail(error)
    assert.deepEqual(
      readdirSync(dirname(log)).filter((name) => !name.endsWith('.log')),
      ['kept-after-failure'],
    )
    assert.ok(existsSync(log))
    rmSync(dirname(log), { recursive: true })
  })

  it('stores objects without a manager, also erasure-coded, and lets a temporary cluster delete its pool', async () => {
    await cluster!.stop()
    cluster = await startCluster({ monitors: 1, osds: 3, managers: 0, pools: ['data'], portBase: PORT })
    await cluster.command('osd pool create', { pool: 'coded', pg_num: 1, pgp_num: 1, pool_type: 'erasure' })
    execFileSync('rados', ['-c', cluster.conf, '-p', 'coded', 'put', 'object', cluster.conf], {
      timeout: 120_000,
    })
    rados('put', 'object', cluster.conf)
    await cluster.command('osd pool rm', { pool: 'data', pool2: 'data', yes_i_really_really_mean_it: true })
  })
})
