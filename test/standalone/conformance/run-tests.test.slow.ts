import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { TYPESCRIPT_OPTION } from '../../../tools/harness/typescript-option.ts'

const FILES = {
  good: `it('one', () => {}); it('two', async () => {})`,
  bad: `it('bad', () => { throw new Error('broken') })`,
  hook: `describe('hook', () => { before(() => { throw new Error('broken') }); it('follows', () => {}) })`,
  skipped: `it('skipped', function () { this.skip() })`,
  empty: '',
}

/** The files of each run, and its summary. */
const RUNS = [
  [['good', 'good'], '4 tests pass'],
  [['good', 'bad'], 'a test fails'],
  [['good', 'hook'], 'a test fails'],
  [['good', 'skipped'], '2 tests pass, 1 cannot run here'],
  [['skipped'], 'no test has run'],
  [['empty'], 'no test has run'],
] as const

describe('the tests of make check', () => {
  const directory = mkdtempSync(join(tmpdir(), 'run-tests-'))
  after(() => rmSync(directory, { recursive: true }))

  it('run repeatedly in one process, count what is skipped, and fail if one fails or none passes', () => {
    const pathOf = (name: string) => relative('.', join(directory, `${name}.test.ts`))
    for (const [name, text] of Object.entries(FILES)) writeFileSync(pathOf(name), text)
    const program = `import { runTests } from './conformance/check/run-tests.ts'
      for (const files of JSON.parse(process.argv[1])) console.log((await runTests(files)).summary)`
    const runs = JSON.stringify(RUNS.map(([names]) => names.map(pathOf)))
    const args = [TYPESCRIPT_OPTION, '--input-type=module', '--eval', program, runs]
    assert.deepEqual(
      execFileSync(process.execPath, args, { encoding: 'utf8' }).trimEnd().split('\n'),
      RUNS.map(([, summary]) => summary),
    )
  })
})
