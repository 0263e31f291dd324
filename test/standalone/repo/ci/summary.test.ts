import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const LIST = 'tools/ci/skips/public-corpus.txt'
const RECORDED = 'recorded streams of 16.2.15 > are all present'

const textOf = (directory: string): string =>
  readdirSync(directory)
    .map((name) => readFileSync(join(directory, name), 'utf8'))
    .join()

describe('a skipped test in CI', () => {
  const directory = mkdtempSync(join(tmpdir(), 'summary-'))
  after(() => rmSync(directory, { recursive: true }))
  const exitCode = (list: string, skips: readonly string[], skipped = skips.length): number | null => {
    writeFileSync(join(directory, 'step.json'), JSON.stringify({ passed: 1, skipped, skips }))
    const env = { ...process.env, CI: 'true', PERMITTED_SKIPS: list }
    return spawnSync(process.execPath, ['tools/ci/summary.mjs', 'sum', directory], { env }).status
  }

  it('fails the run, unless the job names it', () => {
    assert.equal(exitCode(LIST, [RECORDED]), 0)
    assert.equal(exitCode('', [RECORDED]), 1)
    assert.equal(exitCode(LIST, [RECORDED, 'Java is not installed']), 1)
    assert.equal(exitCode(LIST, [RECORDED], 2), 1)
  })

  it('is permitted by no workflow in general, and by name only if the corpus has such a test', () => {
    assert.doesNotMatch(textOf('.github/workflows'), /^ *CI:/m)
    const titles = readFileSync(LIST, 'utf8')
      .split('\n')
      .slice(1)
      .flatMap((line) => line.split(/ > ?/))
    const tests = textOf('test/external/corpus')
    assert.deepEqual(
      titles.filter((title) => !tests.includes(title)),
      [],
    )
  })
})

describe('a suite that has run no test', () => {
  it('fails the run', () => {
    const directory = mkdtempSync(join(tmpdir(), 'summary-'))
    const summary = (...args: readonly string[]) =>
      spawnSync(process.execPath, ['tools/ci/summary.mjs', ...args], { encoding: 'utf8' })
    for (const [name, passed] of [
      ['unit', 1],
      ['monitor', 0],
    ] as const) {
      writeFileSync(join(directory, `${name}.json`), JSON.stringify({ passed }))
      summary('record', join(directory, `${name}.json`), '0', '1')
    }
    const { status, stdout } = summary('sum', directory)
    rmSync(directory, { recursive: true })
    assert.deepEqual(
      [status, stdout],
      [1, 'FAILED in monitor: 1\n    it has run no test\n1 passed, 1 failed, 0 skipped\n'],
    )
  })
})
