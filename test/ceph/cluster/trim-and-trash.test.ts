/** Two things that only real OSDs can show: why old osdmaps are kept, and that a pool in the trash keeps its objects. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { judgeTimes } from '../support/disaster-tools.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const METRICS_PORT = PORT + 20
const OSDS = ['0', '1', '2']
const KEPT = 20
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd pool default size = 3',
  'osd pool default pg autoscale mode = off',
  `mon min osdmap epochs = ${KEPT}`,
  'paxos service trim min = 5',
  'osd beacon report interval = 2',
  // Otherwise an OSD that keeps its data in memory does not save it.
  'osd fast shutdown = false',
  'osd mon shutdown timeout = 1',
  '[mon.a]',
  `monclave metrics addr = 127.0.0.1:${METRICS_PORT}`,
]

/** Prints how many of a thousand objects of the pool `photos` are as they should be; writes them first if asked to. */
const THOUSAND = `
import hashlib, rados, sys
with rados.Rados(conffile=sys.argv[1]) as cluster, cluster.open_ioctx('photos') as pool:
    objects = {str(i): hashlib.sha256(bytes(i)).digest() * 10 for i in range(1000)}
    for name, data in objects.items() if sys.argv[2] == 'write' else []: pool.write_full(name, data)
    print(sum(pool.read(name) == data for name, data in objects.items()))
`

describe('a cluster with three OSDs', () => {
  let cluster: QuorumCluster
  let daemons: Daemons
  const ok = (line: string): string => cluster.ok(line.split(' '))
  const python = (...args: readonly string[]): string =>
    execFileSync('/usr/bin/python3', args, { encoding: 'utf8' })
  const thousand = (what: 'write' | 'read'): number => Number(python('-c', THOUSAND, cluster.conf, what))
  const makeEpochs = (count: number): void =>
    void python(
      join(import.meta.dirname, '../../../tools/bench/load.py'),
      cluster.conf,
      'flag',
      `${count}x`,
      '1',
    )
  const metrics = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${METRICS_PORT}/metrics`)).text()
  const health = (): string => ok('health detail')
  const kept = (): number => {
    const [first = 0, last = 0] = [...ok('report').matchAll(/"osdmap_(?:first|last)_committed": (\d+)/g)].map(
      ([, n]) => Number(n),
    )
    return last - first + 1
  }
  const untilTrimmed = (): Promise<void> => until('few osdmaps', () => kept() <= 2 * KEPT, health)
  const untilUp = (count: number): Promise<void> =>
    until(`${count} up`, () => ok('osd stat').includes(` ${count} up`), health)
  const stop = async (id: string): Promise<void> => {
    daemons.kill('osd', id, 'SIGTERM')
    await daemons.ended('osd', id)
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    await waitForQuorum(cluster)
    daemons = new Daemons(cluster)
    // Without a manager, OSDs do not say when their groups were clean.
    daemons.make('mgr', 'x')
    daemons.start('mgr', 'x')
    for (const id of OSDS) {
      daemons.makeOsd(id)
      daemons.start('osd', id)
    }
    await untilUp(3)
    ok('osd pool create photos 4')
    assert.equal(thousand('write'), 1000)
  })

  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('trims its osdmaps despite intervening elections', async () => {
    for (let round = 0; round < 3; round++) {
      makeEpochs(4 * KEPT)
      for (const word of ['exit', 'enter']) ok(`--admin-daemon ${cluster.adminSocket('c')} quorum ${word}`)
      await untilTrimmed()
    }
  })

  it('names the stopped OSD that prevents trimming, in health, report and metrics, until it is back', async () => {
    await stop('1')
    makeEpochs(10 * KEPT)
    const sentence = /osd\.1 is down and in/
    await until('the reason', () => sentence.test(health()), health)
    assert.match(ok('report'), sentence)
    assert.match(await metrics(), /^monclave_osdmap_trim_held\{cause="osd"\} 1$/m)
    daemons.start('osd', '1')
    const began = performance.now()
    await untilTrimmed()
    await until('no warning', () => !health().includes('NOT_TRIMMED'), health)
    judgeTimes('trimmed', [performance.now() - began], 60_000)
    assert.doesNotMatch(await metrics(), /^monclave_osdmap_trim_held.* 1$/m)
  })

  it('keeps a pool in the trash across a new pool of the same name, a restart of all OSDs and a leader change', async () => {
    ok('config set mon monclave_pool_trash 3600')
    const { stderr } = cluster.ceph('osd pool rm photos photos --yes-i-really-really-mean-it'.split(' '))
    const trashed = /\.trash\.\d+\.photos/.exec(stderr)?.[0] ?? stderr
    ok('osd pool create photos 1')
    await Promise.all(OSDS.map(stop))
    cluster.kill('a')
    for (const id of OSDS) daemons.start('osd', id)
    await untilUp(3)
    assert.notEqual(cluster.ceph(['osd', 'pool', 'rename', trashed, 'photos']).code, 0)
    ok('osd pool rename photos namesake')
    ok(`osd pool rename ${trashed} photos`)
    assert.equal(thousand('read'), 1000)
  })
})
