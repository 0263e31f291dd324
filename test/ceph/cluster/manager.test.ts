/**
 * Tests two real ceph-mgr with a quorum of two of our monitors and a real one: one manager is active, the other takes
 * over, modules and their commands work, and our monitors forward and report the same as the real one.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'mgr module path = $run_dir/modules',
  'mgr initial modules = counters',
  'mgr stats period = 1',
  'mon mgr beacon grace = 8',
]

const INSTALLED_MODULES = '/usr/share/ceph/mgr'

interface RawReply {
  readonly code: number
  readonly text: string
  readonly data: string
}

/** A counter as the manager has it. */
interface Counter {
  readonly value: number
  /** Of an average. */
  readonly count?: number
  readonly [field: string]: unknown
}

const NO_VALUE = { value: 0, count: 0 }

interface MgrStat {
  readonly available: boolean
  readonly active_name: string
  readonly num_standby: number
}

describe('real managers with a quorum of ours', () => {
  let cluster: QuorumCluster
  let daemons: Daemons

  const stat = (): MgrStat => JSON.parse(cluster.ok(['mgr', 'stat'])) as MgrStat

  /** Waits until `active` (any manager when absent) is available, with `standbys` others on standby; returns its name. */
  const untilActive = async (standbys: number, active?: string): Promise<string> => {
    let now = stat()
    const isSo = (): boolean => {
      now = stat()
      return now.available && now.num_standby === standbys && (active ?? now.active_name) === now.active_name
    }
    const seen = (): string => `${JSON.stringify(now)}\n${cluster.ok(['log', 'last', '20'])}`
    await until(`${active ?? 'one'} is active with ${standbys} behind it`, isSo, seen)
    return now.active_name
  }

  const start = (id: string): void => {
    daemons.make('mgr', id)
    daemons.start('mgr', id)
  }

  /** The installed modules, and counters-module.py. */
  const makeModules = (): void => {
    const directory = join(cluster.directory, 'modules')
    mkdirSync(join(directory, 'counters'), { recursive: true })
    for (const name of readdirSync(INSTALLED_MODULES))
      symlinkSync(join(INSTALLED_MODULES, name), join(directory, name))
    copyFileSync(join(import.meta.dirname, 'counters-module.py'), join(directory, 'counters', 'module.py'))
    writeFileSync(join(directory, 'counters', '__init__.py'), 'from .module import Module\n')
  }

  /** Sends commands to a monitor, even those for a manager; returns the replies. */
  const raw = (mon: string, commands: readonly Readonly<Record<string, unknown>>[]): readonly RawReply[] => {
    const script = join(import.meta.dirname, '../support/raw-command.py')
    const texts = commands.map((command) => JSON.stringify(command))
    const args = [script, cluster.conf, cluster.adminSocket(mon), ...texts]
    return JSON.parse(
      execFileSync('/usr/bin/python3', args, { encoding: 'utf8', timeout: 120_000 }),
    ) as readonly RawReply[]
  }

  /** The counters of a monitor, once the active manager has received them. */
  const countersOf = async (mon: string): Promise<Readonly<Record<string, Counter>>> => {
    const end = Date.now() + 30_000
    for (;;) {
      const { code, stdout, stderr } = cluster.ceph(['counters', `mon.${mon}`])
      if (code === 0) return JSON.parse(stdout) as Readonly<Record<string, Counter>>
      assert.ok(Date.now() < end, stderr)
      await new Promise((wake) => setTimeout(wake, 300))
    }
  }

  const otherThan = (id: string): string => (id === 'x' ? 'y' : 'x')

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'real'], SETTINGS)
    daemons = new Daemons(cluster)
    makeModules()
    await waitForQuorum(cluster)
    start('x')
    start('y')
  })

  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('one becomes active, the other stands by, and the status shows both', async () => {
    const active = await untilActive(1)
    const expected = new RegExp(`mgr: ${active}\\(active, since .*\\), standbys: ${otherThan(active)}\n`)
    assert.match(cluster.ok(['-s']), expected)
    const metadata = JSON.parse(cluster.ok(['mgr', 'metadata'])) as readonly { readonly name: string }[]
    assert.deepEqual(
      metadata.map(({ name }) => name),
      ['x', 'y'],
    )
  })

  it('clients can run the commands of the active manager', () => {
    assert.match(cluster.ok(['pg', 'stat']), /^0 pgs: /)
    assert.match(cluster.ok(['balancer', 'status']), /"active": true/)
  })

  it('our monitors reply to commands for the manager in the same way as a real one', async () => {
    // The manager adds a warning to its replies until it has waited for OSDs.
    while (!cluster.ok(['osd', 'perf', '-f', 'json']).includes('"pg_ready":true'))
      await new Promise((wake) => setTimeout(wake, 300))
    const commands = [
      { prefix: 'pg stat' },
      { prefix: 'osd df' },
      { prefix: 'osd perf', format: 'json' },
      { prefix: 'pg scrub', pgid: '1.0' },
      { prefix: 'counters', daemon: 'mon.nobody' },
      { prefix: 'config show', who: 'mon.nobody' },
    ]
    const real = raw('c', commands)
    assert.deepEqual(
      real.map(({ code }) => code),
      [0, 0, 0, -2, -2, -2],
    )
    assert.deepEqual(real[4], { code: -2, text: 'nothing is known of mon.nobody', data: '{}\n' })
    for (const ours of ['a', 'b']) assert.deepEqual(raw(ours, commands), real, `mon.${ours}`)
  })

  it('the manager has the counters of each monitor, with the same descriptions as for a real one', async () => {
    const real = await countersOf('c')
    for (const ours of ['a', 'b']) {
      const counters = await countersOf(ours)
      // Those of backups are of release 21.
      const older = Object.entries(counters).filter(([path]) => !path.startsWith('mon.backup_'))
      for (const [path, counter] of older)
        assert.deepEqual({ ...counter, ...NO_VALUE }, { ...real[path], ...NO_VALUE }, path)
      assert.equal((counters['mon.election_win']?.value ?? 0) > 0, ours === 'a')
      assert.ok((counters['mon.num_sessions']?.value ?? 0) > 0)
      const { value = 0, count = 0 } = counters['paxos.begin_latency'] ?? {}
      assert.ok(value > 0 && count > 0, `${value} for ${count} writes`)
    }
  })

  it('the manager has the options of each monitor', () => {
    for (const mon of cluster.names)
      assert.match(cluster.ok(['config', 'show', `mon.${mon}`]), /mon_mgr_beacon_grace +8 +file/)
  })

  it('a module can be enabled and disabled', async () => {
    const modules = (): readonly string[] =>
      (JSON.parse(cluster.ok(['mgr', 'module', 'ls'])) as { readonly enabled_modules: readonly string[] })
        .enabled_modules
    cluster.ok(['mgr', 'module', 'enable', 'alerts'])
    assert.ok(modules().includes('alerts'))
    // The active manager starts again with other modules.
    await untilActive(1)
    cluster.ok(['mgr', 'module', 'disable', 'alerts'])
    assert.ok(!modules().includes('alerts'))
    await untilActive(1)
  })

  it('the other takes over when the active one is killed', async () => {
    const active = await untilActive(1)
    daemons.kill('mgr', active)
    await untilActive(0, otherThan(active))
    assert.notEqual(cluster.ok(['osd', 'blocklist', 'ls']), '')
    assert.match(raw('a', [{ prefix: 'pg stat' }])[0]?.data ?? '', /^0 pgs: /)
    assert.ok('mon.num_sessions' in (await countersOf('a')))
    start(active)
    await untilActive(1, otherThan(active))
  })

  it('the other takes over after `mgr fail`', async () => {
    const active = await untilActive(1)
    cluster.ok(['mgr', 'fail'])
    await untilActive(1, otherThan(active))
    assert.match(cluster.ok(['pg', 'stat']), /^0 pgs: /)
  })

  it('the active one stays active when the leading monitor is killed', async () => {
    const active = await untilActive(1)
    cluster.kill('a')
    await waitForQuorum(cluster, ['b', 'c'])
    assert.equal(await untilActive(1), active)
    assert.match(cluster.ok(['pg', 'stat']), /^0 pgs: /)
  })

  it('the manager gets the metadata of a monitor of ours that replaces a real one', async () => {
    const metadata = (): string => cluster.ok(['mon-metadata', 'c'])
    const isOurs = (): boolean => metadata().includes(NEWEST_RELEASE_FIELD)
    assert.ok(!isOurs())
    cluster.kill('c')
    cluster.replace('c', 'ours')
    for (const name of ['a', 'c']) cluster.start(name)
    await until('the metadata is new', isOurs, metadata)
  })
})
