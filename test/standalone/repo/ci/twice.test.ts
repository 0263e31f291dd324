/** How CI treats tests that fail only once. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

const failingOnce = (error: string): string => `it('passes the second time', () => {
  const { existsSync, writeFileSync } = require('node:fs')
  const been = __filename + '.been'
  if (!existsSync(been)) { writeFileSync(been, ''); throw new Error('${error}') }
})`

const SUITES = {
  // Like a test that ran into its timeout.
  'once.test.cjs': failingOnce('too slow'),
  'chaos.test.cjs': failingOnce('Timeout of 1000ms exceeded'),
  'kill-loop.test.cjs': failingOnce('a key is missing'),
  'other.test.cjs': failingOnce('Not linearizable'),
  'never.test.cjs': `it('passes', () => {}); it('fails', () => { throw new Error('broken') })`,
  'always.test.cjs': `describe('a suite', () => {
    before((done) => { setTimeout(done, 20) })
    it('passes too', (done) => { setTimeout(done, 20) })
  })`,
}

describe('tests that CI runs twice', () => {
  const directory = mkdtempSync(join(tmpdir(), 'twice-'))
  const at = (name: string): string => join(directory, name)
  after(() => {
    rmSync(directory, { recursive: true })
  })

  const run = (
    ...suites: readonly (keyof typeof SUITES)[]
  ): readonly [code: number | null, results: unknown] => {
    for (const name of suites) writeFileSync(at(name), SUITES[name])
    const env = {
      ...process.env,
      RESULTS_FILE: at('results.json'),
      PATH: `${resolve('node_modules/.bin')}:${process.env['PATH']}`,
    }
    const args = [resolve('tools/ci/twice.mjs'), ...suites.map(at)]
    // Outside the project, mocha starts without the loader for TypeScript.
    const { status } = spawnSync(process.execPath, args, { env, cwd: directory })
    // The reporter has written it.
    const { files, ...total } = JSON.parse(readFileSync(at('results.json'), 'utf8')) as {
      readonly files: Readonly<Record<string, { readonly ms: number }>>
    }
    if (suites.includes('always.test.cjs'))
      assert.ok((files[at('always.test.cjs')]?.ms ?? 0) >= 30, 'the time of a file includes its hooks')
    return [status, total]
  }

  it('count as passed when they pass alone, and are listed in the notes', () => {
    assert.deepEqual(run('once.test.cjs', 'always.test.cjs'), [
      0,
      {
        passed: 2,
        failed: 0,
        skipped: 0,
        failures: [],
        skips: [],
        notes: ['failed beside other tests, and passed alone: passes the second time: too slow'],
      },
    ])
  })

  it('do not include those that have found a violation of safety', () => {
    const [code, results] = run('chaos.test.cjs', 'kill-loop.test.cjs', 'other.test.cjs')
    assert.equal(code, 1)
    assert.match(JSON.stringify(results), /"passed":1,"failed":2,.*passed alone: [^"]*Timeout/)
  })

  it('count as failed when they fail again', () => {
    assert.deepEqual(run('never.test.cjs', 'always.test.cjs'), [
      1,
      { passed: 2, failed: 1, skipped: 0, failures: ['fails: broken'], skips: [], notes: [] },
    ])
  })
})
