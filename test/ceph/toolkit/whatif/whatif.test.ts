/** `monclave whatif` sends only reads to Ceph's own monitor and manager, as the monitor's log shows. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ALL_DUMP_NAMES } from '#toolkit/whatif/dumps.ts'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const SECRET = 'not-to-be-saved'
/** That the monitor serves each to a key with `allow r` shows that they are reads. */
const READS = [
  'mon_getmap',
  'mon_subscribe',
  'osd getmap',
  'mgr stat',
  'pg getmap',
  'config show',
  'mon getmap',
  'config dump',
  'fs ls',
  'quorum_status',
  'fs dump',
  'osd metadata',
  'mon metadata',
  'mds metadata',
]
// Without modules, a manager starts in a fraction of the time.
const SETTINGS = [...DAEMON_SETTINGS, 'mgr module path = $run_dir/mgr.$id', 'debug ms = 1']
const STEPS = 'osd create then osd pool create made 8 then osd set noout'.split(' ')

describe('monclave whatif with ceph-mon', () => {
  let cluster: QuorumCluster
  let daemons: Daemons | undefined
  const monclave = (...args: readonly string[]) =>
    spawnSync('bin/monclave', [...args, '-c', cluster.conf], { encoding: 'utf8' })

  before(function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(firstPort(import.meta.filename), ['real'], SETTINGS)
    daemons = new Daemons(cluster)
  })
  after(() => {
    if (daemons === undefined) return
    daemons.stop()
    cluster.stop()
  })

  it('does not wait for a manager that is absent', () => {
    const { status, stdout, stderr } = monclave('whatif', ...STEPS)
    assert.deepEqual([status, stderr], [0, 'not read: no manager is active\n'])
    assert.match(stdout, /only PGs are counted/)
  })

  it("sends only reads, with the admin's key as with one that may only read, and saves no secret", async () => {
    daemons?.make('mgr', 'x')
    daemons?.start('mgr', 'x')
    const keyring = join(cluster.directory, 'reader')
    monclave(
      'ceph',
      'auth',
      'get-or-create',
      'client.reader',
      'mon',
      'allow r',
      'mgr',
      'allow r',
      '-o',
      keyring,
    )
    assert.equal(monclave('ceph', 'config', 'set', 'global', 'rgw_keystone_admin_password', SECRET).status, 0)
    const logged = (): string => cluster.log('a')
    // The monitor logs that the manager is available before it commits that.
    await until(
      'the manager is active',
      () => cluster.ok(['mgr', 'stat']).includes('"available": true'),
      logged,
    )
    const start = cluster.log('a').length
    const saved = join(cluster.directory, 'dumps')
    for (const options of [
      ['--save', saved],
      ['--id', 'reader', '-k', keyring],
    ]) {
      const { status, stdout, stderr } = monclave('whatif', ...options, ...STEPS)
      assert.equal(status, 0)
      assert.match(stdout, /pool 'made' created[^]*BYTES MOVED/, stderr + stdout)
      assert.doesNotMatch(stderr, /EACCES/)
    }
    // The log is written in order, so it is complete once it has a later command.
    monclave('ceph', 'fsid')
    const log = (): string => cluster.log('a').slice(start)
    await until('the log is written', () => log().includes('"fsid"}'), log)
    // Unlike the manager's own clients, Monclave's has no number.
    const received = [...log().matchAll(/<== client\.\? .*? ==== (\w+)(?:\(\{"prefix":"([^"]+))?/g)]
    assert.deepEqual(
      received.map(([, message, prefix]) => prefix ?? message),
      [...READS, ...READS, 'mon_getmap', 'mon_subscribe', 'fsid'],
    )
    assert.deepEqual(readdirSync(saved).sort(), ALL_DUMP_NAMES.toSorted())
    for (const name of ALL_DUMP_NAMES) assert.ok(!readFileSync(join(saved, name)).includes(SECRET), name)
  })
})
