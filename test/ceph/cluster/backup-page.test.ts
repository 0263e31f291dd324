/**
 * Runs the commands for backups and disasters in a cluster with OSDs, a manager and an MDS, while clients write objects and
 * files. No daemon but the monitors is ever restarted. old-backup.test.ts shows what is lost without the osdmap of the OSDs.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { mkdirSync, openSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { commandsOf, examplesIn, patternOf } from '#tools/docs/examples.ts'
import { type Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { judgeTimes } from '../support/disaster-tools.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'
import {
  instancesOf,
  startDaemons,
  startWriters,
  WORKING_SETTINGS,
  type Writers,
} from '../support/working-cluster.ts'

const PORT = firstPort(import.meta.filename)

/** operating.test.ts runs the `sh` blocks of docs/disasters.md, which use Ceph's own tools. */
const EXAMPLES = [
  ...examplesIn('docs/backup.md'),
  ...examplesIn('docs/disasters.md').filter(({ language }) => language === 'console'),
].flatMap(commandsOf)
const COMMANDS = EXAMPLES.map(({ line }) => line)

describe('the commands for backups and disasters', () => {
  let cluster: QuorumCluster
  let daemons: Daemons | undefined
  let writers: Writers | undefined
  let vault: ChildProcess | undefined
  let instances: readonly string[]
  let recipient = ''
  let photosId = ''
  const done = new Set<string>()
  const ok = (line: string): string => cluster.ok(line.split(' '))
  const at = (name: string): string => join(cluster.directory, name)

  /** The command of the page that begins with `start`, for this machine. */
  const commandOf = (start: string): string => {
    const line = COMMANDS.find((each) => each.startsWith(start))
    assert.ok(line !== undefined, `the manual has no command that begins with '${start}'`)
    done.add(line)
    return line
      .replace(/(?<= )\/(srv|var)\//, `${cluster.directory}/$1/`)
      .replace('age1…', recipient)
      .replace('.trash.5.', `.trash.${photosId}.`)
  }
  const shell = () => ({
    cwd: cluster.directory,
    env: { ...process.env, CEPH_CONF: cluster.conf, PATH: `${resolve('bin')}:${process.env['PATH'] ?? ''}` },
  })
  const follow = (start: string, variant = 0): string => {
    const line = commandOf(start)
    const { status, stdout, stderr } = spawnSync('bash', ['-c', line], { ...shell(), encoding: 'utf8' })
    assert.equal(status, 0, `${line}\n${stdout}${stderr}`)
    const shown = EXAMPLES.filter((example) => example.line.startsWith(start))
    // A command may be in several procedures; `variant` chooses its example.
    for (const expected of shown[variant]?.output ?? []) assert.match(stdout + stderr, patternOf(expected))
    return stdout + stderr
  }
  const systemctl = (verb: 'start' | 'stop', name: string): void => {
    commandOf(`systemctl ${verb} ceph-mon@${name}`)
    if (verb === 'start') cluster.start(name)
    else cluster.kill(name, 'SIGTERM')
  }
  const destroy = (names: readonly string[]): void => {
    cluster.kill(names)
    for (const name of names) rmSync(cluster.dataDirectory(name), { recursive: true, maxRetries: 5 })
  }
  const rados = (...args: readonly string[]): string =>
    execFileSync('rados', ['-c', cluster.conf, '-p', 'photos', ...args], {
      input: 'picture',
      encoding: 'utf8',
    })

  const contents = (): readonly string[] => [
    ...['auth ls', 'config dump', 'osd pool ls detail'].map(ok),
    ok('config-key dump')
      // The monitors, the vault and the manager write these keys on their own. Without them, another line may be the last.
      .replace(/^ *"(monclave|mgr)\/.*\n/gm, '')
      .replace(/,$/gm, ''),
    ok('fs dump')
      // A restore raises the epoch of the map, and the MDS goes on counting its beacons.
      .replace(/^(e\d+|epoch\s.*|modified\s.*)\n/gm, '')
      .replace(/ seq \d+/g, ''),
  ]

  before(async function () {
    if (!haveCeph()) this.skip()
    const backups = 'mon backup path = $run_dir/var/backups/ceph/mon/$cluster-$id'
    cluster = startQuorum(
      PORT,
      ['ours', 'ours', 'ours'],
      [...WORKING_SETTINGS, backups, 'mon backup min avail = 0'],
    )
    await waitForQuorum(cluster)
    daemons = await startDaemons(cluster)
    instances = instancesOf(cluster)
    writers = await startWriters(cluster)
  })

  after(() => {
    writers?.kill()
    vault?.kill('SIGKILL')
    daemons?.stop()
    cluster.stop()
  })

  it('set up backups and a vault', async () => {
    for (const start of ['install -d', 'ceph config set mon mon_backup_interval']) follow(start)
    assert.match(follow('ceph tell mon.a backup'), /"path": ".*\/var\/backups\/ceph\/mon\/ceph-a\/a-/)
    mkdirSync(at('srv'))
    recipient = /age1\w+/.exec(follow('monclave vault key'))?.[0] ?? ''
    spawnSync('bash', ['-c', ['umask', 'ceph auth get mon.'].map(commandOf).join('\n')], shell())
    assert.equal(statSync(at('mon.keyring')).mode & 0o777, 0o600)
    const log = openSync(at('vault.log'), 'w')
    vault = spawn('bash', ['-c', `exec ${commandOf('monclave vault run')}`], {
      ...shell(),
      stdio: ['ignore', log, log],
    })
    const said = (): string => readFileSync(at('vault.log'), 'utf8')
    await until('a base', () => said().includes('is up to date'), said)
    assert.match(follow('monclave vault check'), /1 file systems/)
  })

  it('restore everything after all monitors and their directories are destroyed', async () => {
    ok('osd pool create photos 4')
    rados('put', 'cat', '-')
    for (const line of [
      'auth add client.newer',
      'config set osd osd_max_backfills 7',
      'fs set home session_timeout 77',
    ])
      ok(line)
    const before = contents()
    ok('config-key set dm-crypt/osd/x secret')
    // A busy machine may need longer than the second that the page promises.
    await sleep(process.env['JUDGE_TIMES'] === undefined ? 5000 : 1000)
    vault?.kill('SIGKILL')
    destroy(cluster.names)
    const began = performance.now()
    assert.match(
      follow('monclave restore --id a'),
      /pools that this adds: photos[^]*Nothing has been changed/,
    )
    follow('monclave restore /srv/vault')
    follow('monclave restore /srv/vault --key vault.key --id a --yes')
    systemctl('start', 'a')
    follow('ceph mon stat', 1)
    assert.equal(ok('config-key get dm-crypt/osd/x').trim(), 'secret')
    ok('config-key rm dm-crypt/osd/x')
    assert.deepEqual(contents(), before)
    await writers?.finish()
    assert.equal(rados('get', 'cat', '-'), 'picture')
    judgeTimes('all is back', [performance.now() - began], 60_000)
    assert.deepEqual(instancesOf(cluster), instances)
  })

  it('restore service when two of three monitors are lost', async () => {
    for (const name of ['b', 'c']) {
      cluster.makeFurther(name, 'ours')
      const [program, args] = cluster.program(name)
      execFileSync(program, [...args, '--public-addr', `v2:${cluster.addressOf(name)}`])
    }
    await waitForQuorum(cluster)
    writers = await startWriters(cluster)
    ok('config-key set last yes')
    destroy(['a', 'b'])
    await until(
      'mon.c alone',
      () => /refuses connections|is silent/.test(cluster.log('c').slice(-2000)),
      () => cluster.log('c'),
    )
    systemctl('stop', 'c')
    assert.match(follow('monclave recover --id c --lost a b'), /Nothing has been changed/)
    follow('monclave recover --id c --lost a b --yes')
    systemctl('start', 'c')
    follow('ceph mon stat')
    assert.equal(ok('config-key get last').trim(), 'yes')
    await writers.finish()
    assert.deepEqual(instancesOf(cluster), instances)
  })

  it('restore a pool that was removed', () => {
    photosId = /^(\d+) photos$/m.exec(ok('osd lspools'))?.[1] ?? ''
    follow('ceph config set mon monclave_pool_trash')
    assert.ok(follow('ceph osd pool rm').includes(commandOf('ceph osd pool rename')))
    assert.doesNotMatch(ok('osd pool ls'), /^photos$/m)
    follow('ceph osd pool ls')
    follow('ceph osd pool rename')
    assert.equal(rados('get', 'cat', '-'), 'picture')
  })

  it('have all been run by this test', () => {
    assert.deepEqual([...done].sort(), [...new Set(COMMANDS)].sort())
  })
})
