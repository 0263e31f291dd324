import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { TYPESCRIPT_OPTION } from '../../../tools/harness/typescript-option.ts'

const TESTS = `import assert from 'node:assert'
it('good one', () => {})
it('good two', async () => {})
it('bad', () => assert.fail('broken'))
it('skipped', function () { this.skip() })
describe('hook', () => { before(() => assert.fail('broken')); it('follows', () => {}) })`

describe('the tests of make check', () => {
  const directory = mkdtempSync(join(tmpdir(), 'run-tests-'))
  after(() => rmSync(directory, { recursive: true }))

  it('run repeatedly in one process, and fail if one fails or is skipped, or if none is selected', () => {
    writeFileSync(join(directory, 'some.test.ts'), TESTS)
    const program = `import { runTests } from './conformance/check/run-tests.ts'
      const [, path] = process.argv
      for (const pattern of ['one|two', 'bad', 'skipped', 'hook', 'nothing'])
        console.log((await runTests([[path, '--fgrep', 'good one'], [path, '--grep', pattern]])).summary)`
    const args = [TYPESCRIPT_OPTION, '--input-type=module', '--eval', program, directory]
    assert.equal(
      execFileSync(process.execPath, args, { encoding: 'utf8' }),
      '3 tests pass\na test fails\na test fails\na test fails\nno test has run\n',
    )
  })
})
