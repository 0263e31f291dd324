/** Runs the manual's examples that need only a local cluster. test/standalone/repo/docs/example.test.ts lists the tests of the others. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { commandsOf, type Example, examplesIn, isWholeOutput, patternOf } from '#tools/docs/examples.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const COMMAND_MS_MAX = 240_000

/** The pages' examples get only free ports and paths. */
const ADAPTED = [
  ['--simulate 1000', '--simulate 1000 --port 0'],
  ['/var/lib/ceph/mon/ceph-a', 'cluster/mon.a'],
  ['127.0.0.1:3301', "$(monclave status | awk '/^mon.b/ { print $2 }')"],
  ['/dev/vg/osd-block', 'disk'],
] as const

describe('the examples of the manual', () => {
  let directory: string

  const shell = (text: string, exitCode = 0): string => {
    const script = ADAPTED.reduce((changed, [shown, here]) => changed.replace(shown, here), text)
    const { status, stdout, stderr } = spawnSync('bash', ['-eo', 'pipefail', '-c', script], {
      cwd: directory,
      env: {
        ...process.env,
        PATH: `${resolve('bin')}:${process.env['PATH'] ?? ''}:/usr/sbin`,
        CEPH_CONF: join(directory, 'cluster/ceph.conf'),
      },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: COMMAND_MS_MAX,
    })
    assert.equal(status, exitCode, `${script}\n${stdout}${stderr}`)
    return stdout + stderr
  }

  /** Runs an example, and compares its output with the page's. Only its last command may have an exit code other than 0. */
  const follow = (example: Example | undefined, exitCode = 0): void => {
    assert.ok(example !== undefined)
    const commands = example.language === 'sh' ? [{ line: example.text, output: [] }] : commandsOf(example)
    for (const [i, { line, output }] of commands.entries()) {
      const printed = shell(line, i === commands.length - 1 ? exitCode : 0)
      for (const shown of output) assert.match(printed, patternOf(shown))
    }
  }

  before(function () {
    if (!haveCeph()) this.skip()
  })

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'manual-'))
    for (const name of ['bin', 'test']) symlinkSync(resolve(name), join(directory, name))
  })

  afterEach(() => {
    for (const name of ['cluster', 'copy'])
      if (existsSync(join(directory, name, 'monclave.pid'))) shell(`monclave stop -d ${name}`)
    rmSync(directory, { recursive: true })
  })

  it('start a cluster, as the README says', () => {
    const [first] = examplesIn('README.md')
    // The other targets are steps of CI by themselves, and a build would disturb the tests that run beside this one.
    assert.match(first?.text ?? '', /^make run .*\nmake check .*\nmake conformance .*\nmake test .*\n$/)
    shell(`make -C '${resolve('.')}' -o build run DIR="$PWD/cluster" PORT=0 >log 2>&1 & monclave wait`)
    assert.match(shell('monclave ceph osd pool create rbd'), /pool 'rbd' created/)
  })

  it('show the layers at work, and a store without its secrets', () => {
    // On a busy machine a monitor may stall, which would add elections to those of the page.
    shell('monclave run --port 0 --detach --set monclave_silence=30')
    for (const { line, output } of examplesIn('docs/architecture.md').flatMap(commandsOf)) {
      const printed = shell(line)
      assert.ok(isWholeOutput(output, printed), `${line}\n${printed}`)
    }
    assert.doesNotMatch(shell('monclave ceph config dump'), /debug_|paxos_|monclave_/)
    shell('monclave ceph config-key set last_committed hidden')
    for (const words of ['auth 1', 'paxos 1', 'mon_config_key last_committed'])
      assert.match(
        shell(`monclave store cluster/mon.a ${words}`, 1),
        /^\S+ has \d+ bytes; only maps are shown/,
      )
    assert.match(shell('monclave store cluster', 1), /has no store\.db/)
  })

  it('start simulated OSDs, ask whatif about them, and copy their cluster @nightly', async function () {
    this.timeout(900_000)
    const [start, copy] = examplesIn('docs/simulated-osds.md')
    follow(start)
    shell('monclave simulate rate 10T; monclave simulate start host3; ceph osd getcrushmap -o crushmap')
    const summary = (): string => shell('ceph pg stat')
    await until('clean PGs', () => /^(\d+) pgs: \1 active\+clean;/.test(summary()), summary)
    // The monitors get the manager's statistics, which `ceph report` shows, some seconds later.
    const verdict = (): string =>
      shell('ceph report | monclave whatif --from - --default-options down host1 || true')
    await until('current statistics', () => verdict().includes('No data would become'), verdict)
    for (const example of examplesIn('docs/whatif.md'))
      follow(example, example.text.includes('BECOME UNAVAILABLE') ? 1 : 0)
    assert.match(shell('cat hold.sh'), /pg-upmap/)
    const questions = [...readFileSync('docs/whatif.md', 'utf8').matchAll(/\? +\| `([^`]+)`/g)]
    assert.ok(questions.length > 0)
    for (const [, words = ''] of questions) shell(`monclave whatif ${words}`)
    follow(copy)
  })

  it('change the keys of a client, of a disk and of the monitors', () => {
    const [change, revoke, monitors, disk] = examplesIn('docs/keys.md')
    shell('monclave run --monitors 1 --port 0 --detach; ceph auth add client.rbd mon "allow r"')
    for (const example of [change, revoke]) {
      const old = shell('ceph auth get-key client.rbd')
      follow(example)
      assert.notEqual(shell('ceph auth get-key client.rbd'), old)
    }

    const name = /^name=(\S+)/.exec(disk?.text ?? '')?.[1] ?? ''
    shell(`printf first >key; ceph config-key set ${name} -i key; truncate -s 4M disk
      cryptsetup luksFormat -q --type luks1 --pbkdf-force-iterations 1000 disk key`)
    follow(disk)
    const unlock = 'cryptsetup open --test-passphrase --key-file key disk'
    shell(unlock, 2)
    shell(`ceph config-key get ${name} -o key; ${unlock}`)

    shell('monclave stop')
    follow(monitors)
    shell('monclave run --detach; ceph -n mon. -k mon.keyring fsid')
  })

  it('record and check traces, and check logs', () => {
    for (const example of examplesIn('docs/traces.md')) follow(example)
    assert.ok(existsSync(join(directory, 'checked.html')))
  })

  it('replay a recording, which differs with another option', () => {
    for (const example of examplesIn('docs/replay.md')) follow(example, 1)
  })
})
