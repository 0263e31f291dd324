/** Takes real managers, OSDs and MDSs from Ceph 16 to 18 to 20 under Monclave's monitors, while a client checks its data. */
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { monclave } from '#test/ceph/support/disaster-tools.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { commandsOf, examplesIn } from '#tools/docs/examples.ts'
import { until } from '#tools/harness/real/daemons.ts'
import type { MonitorProgram } from '#tools/harness/real/quorum-cluster.ts'
import { IDS, installed, KINDS, STEP_MS, UpgradedCluster } from './upgraded-cluster.ts'

const PORT = firstPort(import.meta.filename)
const SURE = { yes_i_really_mean_it: true }
let cluster: UpgradedCluster

/** A suite whose tests are the steps of one cluster. */
const scenario = (title: string, monitor: MonitorProgram, steps: () => void): void =>
  void describe(`${title} @nightly`, function () {
    this.timeout(STEP_MS).bail(true)
    before(() => (cluster = new UpgradedCluster(PORT, monitor)).populate())
    after(() => cluster.stop())
    steps()
  })

const linesOf = (page: string, heading: string, index: number): readonly string[] =>
  commandsOf(expectDefined(examplesIn(page).filter((one) => one.heading === heading)[index], heading)).map(
    ({ line }) => line,
  )
const keyLines = (index: number): readonly string[] => linesOf('docs/keys.md', 'Keys of type aes256k', index)

const follow = async (lines: readonly string[]): Promise<void> => {
  for (const line of lines) {
    const [, type, id] = /^systemctl restart ceph-(\w+)(?:@(.+)|\.target)$/.exec(line) ?? []
    const kind = KINDS.find((one) => one === type)
    if (type === undefined) cluster.shell(line)
    else if (type === 'mon') await cluster.restartMonitors([id ?? ''])
    else if (kind !== undefined)
      for (const one of id === undefined ? IDS[kind] : [id]) await cluster.restart(kind, one)
    else if (id === 'admin') await cluster.logIn()
  }
}

/** The manual's lines, for another entity than that of its example. */
const forEntity = (lines: readonly string[], entity: string): readonly string[] =>
  lines.map((line) =>
    line
      .replace('osd.0', entity)
      .replace(/\/var\/lib\S+/, cluster.keyringOf(entity))
      .replace(/\w+@\w+/, entity.replace('.', '@')),
  )

const replaceMonitorKey = async (): Promise<void> => {
  await follow(keyLines(0).slice(0, -2))
  for (const name of cluster.monitors) await follow(forEntity(keyLines(0).slice(-2), `mon.${name}`))
}

const replaceOtherKeys = async (): Promise<void> => {
  for (const entity of await cluster.weakEntities()) await follow(forEntity(keyLines(1), entity))
  await follow(keyLines(2))
  await cluster.checkData()
}

const checkVersions = async (): Promise<void> => {
  const { overall } = JSON.parse(await cluster.ok('versions')) as { readonly overall: object }
  const versions = new Set(Object.keys(overall).map((line) => line.split(' ')[2]))
  assert.deepEqual([...versions], [cluster.packages.version])
  await cluster.checkData()
}

// `make check-cephadm` has the upgrade by cephadm.
scenario('the upgrade of the manual', 'ours', () => {
  const handOver = (major: number): void =>
    void it(`lets the monitors of Ceph ${major} take over, and admit an OSD`, async () => {
      await cluster.restartMonitors(cluster.monitors, cluster.packages.programs)
      await cluster.restart('osd', '0')
      await cluster.checkData()
      await cluster.restartMonitors(cluster.monitors, 'ours')
    })
  for (const major of [18, 20]) {
    handOver(major - 2)
    it(`takes all daemons to ${major}`, async () => {
      cluster.packages = installed(major)
      await follow(
        linesOf('docs/releases.md', 'Upgrade Ceph', 0).map((line) =>
          line.replace('reef', releaseName(major)),
        ),
      )
      await checkVersions()
    })
  }
  it('ends with keys of type aes256k and HEALTH_OK, also after a restart of everything', async () => {
    await cluster.logIn()
    await replaceMonitorKey()
    await replaceOtherKeys()
    await cluster.restartAll()
    assert.deepEqual(new Set((await cluster.ok('auth ls')).match(/key: ../g)), new Set(['key: Ag']))
    await cluster.until('health', /^HEALTH_OK\s*$/, { detail: 'detail' })
  })
  handOver(20)
})

const step = (title: string, take: () => Promise<unknown>): void =>
  void it(title, async () => {
    await take()
    await cluster.restartAll()
  })

const refused = async (prefix: string, args: object, why: RegExp): Promise<void> => {
  const [code, , text] = await cluster.send(prefix, args)
  assert.notEqual(code, 0)
  assert.match(text, why)
}

const raise = async (release: string): Promise<void> => {
  await cluster.ok('mon set-min-release', { release, ...SURE })
  await cluster.until('mon dump', new RegExp(`\\(${release}\\)`))
}

const requireOsds = async (major: number): Promise<void> => {
  cluster.packages = installed(major)
  for (const id of IDS.osd) await cluster.restart('osd', id)
  await cluster.ok('osd require-osd-release', { release: releaseName(major) })
}

scenario('all daemons restart and clients log in after', 'real', () => {
  step("the first start on Ceph's stores", () => cluster.restartMonitors(cluster.monitors, 'ours'))
  step('set-min-release reef, with OSDs of 16', async () => {
    for (const release of ['squid', 'tentacle'])
      await refused('mon set-min-release', { release, ...SURE }, /osd\.0 \(pacific\), osd\.1/)
    await raise('reef')
  })
  step('set-require-min-compat-client reef, with clients of 16', () =>
    cluster.ok('osd set-require-min-compat-client', { version: 'reef' }),
  )
  step('require-osd-release reef', () => requireOsds(18))
  step('the feature cephx_auth_aes256k in release 19, with daemons of 18', async () => {
    await raise('squid')
    await cluster.ok('mon feature set', { feature_name: 'cephx_auth_aes256k', ...SURE })
  })
  step('set-min-release tentacle and cipher policies that come too early', async () => {
    await raise('tentacle')
    await refused('mon set', { name: 'auth_allowed_ciphers', value: 'aes256k' }, /lock out mon\., .*osd\.0/)
    await refused('mon set', { name: 'auth_service_cipher', value: 'aes256k' }, /osd\.0 \(reef\)/)
    await cluster.ok('mon set', { name: 'auth_preferred_cipher', value: 'aes256k' })
  })
  step('require-osd-release tentacle', () => requireOsds(20))
  step("a policy of only aes256k, with the old key in the monitors' keyring files", async () => {
    await cluster.ok('auth rotate', { entity: 'mon.', format: 'json', key_type: 'aes256k' })
    await replaceOtherKeys()
  })
  step('recover', async () => {
    const { quorum } = cluster
    quorum.kill(quorum.names)
    monclave(0, 'recover', '--id', 'a', '-c', quorum.conf, '--accept-loss', '--yes', '--lost', 'b', 'c')
    cluster.monitors = ['a']
    quorum.start('a')
    await cluster.until('mon stat', / 1 mons /)
  })
  step('restore', async () => {
    const { quorum } = cluster
    const backups = join(quorum.directory, 'backups')
    mkdirSync(backups, { recursive: true, mode: 0o700 })
    cluster.shell('ceph tell mon.a backup')
    await until(
      'a backup',
      () => readdirSync(backups).some((name) => name.endsWith('Z')),
      () => quorum.log('a'),
    )
    await cluster.restart('osd', '0')
    quorum.kill('a')
    rmSync(quorum.dataDirectory('a'), { recursive: true })
    monclave(0, 'restore', '--id', 'a', '-c', quorum.conf, '--yes')
    quorum.start('a')
  })
})
