/** One cluster for many tests. MONCLAVE_ROUNDS sets their number, and MONCLAVE_SEED the faults. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { haveCeph } from '../support/real-mon.ts'

const ROUNDS = Number(process.env['MONCLAVE_ROUNDS'] ?? 20)
const SEED = process.env['MONCLAVE_SEED'] ?? '1'
/** The first rounds together write more than the OSD holds. The later ones write just more than the gateway deletes at once. */
const [LARGE_ROUNDS, LARGE_BYTES, SMALL_BYTES] = [20, 55e6, 5e6]
/** Caches, histories and logs fill up to their limits, in MB. These bounds do not depend on the number of rounds. */
const MB_MAX = { stored: 30, files: 400, launcher: 1000, 'mon.a': 500, 'osd.0': 1500, rgw: 700 }

const FAULTS: readonly ((cluster: Cluster) => unknown)[] = [
  ...['a', 'osd.0', 'rgw'].flatMap((name) => [
    (cluster: Cluster) => cluster.kill(name),
    (cluster: Cluster) => cluster.pause(name),
  ]),
  (cluster) => cluster.slow('osd.0', 1),
  (cluster) => cluster.full(),
  (cluster) => cluster.command('osd set', { key: 'pause' }),
  (cluster) => cluster.command('osd out', { ids: ['0'] }),
]

const megabytesOf = ({ conf, env }: Cluster): typeof MB_MAX => {
  const directory = dirname(conf)
  const output = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { env: { ...process.env, ...env }, encoding: 'utf8' })
  const pidOf = (program: string): string =>
    output('pgrep', '-P', String(process.pid), '-f', `${program}.*${directory}`)
  const resident = (pid: string): number =>
    Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid.trim()}/status`, 'utf8'))![1]) >> 10
  const counters = output('bin/monclave', 'daemon', join(directory, 'ceph-osd.0.asok'), 'perf', 'dump')
  return {
    stored: Number(/"(?:bluestore_)?allocated": (\d+)/.exec(counters)![1]) >> 20,
    // The OSD's device is a file of a fixed size.
    files: parseInt(output('du', '-sm', '--exclude=block', directory)),
    launcher: process.memoryUsage.rss() >> 20,
    'mon.a': resident(readFileSync(join(directory, 'mon.a.pid'), 'utf8')),
    'osd.0': resident(pidOf('ceph-osd')),
    rgw: resident(pidOf('radosgw')),
  }
}

describe('a cluster with an OSD of 1 GB', function () {
  this.timeout(300_000 + ROUNDS * 30_000)

  it(`lasts for ${ROUNDS} rounds of a write, a fault and a reset, with the seed ${SEED}`, async function () {
    if (!haveCeph()) this.skip()
    // Short histories, so that a few rounds show that they are trimmed.
    const options = { mon_min_osdmap_epochs: 20, paxos_service_trim_min: 10, mon_tick_interval: 1 }
    const rgw = { buckets: ['data'] }
    await using cluster = await startCluster({
      monitors: 1,
      managers: 0,
      osdStore: 'bluestore',
      osdSize: '1G',
      rgw,
      options,
    })
    const s3 = new S3(cluster.s3())
    const bytes = randomBytes(LARGE_BYTES)
    for (let round = 1; round <= ROUNDS; round++) {
      assert.equal((await s3.listObjectsV2({ Bucket: 'data' })).KeyCount, 0)
      const Body = round <= LARGE_ROUNDS ? bytes : bytes.subarray(0, SMALL_BYTES)
      await s3.putObject({ Bucket: 'data', Key: `round ${round}`, Body })
      await FAULTS[createHash('sha256').update(`${SEED} ${round}`).digest().readUInt32LE() % FAULTS.length]!(
        cluster,
      )
      await cluster.reset()
      if (round % Math.ceil(ROUNDS / 10) !== 0) continue
      const sizes = megabytesOf(cluster)
      console.log(
        `      round ${round}, MB: ${Object.entries(sizes)
          .map((entry) => entry.join(' '))
          .join(', ')}`,
      )
      for (const name of Object.keys(sizes) as (keyof typeof sizes)[])
        assert.ok(sizes[name] < MB_MAX[name], name)
    }
    const { oldest, newest } = await cluster.client.getVersion('osdmap')
    assert.ok(newest - oldest < 80, `the monitor has the osdmaps ${oldest} to ${newest}`)
  })
})
