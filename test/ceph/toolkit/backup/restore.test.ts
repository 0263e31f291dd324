/** The only monitor creates a backup, keeps running, and is lost with its directory; `monclave restore` recreates it. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const MONCLAVE = resolve(import.meta.dirname, '../../../../bin/monclave')
const GROUPS = 4
const SETTINGS = [
  'paxos propose interval = 0.01',
  'paxos min wait = 0.005',
  ...DAEMON_SETTINGS,
  'mon backup path = $run_dir/backups',
  'osd pool default pg autoscale mode = off',
  // Otherwise an OSD that keeps its data in memory does not save it.
  'osd fast shutdown = false',
  'osd mon shutdown timeout = 1',
]

describe('a cluster that loses its only monitor', () => {
  let cluster: QuorumCluster
  let daemons: Daemons
  let backup: string

  const rados = (args: readonly string[], input = ''): string =>
    execFileSync('rados', ['-c', cluster.conf, '-p', 'newer', ...args], { input, encoding: 'utf8' })
  const restore = (...args: readonly string[]): { readonly status: number | null; readonly text: string } => {
    const all = ['restore', '--id', 'a', '-c', cluster.conf, ...args]
    const { status, stdout, stderr } = spawnSync(MONCLAVE, all, { encoding: 'utf8' })
    return { status, text: stdout + stderr }
  }
  const startOsd = async (): Promise<void> => {
    daemons.start('osd', '0')
    const stat = (): string => cluster.ok(['osd', 'stat'])
    await until('the OSD up', () => stat().includes('1 up'), stat)
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours'], SETTINGS)
    await waitForQuorum(cluster)
    daemons = new Daemons(cluster)
    daemons.makeOsd('0')
    await startOsd()
    cluster.ok(['config-key', 'set', 'kept', 'yes'])
    backup = (JSON.parse(cluster.ok(['tell', 'mon.a', 'backup'])) as { path: string }).path
    cluster.ok(['osd', 'pool', 'create', 'newer', String(GROUPS)])
    rados(['put', 'object', '-'], 'data')
  })
  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('is told that it needs no backup while a monitor can be reached', () => {
    const { status, text } = restore('--yes')
    assert.equal(status, 1)
    assert.match(text, /^mon\.a can be reached: a backup is only for the loss of all monitors/)
  })

  it('regains the newer pool and its object after `monclave restore` with a stopped OSD', async () => {
    const directory = cluster.dataDirectory('a')
    cluster.kill('a')
    daemons.kill('osd', '0', 'SIGTERM')
    await daemons.ended('osd', '0')
    const osd = ['--osd', join(cluster.directory, 'osd.0')]
    const plan = restore(...osd)
    assert.equal(plan.status, 0, plan.text)
    assert.match(plan.text, /pools that this adds: newer\n/)
    assert.match(plan.text, /Nothing has been changed/)
    const { status, text } = restore(...osd, '--yes', '--accept-loss')
    assert.equal(status, 0, text)
    assert.equal(
      readdirSync(cluster.directory).filter((name) => name.startsWith(`${basename(directory)}.before-`))
        .length,
      1,
    )
    cluster.start('a')
    await startOsd()
    assert.equal(rados(['get', 'object', '-']), 'data')
    assert.equal(cluster.ok(['config-key', 'get', 'kept']).trim(), 'yes')
    cluster.ok(['osd', 'pool', 'create', 'newest', String(GROUPS)])
  })

  it('changes no osdmap if no OSD was read, so that the newer pools stay', async () => {
    cluster.kill('a')
    daemons.kill('osd', '0', 'SIGSTOP')
    const { status, text } = restore('--yes', '--accept-loss')
    daemons.kill('osd', '0', 'SIGCONT')
    assert.equal(status, 0, text)
    cluster.start('a')
    const health = (): string => cluster.ok(['health', 'detail'])
    await until('the reason', () => health().includes('MON_OSDMAP_OLDER_THAN_OSD'), health)
    assert.notEqual(cluster.ceph(['osd', 'set', 'noout']).code, 0)
    assert.doesNotMatch(cluster.ok(['osd', 'pool', 'ls']), /newe/)
    const socket = join(cluster.directory, 'ceph-osd.0.asok')
    const status0 = execFileSync('ceph', ['--admin-daemon', socket, 'status'], { encoding: 'utf8' })
    assert.equal((JSON.parse(status0) as { num_pgs: number }).num_pgs, 2 * GROUPS)
  })

  it('keeps an OSD with lost osdmaps down after an override, even when the new epochs have overtaken its own', async () => {
    cluster.kill('a')
    daemons.kill('osd', '0', 'SIGTERM')
    await daemons.ended('osd', '0')
    cluster.start('a')
    cluster.ok(['config-key', 'rm', 'monclave/unconfirmed'])
    execFileSync('/usr/bin/python3', [
      join(import.meta.dirname, 'drill-client.py'),
      cluster.conf,
      'epochs',
      '80',
    ])
    daemons.start('osd', '0')
    const log = (): string => cluster.ok(['log', 'last'])
    await until('the refusal', () => log().includes('osd.0 may not boot'), log, 40_000)
    const status = cluster.ok(['--admin-daemon', join(cluster.directory, 'ceph-osd.0.asok'), 'status'])
    assert.match(status, new RegExp(`"booting"[^]*"num_pgs": ${2 * GROUPS}`))
  })

  it('can start Ceph’s own monitor from a copy of the backup', async () => {
    daemons.stop()
    cluster.kill('a')
    const directory = cluster.dataDirectory('a')
    rmSync(directory, { recursive: true })
    cpSync(backup, directory, { recursive: true })
    cluster.replace('a', 'real')
    cluster.start('a')
    await waitForQuorum(cluster)
    assert.equal(cluster.ok(['config-key', 'get', 'kept']).trim(), 'yes')
  })
})
