import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

describe('test files that throw while they are loaded', () => {
  const directory = mkdtempSync(join(tmpdir(), 'load-error-'))
  after(() => {
    rmSync(directory, { recursive: true })
  })

  it('are each reported with their name and their own error', () => {
    const names = ['first', 'second']
    for (const name of names)
      writeFileSync(
        join(directory, `${name}.test.ts`),
        `const cause: string = 'of the ${name}'\nthrow new Error(cause)\n`,
      )
    const results = join(directory, 'results.json')
    const options = ['--parallel', '--jobs=2', '--reporter=tools/ci/counting-reporter.cjs']
    const { status } = spawnSync('node_modules/.bin/mocha', [...options, directory], {
      env: { ...process.env, RESULTS_FILE: results },
    })
    assert.equal(status, names.length)
    // The reporter has written it.
    const { files } = JSON.parse(readFileSync(results, 'utf8')) as {
      readonly files: Readonly<Record<string, { readonly failures: readonly string[] }>>
    }
    for (const name of names)
      assert.match(
        files[join(directory, `${name}.test.ts`)]?.failures.join() ?? '',
        new RegExp(`${name}.test.ts cannot be loaded: Error: of the ${name}$`),
      )
  })
})
