/** All monitors and their directories are destroyed; `monclave restore` creates a monitor from the vault and the running OSD. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { monclave, startVault, type Vault } from '../support/disaster-tools.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd pool default pg autoscale mode = off',
  'paxos propose interval = 0.05',
]

for (const [i, as] of (['ours', 'real'] as const).entries())
  describe(`a vault (monitors: ${as})`, () => {
    let cluster: QuorumCluster
    let daemons: Daemons
    let vault: Vault
    let place: string
    const ok = (line: string): string => cluster.ok(line.split(' '))
    const rados = (args: readonly string[], input = ''): string =>
      execFileSync('rados', ['-c', cluster.conf, ...args], { input, encoding: 'utf8', timeout: 90_000 })
    const state = (): readonly string[] =>
      ['auth ls', 'config dump', 'config-key dump own/', 'fs ls', 'osd pool ls'].map(ok)

    before(async function () {
      if (!haveCeph()) this.skip()
      cluster = startQuorum(PORT + 10 * i, [as, as, as], SETTINGS)
      daemons = new Daemons(cluster)
      await waitForQuorum(cluster)
      place = join(cluster.directory, 'vault')
      vault = startVault(cluster, place)
      await vault.catchUp()
      daemons.makeOsd('0')
      daemons.start('osd', '0')
      for (const line of [
        'osd pool create meta 1',
        'osd pool create data 1',
        'fs new files meta data',
        'config set osd osd_max_backfills 7',
      ])
        ok(line)
      rados(['-p', 'data', 'put', 'object', '-'], 'old')
    })
    after(() => {
      vault.kill()
      daemons.stop()
      cluster.stop()
    })

    it('exits if the monitors refuse its key', () => {
      const keyring = join(cluster.directory, 'wrong.keyring')
      execFileSync('ceph-authtool', ['-C', keyring, '--gen-key', '-n', 'mon.'])
      const args = vault.args.map((arg) => (arg === place ? `${place}2` : arg))
      assert.match(monclave(1, ...args, '-k', keyring), /all monitors refuse the key of mon\./)
    })

    it('follows another monitor when its own dies', async () => {
      cluster.kill('a')
      ok('config-key set own/secret yes')
      await vault.catchUp()
    })

    it('restores keys, settings and file systems; the running OSD supplies the pool that the vault has missed', () => {
      vault.kill()
      ok('osd pool create newer 1')
      rados(['-p', 'newer', 'put', 'object', '-'], 'new')
      const before = state()
      cluster.kill(['b', 'c'])
      for (const name of cluster.names)
        rmSync(cluster.dataDirectory(name), { recursive: true, maxRetries: 5 })
      const said = monclave(0, 'restore', place, '--key', vault.key, '--id', 'a', '-c', cluster.conf, '--yes')
      assert.match(said, /of osd\.0 .* pools that this adds: newer\n/)
      cluster.start('a')
      assert.deepEqual(state(), before)
      assert.deepEqual(
        ['data', 'newer'].map((pool) => rados(['-p', pool, 'get', 'object', '-'])),
        ['old', 'new'],
      )
      ok('osd pool create newest 1')
      rados(['-p', 'newest', 'put', 'object', '-'], 'newest')
    })

    it('is refused with another key, with a damaged object, and with a gap', () => {
      const [copy, other] = [`${place}.copy`, join(cluster.directory, 'other.key')]
      cpSync(place, copy, { recursive: true })
      monclave(0, 'vault', 'key', other)
      assert.match(monclave(1, 'vault', 'check', copy, '--key', other), /not for this key/)
      const bases = readdirSync(copy)
        .filter((name) => name.endsWith('.000000.age'))
        .map((name) => join(copy, name))
      for (const base of bases) truncateSync(base, 1000)
      assert.match(monclave(1, 'vault', 'check', copy, '--key', vault.key), /000000\.age is damaged/)
      for (const base of bases) rmSync(base)
      assert.match(monclave(1, 'vault', 'check', copy, '--key', vault.key), /000000\.age is missing/)
    })

    if (as === 'ours')
      it('reports to the cluster, which warns when a report is old', async () => {
        assert.match(ok('config-key ls'), /monclave\/vault\//)
        ok('config-key set monclave/vault/attic 2020-01-01T00:00:00Z')
        const health = (): string => ok('health detail')
        await until('the warning', () => health().includes('vault attic was last up to date at 2020'), health)
      })
  })
