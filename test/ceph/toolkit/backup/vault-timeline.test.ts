/**
 * Tests a vault that fails from its start, and one that runs during a mistaken restore and later meets the monitor from before that
 * restore.
 */
import assert from 'node:assert/strict'
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { monclave, startVault, type Vault } from '#test/ceph/support/disaster-tools.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const SETTINGS = [
  'mon backup path = $run_dir/backups',
  'mon backup min avail = 0',
  'paxos propose interval = 0.05',
]

describe('a vault that cannot write its first base', () => {
  let cluster: QuorumCluster
  let vault: Vault
  let place: string

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(firstPort(import.meta.filename) + 50, ['ours'], SETTINGS)
    await waitForQuorum(cluster)
    place = join(cluster.directory, 'vault')
    vault = startVault(cluster, place, () => cluster.kill('a', 'SIGSTOP'))
    await until('the start', () => vault.said().includes('can be written'), vault.said, 40_000)
    renameSync(place, `${place}.away`)
    cluster.kill('a', 'SIGCONT')
  })
  after(() => {
    vault.kill()
    cluster.stop()
  })

  it('reports to the cluster that it has started, but not that it is up to date until it is', async () => {
    const reports = (): string => cluster.ok(['config-key', 'dump', 'monclave/vault/'])
    await until('the failure', () => vault.said().includes('cannot be written'), vault.said, 40_000)
    await until('the report of its start', () => /: "started \d{4}-/.test(reports()), reports, 40_000)
    renameSync(`${place}.away`, place)
    await until('the report of its base', () => /: "\d{4}-/.test(reports()), vault.said, 40_000)
  })

  it('exits with an error that is no outage, and does not start again', async () => {
    mkdirSync(join(place, '.unfinished'))
    cluster.ok(['auth', 'add', 'client.next'])
    await until('the exit', () => vault.exitCode() === 1, vault.said, 40_000)
    for (const said of [vault.said(), monclave(1, ...vault.args)])
      assert.match(said, /the vault cannot be written: EISDIR/)
  })
})

describe('a vault of a cluster that is rolled back by a restore', () => {
  let cluster: QuorumCluster
  let vault: Vault
  let place: string
  let plan: string
  const ok = (line: string): string => cluster.ok(line.split(' '))
  const restore = (code: number, ...args: readonly string[]): string =>
    monclave(code, 'restore', '--id', 'a', '-c', cluster.conf, ...args)

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(firstPort(import.meta.filename), ['ours'], SETTINGS)
    await waitForQuorum(cluster)
    place = join(cluster.directory, 'vault')
    vault = startVault(cluster, place)
    for (const line of [
      'auth add client.revoked',
      'tell mon.a backup',
      'auth rm client.revoked',
      'auth add client.late',
    ])
      ok(line)
    await vault.catchUp()
    cluster.kill('a')
    cpSync(cluster.dataDirectory('a'), `${place}.abandoned`, { recursive: true })
    plan = restore(1, '--yes')
    restore(0, '--yes', '--accept-loss')
    cluster.start('a')
    ok('auth add client.other')
    await vault.catchUp()
    cluster.kill('a')
  })
  after(() => {
    vault.kill()
    cluster.stop()
  })

  it('required confirmation to replace the newer store', () => {
    assert.match(plan, /^WARNING .* is \d+ commits newer than the backup[^]*add --accept-loss/m)
  })

  it('admits no second vault to its directory', () => {
    assert.match(monclave(1, ...vault.args), /another vault writes to/)
  })

  it('lists both timelines, and makes the operator choose', () => {
    assert.match(
      restore(1, place, '--key', vault.key),
      /timeline 2 ends.*\ntimeline 1 ends.*\n.*rolled back.*--timeline/,
    )
  })

  it('does not follow a monitor of the abandoned timeline', async () => {
    rmSync(cluster.dataDirectory('a'), { recursive: true })
    renameSync(`${place}.abandoned`, cluster.dataDirectory('a'))
    const before = readdirSync(place)
    cluster.start('a')
    await until('the refusal', () => vault.said().includes('was abandoned'), vault.said, 40_000).finally(() =>
      cluster.kill('a'),
    )
    assert.deepEqual(readdirSync(place), before)
  })

  it('restores the timeline before the mistake, and follows the new timeline that begins there', async () => {
    restore(0, place, '--key', vault.key, '--timeline', '1', '--yes', '--accept-loss')
    cluster.start('a')
    assert.deepEqual(ok('auth ls').match(/client\.(?:late|revoked|other)/g), ['client.late'])
    ok('auth add client.newest')
    await vault.catchUp()
    cluster.kill('a')
    assert.match(restore(0, place, '--key', vault.key), /^timeline 3 ends/)
  })
})
