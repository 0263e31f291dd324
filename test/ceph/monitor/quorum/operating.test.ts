/**
 * Runs the commands for operators on a quorum of three on this machine. Everything is in one directory: it contains
 * /etc and /var, `systemctl` is a script that starts what the units specify, and the page's example addresses are replaced by
 * ports of this machine.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { examplesIn } from '#tools/docs/examples.ts'

const PORT = firstPort(import.meta.filename)
const PAGES = ['docs/operating.md', 'docs/migrating.md', 'docs/disasters.md']
const OURS = resolve('bin/ceph-mon')
const NAMES = ['a', 'b', 'c']
/** The package is installed here, according to docs/deploying.md. */
const PACKAGE = '/usr/local/lib/node_modules/monclave'
/** The addresses of `mon.d` in the page, and the ports that it has here. */
const NEW_ADDRESSES = [
  ['10.0.0.14', `v2:127.0.0.1:${PORT + 3}`],
  ['[v2:10.0.0.24:3300,v1:10.0.0.24:6789]', `[v2:127.0.0.1:${PORT + 4},v1:127.0.0.1:${PORT + 5}]`],
] as const
const REPLACE = 'Replace a monitor'
const BACKUP = 'Copy a data directory'
const LOST_MAJORITY = 'Inject a monmap'
const COMMAND_MS_MAX = 120_000
const QUORUM_MS_MAX = 90_000

/** backup-page.test.ts runs the `console` blocks of docs/disasters.md, and `make check-cephadm` those for cephadm. */
const EXAMPLES = PAGES.flatMap(examplesIn).filter(
  ({ language, heading }) => language === 'sh' && heading !== 'With cephadm',
)

describe('the commands for operators', () => {
  const root = mkdtempSync(join(tmpdir(), 'operating-'))
  const at = (path: string): string => join(root, path)
  const address = (name: string): string => `v2:127.0.0.1:${PORT + NAMES.indexOf(name)}`
  const env = {
    ...process.env,
    ROOT: root,
    PATH: `${at('bin')}:${process.env['PATH'] ?? ''}`,
    CEPH_CONF: at('etc/ceph/ceph.conf'),
  }
  const done = new Set<string>()

  const shell = (text: string): string => {
    const here = NEW_ADDRESSES.reduce(
      (changed, [example, real]) => changed.replace(example, real),
      text.replace(/(?<=[ >])\/(etc|var|tmp)\//g, `${root}/$1/`).replaceAll(PACKAGE, resolve('.')),
    )
    const { status, stdout, stderr } = spawnSync('bash', ['-euc', here], {
      env,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: COMMAND_MS_MAX,
    })
    assert.equal(status, 0, `${here}\nended with ${String(status)}:\n${stdout}${stderr}`)
    return stdout
  }

  /** Runs a block of commands below a heading, and returns what it prints. */
  const follow = (heading: string, which = 0): string => {
    const example = EXAMPLES.filter((each) => each.heading === heading)[which]
    assert.ok(example !== undefined, `no page has a block ${which} of commands below '${heading}'`)
    done.add(example.text)
    return shell(example.text)
  }

  /** Waits until the quorum has exactly these members, in the order of ranks. */
  const quorum = async (names: readonly string[]): Promise<void> => {
    const end = Date.now() + QUORUM_MS_MAX
    for (;;) {
      const { stdout } = spawnSync('ceph', ['--connect-timeout', '5', 'quorum_status'], {
        env,
        encoding: 'utf8',
      })
      const members = /"quorum_names":(\[[^\]]*\])/.exec(stdout)?.[1]
      if (members === JSON.stringify(names)) return
      assert.ok(Date.now() < end, `no quorum of ${names.join()}, but ${members ?? 'none'}`)
      await new Promise((wake) => setTimeout(wake, 300))
    }
  }

  const isOurs = (name: string): boolean => shell(`ceph mon metadata ${name}`).includes('monclave_version')

  /**
   * Waits until a, b and c are in the quorum, and each is ours or not, as given. The others may not notice a restart at
   * once.
   */
  const quorumOf = async (areOurs: readonly boolean[]): Promise<void> => {
    const end = Date.now() + QUORUM_MS_MAX
    for (;;) {
      await quorum(NAMES)
      const now = NAMES.map(isOurs)
      if (now.join() === areOurs.join()) return
      assert.ok(Date.now() < end, `of ${NAMES.join()} these are ours: ${now.join()}`)
    }
  }

  const kept = (): string => shell('ceph config-key get kept').trim()

  const kill = (name: string): void => {
    shell(`systemctl kill ceph-mon@${name}`)
    rmSync(at(`var/lib/ceph/mon/ceph-${name}`), { recursive: true })
  }

  const makeCluster = (): void => {
    for (const directory of ['bin', 'run', 'tmp', 'etc/ceph', 'etc/systemd/system', 'var/backups', 'var/log'])
      mkdirSync(at(directory), { recursive: true })
    mkdirSync(at('var/lib/ceph/mon'), { recursive: true })
    symlinkSync(resolve(import.meta.dirname, 'systemctl.sh'), at('bin/systemctl'))
    symlinkSync(OURS, at('bin/ceph-mon'))
    // All files belong to the user who runs the tests.
    writeFileSync(at('bin/chown'), '#!/bin/sh\n')
    chmodSync(at('bin/chown'), 0o755)
    const fsid = randomUUID()
    const lines = [
      '[global]',
      `fsid = ${fsid}`,
      `mon host = ${NAMES.map(address).join(' ')}`,
      `keyring = ${at('etc/ceph/keyring')}`,
      `mon data = ${at('var/lib/ceph/mon')}/$cluster-$id`,
      `run dir = ${at('run')}`,
      `log file = ${at('var/log')}/$name.log`,
      `mon cluster log file = ${at('var/log')}/ceph.log`,
      'auth allow insecure global id reclaim = false',
      'setuser match path =',
      // Ceph's monitors notice a failure sooner, so that the test is shorter.
      'mon lease = 2',
      'mon election timeout = 2',
      '',
    ]
    writeFileSync(at('etc/ceph/ceph.conf'), lines.join('\n'))
    const run = (command: string, ...args: readonly string[]): void =>
      void execFileSync(command, args, { env, stdio: 'ignore' })
    const keyring = at('etc/ceph/keyring')
    run('ceph-authtool', '-C', keyring, '--gen-key', '-n', 'mon.', '--cap', 'mon', 'allow *')
    run('ceph-authtool', keyring, '--gen-key', '-n', 'client.admin', '--cap', 'mon', 'allow *')
    const addresses = NAMES.flatMap((name) => ['--addv', name, `[${address(name)}]`])
    run(
      'monmaptool',
      '--create',
      '--fsid',
      fsid,
      '--set-min-mon-release',
      '16',
      ...addresses,
      at('tmp/first'),
    )
    for (const name of NAMES) {
      run('/usr/bin/ceph-mon', '-i', name, '--mkfs', '--monmap', at('tmp/first'), '--keyring', keyring)
      shell(`systemctl start ceph-mon@${name}`)
    }
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    makeCluster()
    await quorum(NAMES)
    shell('ceph config-key set kept yes')
  })

  after(() => {
    for (const file of readdirSync(at('run')).filter((name) => name.endsWith('.unit')))
      spawnSync(at('bin/systemctl'), ['kill', `ceph-mon@${file.slice(0, -'.unit'.length)}`], { env })
    rmSync(root, { recursive: true })
  })

  it('replace a real monitor with one of ours, and distinguish it from the others', async () => {
    assert.equal(isOurs('a'), false)
    follow(REPLACE, 0)
    await quorumOf([true, false, false])
    const counts = JSON.parse(follow(REPLACE, 1)) as unknown
    assert.deepEqual(counts, { [MONCLAVE_VERSION]: 1, unknown: 2 })
  })

  it('replace ours with the real one again', async () => {
    follow('Go back')
    await quorumOf([false, false, false])
  })

  it('back up a monitor of ours', async () => {
    follow(REPLACE, 0)
    shell('systemctl restart ceph-mon@b\nsystemctl restart ceph-mon@c')
    await quorumOf([true, true, true])
    follow(BACKUP, 0)
    await quorumOf([true, true, true])
  })

  it('recover the cluster from its last monitor, and add one', async () => {
    shell('ceph config-key set later yes')
    kill('a')
    kill('b')
    follow(LOST_MAJORITY)
    await quorum(['c'])
    assert.equal(kept(), 'yes')
    follow('Add a monitor')
    await quorum(['c', 'd'])
    assert.equal(shell('ceph config-key get later').trim(), 'yes')
  })

  it('change the address of a monitor, and remove it', async () => {
    follow("Change a monitor's address or port")
    await quorum(['c', 'd'])
    assert.match(shell('ceph mon dump'), new RegExp(`127.0.0.1:${PORT + 4}/0,.* mon.d$`, 'm'))
    follow('Remove a monitor')
    await quorum(['c'])
  })

  it('recover the cluster from the backup when all monitors are lost', async () => {
    kill('c')
    follow(BACKUP, 1)
    follow(LOST_MAJORITY)
    await quorum(['c'])
    assert.equal(kept(), 'yes')
  })

  it('have all been run by this test', () => {
    const all = EXAMPLES.map(({ text }) => text)
    assert.deepEqual([...done].sort(), all.sort())
  })
})
