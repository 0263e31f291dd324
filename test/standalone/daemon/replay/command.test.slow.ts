/** `monclave_recorder` and `monclave replay`, as a user runs them. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { fixture } from '#test/fixture/fixture.ts'
import { readTrace } from '#toolkit/cli/read-trace.ts'
import { startCluster } from '#toolkit/library/monclave.ts'
import { assertDirectoryReplays } from '#tools/replay/chaos.ts'

const RECORDER_BYTES = 4 << 20

describe('a recording', () => {
  let directory: string
  const at = (...names: readonly string[]): string => join(directory, ...names)

  const monclave = (...args: readonly string[]): { code: number | null; out: string; err: string } => {
    const { status, stdout, stderr } = spawnSync(process.execPath, ['bin/monclave', ...args], {
      encoding: 'utf8',
    })
    return { code: status, out: stdout, err: stderr }
  }
  const replay = (name: string, ...args: readonly string[]) =>
    monclave('replay', at(name), '-o', at('page.html'), ...args)

  /** A copy of the recording, whose file of mon.a `change` gets. */
  const changed = (name: string, change: (path: string) => void): string => {
    cpSync(at('run'), at(name), { recursive: true })
    change(at(name, 'a.00000001.recording'))
    return name
  }

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'replay-'))
    const ceph = [process.execPath, 'bin/monclave', 'ceph', 'osd', 'pool', 'create', 'rbd', '64']
    const { code, err } = monclave(
      'run',
      '--monclave-recorder',
      at('run'),
      '--monclave-trace',
      at('live'),
      '--',
      ...ceph,
    )
    assert.equal(code, 0, err)
  })
  after(() => rmSync(directory, { recursive: true }))

  it('replays to the recorded hashes, with the traces that the monitors wrote, and to a private page', async () => {
    const { code, out } = replay('run', '--traces', at('replayed'))
    assert.equal(code, 0, out)
    assert.doesNotMatch(out, /recorded by/)
    assert.equal(out.match(/^mon\.[abc]: \d+ steps from .* as recorded$/gm)?.length, 3)
    for (const file of readdirSync(at('live')).filter((name) => name.endsWith('.trace.ndjson'))) {
      const live = await readTrace(at('live', file))
      assert.ok(E.isRight(live) && live.right.length > 10)
      // A value that has a key has another checksum with its redacted value.
      const lines = (path: string): string => readFileSync(path, 'utf8').replace(/"(\d+):\d+"/g, '"$1"')
      assert.equal(lines(at('replayed', file)), lines(at('live', file)).replace(',"hasEffects":true', ''))
    }
    assert.equal(statSync(at('page.html')).mode & 0o777, 0o600)
  })

  it('shows what an option would have changed, and can show that step alone', () => {
    const { code, out } = replay('run', '--option', 'mon max pool pg num = 32')
    assert.equal(code, 1, out)
    const [, step = ''] = /^ {2}step (\d+), .*\n {4}differs in its /m.exec(out) ?? []
    assert.match(out, /^ {4}\+ reply after the commit: result=-34/m)
    assert.match(out, /page\.html#\d+: the last event of mon\.a/)
    const shown = replay('run', '--show', `a:${step}`)
    assert.match(shown.out, new RegExp(`^step ${step}, .*\\n(?: {2}.*\\n)+$`))
  })

  it('of an earlier version lists all its steps, and names the version that can replay it', () => {
    // The in-memory quorum has recorded this file, under the version `test`.
    mkdirSync(at('earlier'))
    writeFileSync(at('earlier', 'c.00000001.recording'), fixture('replay/follower-0.5.0.recording'))
    const { code, out } = replay('earlier')
    const [, replayedCount, stepCount] = /^mon\.c: (\d+) of (\d+) steps/.exec(out) ?? assert.fail(out)
    assert.match(out, /recorded by Monclave test, which can replay it[^]*--show c lists all steps/)
    assert.equal(code, 1)
    const listed = replay('earlier', '--show', 'c')
    assert.deepEqual(
      [...listed.out.matchAll(/^step (\d+), \S+: \S/gm)].map(([, number]) => Number(number)),
      [...Array(Number(stepCount)).keys()],
    )
    assert.equal(listed.out.match(/^ {2}not replayed$/gm)?.length, Number(stepCount) - Number(replayedCount))
    assert.match(listed.err, /recorded by Monclave test,/)
  })

  it('replays up to where a killed process has written it', () => {
    const { code, out } = replay(changed('cut', (path) => truncateSync(path, statSync(path).size - 5)))
    assert.equal(code, 0, out)
  })

  it('is not checked if the steps of one monitor are missing', () => {
    const { code, out, err } = replay(changed('headless', (path) => truncateSync(path, 400)))
    assert.match(err, /NOT CHECKED: not all steps of mon\.a /, out)
    assert.equal(code, 2)
  })

  it('is refused with the reason if it is damaged or of a later format, and so are wrong arguments', () => {
    const edit = (change: (bytes: Buffer) => unknown) => (path: string) => {
      const bytes = readFileSync(path)
      change(bytes)
      writeFileSync(path, bytes)
    }
    const refusals: readonly (readonly [RegExp, string, ...string[]])[] = [
      [
        /a\.00000001\.recording: damaged at byte \d+/,
        changed(
          'damaged',
          edit((bytes) => bytes.fill(7, bytes.length - 9)),
        ),
      ],
      [
        /its format is 2 and this release reads 1/,
        changed(
          'later',
          edit((bytes) => bytes.write('monclave recording 2')),
        ),
      ],
      [/live has no files NAME\.NUMBER\.recording/, 'live'],
      [/--option mon_leese=1: there is no such option/, 'run', '--option', 'mon_leese=1'],
      [/--option mon_lease=soon: not a value/, 'run', '--option', 'mon_lease=soon'],
      [/--show d:1: .* the monitors are a, b, c/, 'run', '--show', 'd:1'],
    ]
    for (const [message, name, ...args] of refusals) {
      const { code, err } = replay(name, ...args)
      assert.match(err, message)
      assert.equal(code, 2)
    }
  })

  it('stays within its size limit, and replays from the oldest remaining file', async () => {
    const cluster = await startCluster({
      monitors: 1,
      options: { monclave_recorder: at('full'), monclave_recorder_size: RECORDER_BYTES },
    })
    try {
      for (let i = 0; i < 60; i++) await cluster.client.commandBytes('fsid', {}, randomBytes(100_000))
    } finally {
      await cluster.stop()
    }
    assert.ok(!readdirSync(at('full')).includes('a.00000001.recording'))
    assert.ok(assertDirectoryReplays(at('full'), [], RECORDER_BYTES).snapshotCount > 0)
  })

  it('replays a long dump of config-key, which is shorter with redacted values', async () => {
    const cluster = await startCluster({ monitors: 1, options: { monclave_recorder: at('dump') } })
    try {
      for (let i = 0; i < 20; i++)
        await cluster.client.commandBytes('config-key set', { key: `k${i}` }, Buffer.alloc(50_000, '"'))
      await cluster.command('config-key dump')
    } finally {
      await cluster.stop()
    }
    assert.ok(assertDirectoryReplays(at('dump'), [], RECORDER_BYTES).stepCount > 20)
  })

  it('that cannot be written is reported in the log, and the monitor keeps working', async () => {
    writeFileSync(at('file'), '')
    const cluster = await startCluster({ monitors: 1, options: { monclave_recorder: at('file', 'below') } })
    try {
      await cluster.command('config-key set', { key: 'k', val: 'v' })
      const log = readFileSync(join(dirname(cluster.conf), 'mon.a.log'), 'utf8')
      assert.match(
        log,
        /the recording in .*file\/below pauses for 60 s: \(20\) Not a directory: check the directory, or set monclave_recorder to another/,
      )
    } finally {
      await cluster.stop()
    }
  })
})
