/** Tests which of a monitor's files other users of the machine can read. Needs `make build`. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import {
  makeQuorum,
  waitForQuorum,
  type Implementation,
  type QuorumCluster,
} from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const MONCLAVE = resolve(import.meta.dirname, '../../../bin/monclave')
const OTHERS = 0o077

const modeOf = (path: string): string => (statSync(path).mode & 0o7777).toString(8)

/** The files in `directory`, and the directory itself, to which other users have any access. */
const openIn = (directory: string): readonly string[] =>
  ['.', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })].filter(
    (name) => (statSync(join(directory, name)).mode & OTHERS) !== 0,
  )

describe('the files of a monitor', () => {
  let cluster: QuorumCluster

  before(function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours'])
  })
  after(() => {
    cluster.stop()
  })

  const data = (): string => cluster.dataDirectory('a')
  const at = (name: string): string => join(cluster.directory, name)

  /** Runs a program under a umask; returns its output. */
  const run = (umask: string, program: string, args: readonly string[]): string => {
    const shell = ['-c', `umask ${umask} && exec "$0" "$@"`, program, ...args]
    const { status, stdout, stderr } = spawnSync('sh', shell, { encoding: 'utf8', timeout: 50_000 })
    assert.equal(status, 0, stderr)
    return stdout + stderr
  }

  const monitor = (umask: string, args: readonly string[] = [], as: Implementation = 'ours'): string => {
    const [program, base] = cluster.program('a', as)
    return run(umask, program, [...base, ...args])
  }

  const mkfs = (as: Implementation): string =>
    monitor('022', ['--mkfs', '--monmap', at('monmap'), '--keyring', at('keyring')], as)

  /** Runs the monitor until `during` has ended; returns its log lines about the directory's mode. */
  const started = async (
    umask: string,
    args: readonly string[],
    during = (): void => undefined,
  ): Promise<readonly string[]> => {
    writeFileSync(at('mon.a.log'), '')
    monitor(umask, args)
    try {
      await waitForQuorum(cluster)
      during()
    } finally {
      cluster.kill('a')
    }
    return cluster
      .log('a')
      .split('\n')
      .filter((line) => /had mode|may read/.test(line))
  }

  it('are inaccessible to other users in the data directory, from --mkfs on', async () => {
    assert.deepEqual(openIn(data()), [])
    const silent = await started('022', ['--compact'], () => {
      for (let i = 0; i < 3; i++) cluster.ok(['config-key', 'set', `key${i}`, 'x'.repeat(60_000)])
      assert.deepEqual(openIn(data()), [])
    })
    assert.deepEqual(silent, [])
    monitor('022', ['--inject-monmap', at('monmap')])
    assert.deepEqual(openIn(data()), [])
  })

  it('are inaccessible to other users if the data directory existed before --mkfs', () => {
    rmSync(data(), { recursive: true })
    mkdirSync(data())
    chmodSync(data(), 0o755)
    mkfs('ours')
    assert.deepEqual(openIn(data()), [])
  })

  it('outside the data directory have the mode that the umask gives them', async () => {
    const names = ['mon.a.log', 'mon.a.pid', 'ceph-mon.a.asok', 'extracted']
    for (const [umask, expected] of [
      ['022', ['644', '644', '755', '644']],
      ['027', ['640', '640', '750', '640']],
    ] as const) {
      for (const name of names) rmSync(at(name), { force: true })
      monitor(umask, ['--extract-monmap', at('extracted')])
      monitor(umask)
      try {
        await waitForQuorum(cluster)
        assert.deepEqual(
          names.map((name) => modeOf(at(name))),
          expected,
        )
      } finally {
        cluster.kill('a')
      }
    }
  })

  it('become inaccessible to other users at the start if the real one made them readable, which is logged once', async () => {
    rmSync(data(), { recursive: true })
    mkfs('real')
    assert.ok(openIn(data()).length > 3)
    chmodSync(at('.'), 0o755)
    const [line = '', ...more] = await started('022', [])
    assert.match(
      line,
      /-1 mon_data '\S+\/mon\.a' had mode 0755: other users .* keys in it; docs\/keys\.md says/,
    )
    assert.deepEqual([more, openIn(data())], [[], []])
    assert.deepEqual(await started('022', []), [])
  })

  it('show no key in the log when --mkfs cannot parse the keyring', () => {
    const key = 'AQBNkgNr1NgxNBAA8utvm3oz719xHkFgaDzKuw=='
    writeFileSync(at('bad-keyring'), `[mon.]\n\tkey = x${key}\n`)
    writeFileSync(at('mon.a.log'), '')
    rmSync(data(), { recursive: true })
    const [program, base] = cluster.program('a')
    const args = [...base, '--mkfs', '--monmap', at('monmap'), '--keyring', at('bad-keyring')]
    const { status, stderr } = spawnSync(program, args, { encoding: 'utf8' })
    assert.equal(status, 1)
    assert.match(stderr, /error setting modifier for \[mon\.\] type=key \(line 2\)/)
    for (const text of [stderr, cluster.log('a')]) assert.ok(!text.includes(key), text)
    mkfs('ours')
  })

  it('have mode 600 if they are traces, even if they existed with another mode', async () => {
    const trace = at('a.trace.ndjson')
    await started('022', ['--monclave-trace', trace])
    assert.equal(modeOf(trace), '600')
    chmodSync(trace, 0o644)
    await started('022', ['--monclave-trace', trace])
    assert.equal(modeOf(trace), '600')
    assert.ok(readFileSync(trace).length > 0)
  })

  it('have mode 600 if `monclave ceph -o` creates them; existing ones keep their mode', async () => {
    const files = ['new', 'old'].map((name) => at(`key.${name}`))
    writeFileSync(files[1]!, '')
    chmodSync(files[1]!, 0o640)
    await started('022', [], () => {
      for (const file of files)
        run('022', MONCLAVE, ['ceph', '-c', cluster.conf, 'auth', 'get', 'client.admin', '-o', file])
    })
    assert.deepEqual(files.map(modeOf), ['600', '640'])
    assert.match(readFileSync(files[0]!, 'utf8'), /key = /)
  })

  it('are readable by all if `monclave ceph -o` creates a ceph.conf', async () => {
    await started('022', [], () => {
      run('022', MONCLAVE, [
        'ceph',
        '-c',
        cluster.conf,
        'config',
        'generate-minimal-conf',
        '-o',
        at('new.conf'),
      ])
    })
    assert.equal(modeOf(at('new.conf')), '644')
  })

  it('never lose a reply of `monclave ceph` that its file or stdout does not take', async () => {
    const ask = (tail: string) =>
      spawnSync('sh', ['-c', `${MONCLAVE} ceph -c "$0" auth get client.admin ${tail}`, cluster.conf], {
        encoding: 'utf8',
        env: { ...process.env, TMPDIR: at('.') },
      })
    await started('022', [], () => {
      const printed = ask('-o /dev/full')
      assert.deepEqual([printed.status, printed.stdout.includes('key = ')], [1, true])
      const [, saved = ''] = /the reply is in (.*)/.exec(ask('-o /dev/full >/dev/full').stderr) ?? []
      assert.deepEqual([modeOf(saved), readFileSync(saved, 'utf8')], ['600', printed.stdout])
    })
  })
})
