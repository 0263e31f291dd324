/** One cluster for many tests. MONCLAVE_ROUNDS sets their number, and MONCLAVE_SEED the faults. */
import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { S3 } from '@aws-sdk/client-s3'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const ROUNDS = Number(process.env['MONCLAVE_ROUNDS'] ?? 20)
const SEED = process.env['MONCLAVE_SEED'] ?? '1'
/** The first rounds together write more than the OSD holds. The later ones write just more than the gateway deletes at once. */
const [LARGE_ROUNDS, LARGE_BYTES, SMALL_BYTES] = [20, 55e6, 5e6]
/** Caches, histories and logs fill up to their limits, in MB. These bounds do not depend on the number of rounds. */
const MB_MAX = {
  stored: 30,
  files: 400,
  launcher: 1000,
  'mon.a': 500,
  'osd.0': 1500,
  rgw: 700,
  'mds.a': 300,
  'mgr.x': 700,
}

const FAULTS: readonly ((cluster: Cluster) => unknown)[] = [
  ...['a', 'osd.0', 'rgw', 'mds.a'].flatMap((name) => [
    (cluster: Cluster) => cluster.kill(name),
    (cluster: Cluster) => cluster.pause(name),
  ]),
  (cluster) => cluster.slow('osd.0', 1),
  (cluster) => cluster.full(),
  (cluster) => cluster.command('osd set', { key: 'pause' }),
  (cluster) => cluster.command('osd out', { ids: ['0'] }),
]

const WRITE_IMAGE_AND_FILE = `
import cephfs, rados, rbd
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("rbd") as pool:
    rbd.RBD().create(pool, "disk", 1 << 22)
    with rbd.Image(pool, "disk") as image:
        image.write(b"x" * (1 << 20), 0)
        image.create_snap("first")
    fs = cephfs.LibCephFS(rados_inst=cluster)
    fs.mount()
    file = fs.open("file", "w", 0o600)
    fs.write(file, b"x" * (1 << 20), 0)
    fs.fsync(file, 0)
    fs.shutdown()`

const megabytesOf = ({ conf, env }: Cluster): typeof MB_MAX => {
  const directory = dirname(conf)
  const output = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { env: { ...process.env, ...env }, encoding: 'utf8' })
  const pidOf = (program: string): string =>
    output('pgrep', '-P', String(process.pid), '-f', `${program}.*${directory}`)
  // Without the pages of files, which the kernel drops at will.
  const resident = (pid: string): number =>
    [...readFileSync(`/proc/${pid.trim()}/status`, 'utf8').matchAll(/(?:RssAnon|VmSwap):\s*(\d+)/g)].reduce(
      (sum, [, kilobytes]) => sum + Number(kilobytes),
      0,
    ) >> 10
  const counters = output('bin/monclave', 'daemon', join(directory, 'ceph-osd.0.asok'), 'perf', 'dump')
  return {
    stored: Number(/"(?:bluestore_)?allocated": (\d+)/.exec(counters)![1]) >> 20,
    // The OSD's device is a file of a fixed size.
    files: parseInt(output('du', '-sm', '--exclude=block', directory)),
    launcher: resident('self'),
    'mon.a': resident(readFileSync(join(directory, 'mon.a.pid'), 'utf8')),
    'osd.0': resident(pidOf('ceph-osd')),
    rgw: resident(pidOf('radosgw')),
    'mds.a': resident(pidOf('ceph-mds')),
    'mgr.x': resident(pidOf('ceph-mgr')),
  }
}

describe('a cluster with RBD, CephFS, S3, an OSD of 1 GB and default options', function () {
  this.timeout(300_000 + ROUNDS * 30_000)

  it(`lasts for ${ROUNDS} rounds of a write, a fault and a reset, with the seed ${SEED}`, async function () {
    if (!haveCeph()) this.skip()
    await using cluster = await startCluster({
      monitors: 1,
      metadataServers: 1,
      osdStore: 'bluestore',
      osdSize: '1G',
      pools: ['rbd:rbd'],
      rgw: { buckets: ['data'] },
    })
    const s3 = new S3(cluster.s3())
    const bytes = randomBytes(LARGE_BYTES)
    for (let round = 1; round <= ROUNDS; round++) {
      assert.equal((await s3.listObjectsV2({ Bucket: 'data' })).KeyCount, 0)
      const Body = round <= LARGE_ROUNDS ? bytes : bytes.subarray(0, SMALL_BYTES)
      await s3.putObject({ Bucket: 'data', Key: `round ${round}`, Body })
      await promisify(execFile)('/usr/bin/python3', ['-c', WRITE_IMAGE_AND_FILE], {
        env: { ...process.env, ...cluster.env },
      })
      await FAULTS[createHash('sha256').update(`${SEED} ${round}`).digest().readUInt32LE() % FAULTS.length]!(
        cluster,
      )
      await cluster.reset()
      if (round % Math.ceil(ROUNDS / 10) !== 0) continue
      const sizes = megabytesOf(cluster)
      const { length } = await cluster.client.commandBytes('osd getmap')
      console.log(
        `      round ${round}, osdmap of ${length} bytes, MB: ${Object.entries(sizes)
          .map((entry) => entry.join(' '))
          .join(', ')}`,
      )
      for (const name of Object.keys(sizes) as (keyof typeof sizes)[])
        assert.ok(sizes[name] < MB_MAX[name], name)
    }
    // By default a monitor keeps 500, and trims when it has 250 more.
    const { oldest, newest } = await cluster.client.getVersion('osdmap')
    assert.ok(newest - oldest < 900, `the monitor has the osdmaps ${oldest} to ${newest}`)
  })
})
