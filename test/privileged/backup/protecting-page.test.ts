/** Runs the commands of docs/protecting.md in a cluster with Ceph's monitor, and then starts each kind of monitor on what they have written. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { commandsOf, examplesIn, patternOf } from '#tools/docs/examples.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { LostCluster } from './lost-cluster.ts'

const EXAMPLES = examplesIn('docs/protecting.md').flatMap(commandsOf)
const DAEMONS = ['osd.0', 'osd.1', 'mgr.x', 'mds.x']
const FILE_CLIENT = resolve('test/ceph/cluster/file-client.py')

for (const release of cephReleases().filter(({ version }) => !version.startsWith('18.')))
  describe(`the page on protecting Ceph's monitors, with Ceph ${release.version}`, function () {
    this.timeout(900_000)
    this.bail(true)
    let cluster: LostCluster
    let vault: ChildProcess | undefined
    let recipient = ''
    let version = 0
    const done = new Set<string>()
    const monitors = [
      ['ceph-mon', release.programs],
      ['Monclave', 'ours'],
    ] as const

    /** The paths of the page are below the cluster's directory. */
    const local = (text: string): string =>
      text
        .replaceAll('/var/lib/ceph/osd/ceph-*', 'osd.?')
        .replaceAll(/(?<=[ >=])\/(etc|var)\//g, `${cluster.at('$1')}/`)
        .replace('$DEPLOY', resolve('docs/deploy'))
        .replace('age1…', recipient)
    const example = (start: string, end = '') => {
      const found =
        EXAMPLES.find(({ line }) => line.startsWith(start) && line.endsWith(end)) ?? assert.fail(start)
      done.add(found.line)
      return found
    }
    const follow = (start: string, end = '', code = 0): string => {
      const { line, output } = example(start, end)
      const printed = cluster.shell(`${example('umask').line}; ${local(line)}`, code)
      if (code === 0) for (const expected of output) assert.match(printed, patternOf(expected))
      return printed
    }
    const startMonitor = (program: (typeof monitors)[number][1]): void => {
      example('systemctl start ceph-mon@a')
      cluster.quorum.replace('a', program)
      cluster.quorum.start('a')
    }
    const file = (...text: readonly string[]): string =>
      cluster.client('/usr/bin/python3', [FILE_CLIENT, cluster.quorum.conf, '/file', ...text])
    const write = (): void => {
      cluster.client('rados', ['-p', 'data', 'put', 'object', '-'], `object ${++version}`)
      file(`file ${version}`)
    }
    /** Reads what was written before the disaster, and then what is written after it. */
    const verify = async (): Promise<void> => {
      await cluster.until('an active MDS', 'fs dump', /up:active/)
      const read = () => [cluster.client('rados', ['-p', 'data', 'get', 'object', '-']), file()]
      assert.deepEqual(read(), [`object ${version}`, `file ${version}`])
      write()
      assert.deepEqual(read(), [`object ${version}`, `file ${version}`])
    }

    before(async () => {
      cluster = new LostCluster(firstPort(import.meta.filename), release)
      cluster.create(DAEMONS)
      for (const pool of ['data', 'home.meta', 'home.data']) cluster.ceph(`osd pool create ${pool}`)
      cluster.ceph('fs new home home.meta home.data')
      await cluster.until('an active MDS', 'fs dump', /up:active/)
      write()
      cluster.shell(
        'mkdir -p etc/ceph etc/default etc/systemd/system var/lib/monclave-vault; touch vault.log; cp keyring admin.keyring',
      )
    })
    after(() => {
      vault?.kill('SIGKILL')
      cluster.stop()
    })

    it('adds a vault with the command of its unit, which writes the metric of the alerts', async () => {
      recipient = /age1\w+/.exec(follow('monclave vault key'))?.[0] ?? ''
      for (const start of ['ceph auth get mon.', 'echo RECIPIENT', 'install']) follow(start)
      example('systemctl enable')
      const unit = readFileSync(cluster.at('etc/systemd/system/monclave-vault.service'), 'utf8')
      const value = (name: string): string =>
        (new RegExp(`^${name}=(.*)`, 'm').exec(unit)?.[1] ?? assert.fail(name)).replaceAll('%S', '/var/lib')
      const command = value('ExecStart')
        .replace('/usr/local/bin/', '')
        .replace('%d/keyring', value('LoadCredential').replace('keyring:', ''))
      const script = local(
        `${value('Environment')}; . ${value('EnvironmentFile')}; exec ${command} >vault.log 2>&1`,
      )
      vault = spawn('bash', ['-c', script], { cwd: cluster.quorum.directory, env: cluster.env })
      const metrics = cluster.at('var/lib/monclave-vault/vault.prom')
      await until(
        'the metrics',
        () => existsSync(metrics),
        () => cluster.shell('cat vault.log'),
      )
      const [, name = '', seconds] = /^(\w+)\{vault=".+"\} (.+)$/m.exec(readFileSync(metrics, 'utf8')) ?? []
      assert.ok(Date.now() / 1000 - Number(seconds) < 300)
      assert.ok(readFileSync('docs/deploy/alerts.yml', 'utf8').includes(`time() - ${name} >`))
    })

    it('rehearses the restore while the cluster runs', () => {
      assert.match(follow('$DEPLOY/rehearse-restore'), /^home\.meta$[^]*name: home,[^]*2 osds/m)
    })

    it('restores the vault for each kind of monitor, unless an OSD that is up was not read', async () => {
      await sleep(5000)
      vault?.kill('SIGKILL')
      for (const [name, program] of monitors) {
        cluster.destroyMonitor()
        if (name === 'ceph-mon') follow('monclave restore')
        else {
          await cluster.kill(['osd.1'])
          assert.match(follow('monclave restore', '', 1), /osd\.1: up in osdmap \d+, but not read/)
          cluster.shell(`${local(example('monclave restore').line)} --osd osd.1`)
          cluster.start(['osd.1'])
        }
        startMonitor(program)
        await verify()
      }
    })

    for (const [name, program] of monitors)
      it(`rebuilds a store from the OSDs, on which ${name} serves all data`, async () => {
        assert.match(cluster.shell('monclave rebuild --id b --osd osd.0', 1), /a monitor answers at/)
        cluster.destroyMonitor()
        example('systemctl stop ceph-osd.target')
        await cluster.kill(DAEMONS)
        cluster.shell('rm -f host1.osds')
        follow('monclave export-osds')
        assert.equal(statSync(cluster.at('host1.osds')).mode & 0o777, 0o600)
        assert.match(
          follow('monclave rebuild', '.keyring'),
          /CephFS +home has .*; 1 rank;[^]*Nothing has been changed/,
        )
        follow('monclave rebuild', '--yes')
        startMonitor(program)
        example('systemctl start ceph-osd.target')
        cluster.start(DAEMONS)
        await verify()
      })

    it('has no other commands', () => {
      assert.deepEqual(done, new Set(EXAMPLES.map(({ line }) => line)))
    })
  })
