/** Rebuilds the monitor of a cluster that has all that makes a rebuild hard, with the newest release of Ceph and its own monitor. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { askS3 } from '#test/ceph/support/s3-client.ts'
import { LostCluster } from './lost-cluster.ts'

const PORT = firstPort(import.meta.filename)
const S3 = { url: `http://127.0.0.1:${PORT + 20}`, key: 'key', secret: 'secret' }
const SETTINGS = [
  'mon min osdmap epochs = 5',
  'paxos service trim min = 2',
  'osd beacon report interval = 3',
  'osd map cache size = 10',
  'osd pg epoch persisted max stale = 2',
  'osd pg stat report interval max epochs = 2',
  'osd pg stat report interval max seconds = 2',
  'mgr stats period = 1',
  'rgw gc max objs = 1',
  'rgw lc max objs = 1',
]
const OSDS = ['osd.0', 'osd.1', 'osd.2']
const OTHERS = ['mgr.x', 'mds.x', 'mds.y', 'mds.z']
const REBUILD = 'monclave rebuild --id a --osd *.osds --keyring *.keyring'
const ANSWERS = '--ranks home=2 --fscid home=5 --pools other=other.meta,other.data --yes'

describe('a rebuild from the OSDs of three hosts @nightly', function () {
  this.timeout(1_200_000)
  this.bail(true)
  const release = cephReleases().at(-1)
  let cluster: LostCluster
  let gateway: ChildProcess | undefined

  const files = (verb: 'write' | 'read', fs: string): string =>
    cluster.client('/usr/bin/python3', [resolve(import.meta.dirname, 'pinned-files.py'), verb, fs])
  const rbd = (line: string, input?: string): string => cluster.client('rbd', line.split(' '), input)
  const startGateway = async (): Promise<void> => {
    const args = ['-c', cluster.quorum.conf, '-f', '-n', 'client.rgw', '--keyring', cluster.at('rgw.keyring')]
    const more = [
      '--rgw-data',
      cluster.quorum.directory,
      '--rgw-frontends',
      `beast endpoint=127.0.0.1:${PORT + 20}`,
    ]
    gateway = spawn(...expectDefined(release, 'Ceph').programs('radosgw', [...args, ...more]), {
      stdio: 'ignore',
      // It aborts without the files of its locale, which the root of a newer release lacks.
      env: { ...process.env, LC_ALL: 'C' },
    })
    await cluster.until('the gateway', 'status', /rgw: +1 daemon active/)
  }
  const untilClean = (): Promise<void> =>
    cluster.until('clean PGs', 'pg stat', /^(\d+) pgs: \1 active\+clean;/)
  const clonesOn = (osd: string): readonly string[] =>
    cluster
      .shell(`ceph-objectstore-tool --data-path ${cluster.at(osd)} --no-mon-config --op list snapped`)
      .match(/"snapid":\d+/g) ?? []

  before(async function () {
    if (release === undefined) return this.skip()
    cluster = new LostCluster(PORT, release, SETTINGS)
    cluster.create([...OSDS, 'osd.3', ...OTHERS])
    cluster.shell(
      "cp keyring admin.keyring; ceph auth get-or-create client.rgw mon 'allow *' osd 'allow *' mgr 'allow rw' && ceph auth get client.rgw >rgw.keyring",
    )
    for (const pool of ['rbd', 'snaps', 'home.meta', 'home.data', 'other.meta', 'other.extra', 'other.data'])
      cluster.ceph(`osd pool create ${pool}`)
    for (const line of [
      'osd pool set snaps size 4',
      'osd erasure-code-profile set ec k=2 m=1 crush-failure-domain=osd',
      'osd pool create ec 2 2 erasure ec',
      'osd pool set ec allow_ec_overwrites true',
      'fs new home home.meta home.data',
      'fs set home max_mds 2',
      'fs new other other.meta other.data',
      'fs add_data_pool other other.extra',
    ])
      cluster.ceph(line)
    await cluster.until('three active ranks', 'fs dump', /(up:active[^]*){3}/)
    for (const fs of ['home', 'other']) files('write', fs)
    rbd('import --data-pool ec - image', 'before')
    rbd('snap create image@kept')
    rbd('bench --io-type write --io-size 6 --io-total 6 --io-threads 1 image')
    await startGateway()
    cluster.client(
      'radosgw-admin',
      'user create --uid u --display-name U --access-key key --secret-key secret'.split(' '),
    )
    await askS3(S3, 'PUT', '/bucket')
    await askS3(S3, 'PUT', '/bucket/greeting', 'hello')
  })
  after(() => {
    gateway?.kill('SIGKILL')
    if (release !== undefined) cluster.stop()
  })

  it('begins with an OSD that has missed the removal of a snapshot, in osdmaps that are trimmed', async () => {
    const put = (text: string): string =>
      cluster.client('rados', ['-p', 'snaps', 'put', 'snapped', '-'], text)
    put('old')
    cluster.ceph('osd pool mksnap snaps gone')
    put('new')
    await cluster.kill(['osd.3'])
    assert.equal(clonesOn('osd.3').length, 1)
    for (const line of ['osd out 3', 'osd pool set snaps size 3', 'osd pool rmsnap snaps gone'])
      cluster.ceph(line)
    await untilClean()
    await cluster.until('the purge', 'osd dump -f json', /"removed_snaps_queue":\[\]/)
    const purged = Number(/\d+/.exec(cluster.ceph('osd dump'))?.[0])
    const oldestOf = (osd: string): number => {
      for (const verb of ['set', 'unset']) cluster.ceph(`osd ${verb} noscrub`)
      return Number(/"oldest_map": "?(\d+)/.exec(cluster.ceph(`tell ${osd} status`))?.[1])
    }
    await until(
      'a trim',
      () => OSDS.every((osd) => oldestOf(osd) > purged),
      () => cluster.ceph('status'),
      600_000,
    )
  })

  it('exports the OSDs when a pool has just been created, and asks for what they do not tell', async () => {
    gateway?.kill('SIGKILL')
    // No OSD gets the PGs of a pool whose rule finds none.
    cluster.ceph('osd crush add-bucket empty root')
    cluster.ceph('osd crush rule create-replicated nowhere empty osd')
    cluster.ceph('osd pool create late 2 2 replicated nowhere')
    const epoch = /\d+/.exec(cluster.ceph('osd dump'))?.[0] ?? ''
    await cluster.until('an OSD with that pool', 'tell osd.0 status', new RegExp(`"newest_map": "?${epoch}`))
    cluster.destroyMonitor()
    await cluster.kill([...OSDS, ...OTHERS])
    for (const [host, osds] of ['osd.0', 'osd.1', 'osd.2 osd.3'].entries()) {
      if (host > 0) assert.match(cluster.shell(REBUILD, 1), /osd\.2: up in osdmap \d+, but not read/)
      cluster.shell(`monclave export-osds ${osds} --out host${host}.osds`)
    }
    assert.match(cluster.shell(REBUILD, 1), /file system other do not tell/)
    assert.match(cluster.shell(`${REBUILD} --pools other=none`, 1), /file system home has had several ranks/)
  })

  it('leaves no store if it is killed before its last step, and then succeeds', () => {
    for (const call of ['fdatasync:when=2', '/^rename:when=1']) {
      const only = call.includes('rename') ? `-P ${cluster.at('mon.a.restoring/data')}` : ''
      cluster.shell(
        `strace -f -o /dev/null ${only} --inject=${call}:signal=KILL ${REBUILD} ${ANSWERS}; test $? = 137`,
      )
      assert.deepEqual(
        ['mon.a', 'mon.a.restoring'].map((name) => existsSync(cluster.at(name))),
        [false, true],
      )
    }
    assert.match(cluster.shell(`${REBUILD} ${ANSWERS}`), /osdmap +epochs [1-9]\d+ to [^]*were being created/)
    cluster.quorum.start('a')
    cluster.start([...OSDS, 'osd.3', ...OTHERS])
  })

  it('has both file systems with the files of each rank, the image with its snapshot, and the bucket', async () => {
    await cluster.until('three active ranks', 'fs dump', /(up:active[^]*){3}/)
    assert.match(cluster.ceph('fs get home'), /'home' \(5\)/)
    for (const fs of ['home', 'other']) assert.equal(files('read', fs), `${fs} 0 ${fs} 1`)
    assert.equal(rbd('export image@kept -'), 'before')
    assert.notEqual(rbd('export image -'), 'before')
    await startGateway()
    assert.equal(await askS3(S3, 'GET', '/bucket/greeting'), 'hello')
  })

  it('creates the PGs of the new pool, and removes the clone from the OSD that was down', async () => {
    for (const line of [
      'osd in 3',
      'osd pool set snaps size 4',
      'osd pool set late crush_rule replicated_rule',
    ])
      cluster.ceph(line)
    cluster.client('rados', ['-p', 'late', 'put', 'object', '-'], 'text')
    await cluster.until(
      'four copies',
      'pg ls-by-pool snaps',
      /(active\+clean .*\]p\d +\[\d,\d,\d,\d\][^]*){2}/,
    )
    await untilClean()
    await cluster.kill(['osd.3'])
    assert.deepEqual(clonesOn('osd.3'), [])
  })
})
