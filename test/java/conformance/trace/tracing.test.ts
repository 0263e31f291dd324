/** An operator switches tracing on in a running cluster, copies the files, and runs the built `monclave check-traces`. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { EXIT } from '#conformance/cli/check-result.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { startCluster } from '#toolkit/library/monclave.ts'

const SECOND_FILE = 'b.00000002.trace.ndjson'

const assertResult = (args: readonly string[], code: number, pattern: RegExp, env = process.env): void => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['bin/monclave', ...args], {
    encoding: 'utf8',
    env,
  })
  assert.match(stdout + stderr, pattern)
  assert.equal(status, code, stdout)
}

const record = async (directory: string): Promise<void> => {
  const cluster = await startCluster({ options: { monclave_tracing_size: '1048576' } })
  const traceOf = (name: string): string => join(dirname(cluster.conf), `mon.${name}`, 'trace')
  const copy = (target: string): void => {
    for (const name of cluster.monitors) cpSync(traceOf(name), join(directory, target), { recursive: true })
  }
  const setTracing = (value: string): Promise<unknown> =>
    cluster.command('config set', { who: 'mon', name: 'monclave_tracing', value })
  const writeUntilNextFile = async (): Promise<void> => {
    const count = (): number => (existsSync(traceOf('b')) ? readdirSync(traceOf('b')).length : 0)
    for (const before = Math.max(1, count()); count() <= before;) {
      await sleep(10)
      await cluster.command('config-key set', { key: 'k', val: 'v' })
      await cluster.command('config-key get', { key: 'k' })
    }
  }
  const gapCount = (): number =>
    readdirSync(traceOf('b')).filter((name) =>
      readFileSync(join(traceOf('b'), name), 'utf8').includes('tracing was off'),
    ).length
  try {
    await setTracing('true')
    await writeUntilNextFile()
    await cluster.kill('a')
    await cluster.start('a')
    await cluster.quorum()
    await writeUntilNextFile()
    copy('whole')
    // The next file may be one that was begun before the gap, and a peon may apply both changes at once.
    for (const before = gapCount(); gapCount() === before;) {
      await setTracing('false')
      await setTracing('true')
      await writeUntilNextFile()
    }
    copy('with-gap')
  } finally {
    await cluster.stop()
  }
}

describe('monclave_tracing', () => {
  let directory: string
  const at = (...names: string[]): string => join(directory, ...names)

  before(async function () {
    directory = mkdtempSync(join(tmpdir(), 'tracing-'))
    if (E.isLeft(await tla2toolsJar())) this.skip()
    await record(directory)
  })
  after(() => rmSync(directory, { recursive: true }))

  it('conforms from a checkpoint on, across files and a restart', () => {
    assertResult(
      ['check-traces', at('whole')],
      EXIT.conforms,
      /checked: .* [1-9]\d* writes?, [^]*\nconforms\n$/,
    )
  })

  it('is not checked without Java', () => {
    for (const traces of [at('whole'), 'traces/value-recovered'])
      assertResult(['check-traces', traces], EXIT.notChecked, /needs Java.*\nNOT CHECKED/, {
        PATH: directory,
      })
    assertResult(
      ['check-traces', '--no-tlc', 'traces/value-recovered'],
      0,
      /Left out by --no-tlc: .*fsyncs.*\n$/,
      { PATH: directory },
    )
  })

  it('is not checked without the effects of a monitor', () => {
    cpSync('traces/value-recovered', at('no-effects'), { recursive: true })
    rmSync(at('no-effects', 'b.effects.ndjson'))
    assertResult(
      ['check-traces', at('no-effects')],
      EXIT.notChecked,
      /NOT CHECKED: the effects of mon\.b are missing/,
    )
  })

  it('has a page', () => {
    assertResult(['report', at('whole'), '-o', at('whole.html')], 0, /whole\.html: \d+ events/)
  })

  it('names a checkpoint that contradicts the file before it, and links to its page', () => {
    cpSync(at('whole'), at('changed'), { recursive: true })
    const lines = readFileSync(at('whole', SECOND_FILE), 'utf8').split('\n')
    const changed = lines[2]?.replaceAll('"acceptedPn":"', '$&9') ?? ''
    writeFileSync(at('changed', SECOND_FILE), lines.with(2, changed).join('\n'))
    const pattern =
      /b\.00000002\.trace\.ndjson:3: mon\.b, Checkpoint: .*\nfile:.*page\.html#\d+\nDOES NOT CONFORM/
    assertResult(['check-traces', at('changed'), '-o', at('page.html')], EXIT.violates, pattern)
  })

  it('is not checked where it was off, or for a member without files @nightly', () => {
    for (const file of readdirSync(at('with-gap'))) if (file.startsWith('c.')) rmSync(at('with-gap', file))
    const pattern =
      /: tracing was off\n[^]*NOT CHECKED: mon\.c was in a quorum, but has no trace;.* has a gap/
    assertResult(['check-traces', at('with-gap')], EXIT.notChecked, pattern)
  })
})
