/** Tests a cluster that a program starts with Ceph's own daemons, whose data must still exist at the next start. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodeOsdMap, placeOfObject } from '../../src/library/map.ts'
import { startCluster, type Cluster } from '../../src/library/monclave.ts'
import { firstPort } from './ports.ts'
import { haveCeph } from './real-mon.ts'
import { askS3 } from './s3-client.ts'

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
    await askS3(access(), 'PUT', '/bucket')
    rados('put', 'object', cluster.conf)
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

  it('serves S3 with the newest release', async function () {
    const cephRoot = join(import.meta.dirname, '../../.cache/ceph-root/forky')
    if (!existsSync(cephRoot)) this.skip()
    await cluster!.stop()
    cluster = await startCluster({
      monitors: 1,
      managers: 0,
      rgw: true,
      cephRoot,
      options: { monclave_release: 'tentacle' },
      portBase: PORT,
    })
    await askS3(access(), 'PUT', '/newest')
    assert.match(await askS3(access(), 'GET', '/'), /<Name>newest</)
  })

  it('stores objects without a manager, and lets a temporary cluster delete its pool', async () => {
    await cluster!.stop()
    cluster = await startCluster({ monitors: 1, osds: 1, managers: 0, pools: ['data'], portBase: PORT })
    rados('put', 'object', cluster.conf)
    await cluster.command('osd pool rm', { pool: 'data', pool2: 'data', yes_i_really_really_mean_it: true })
  })
})
