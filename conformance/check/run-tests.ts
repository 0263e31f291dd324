/** Runs tests in this process. A new process would take longer to load and compile the monitor than most of them take to run. */
import { randomUUID } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect } from 'node:util'
import Mocha from 'mocha'
import MOCHARC from '../../.mocharc.json' with { type: 'json' }
import type { CheckResult } from './contract.ts'

const ROOT = resolve(import.meta.dirname, '../..')

/** The test files at a path, which is relative to the project's root. */
export const testFilesOf = (path: string): readonly string[] =>
  statSync(join(ROOT, path)).isDirectory()
    ? readdirSync(join(ROOT, path), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.test.ts'))
        .sort()
        .map((name) => join(path, name))
    : [path]

const loadTests = async (file: string): Promise<Mocha> => {
  const mocha = new Mocha({ timeout: MOCHARC.timeout, reporter: Mocha.reporters.Base })
  mocha.suite.emit('pre-require', globalThis, file, mocha)
  // With a new URL, a file that an earlier check has loaded declares its tests again.
  await import(`${pathToFileURL(join(ROOT, file)).href}?${randomUUID()}`)
  return mocha
}

/** Runs all tests of each file, and stops after the first file with a failure. A test that needs Linux or root may skip itself. */
export const runTests = async (files: readonly string[]): Promise<CheckResult> => {
  let [passed, skipped] = [0, 0]
  for (const file of files) {
    const mocha = await loadTests(file)
    const failures: string[] = []
    await new Promise((done) => {
      mocha
        .run(done)
        .on('pass', () => passed++)
        .on('pending', () => skipped++)
        .on('fail', (test, error) => failures.push(`${file}: ${test.fullTitle()}\n${inspect(error)}`))
    })
    mocha.dispose()
    if (failures.length > 0) return { summary: 'a test fails', failure: failures.join('\n\n') }
  }
  if (passed === 0) return { summary: 'no test has run', failure: `No test of ${files.join(' ')} has run.` }
  return { summary: `${passed} tests pass${skipped === 0 ? '' : `, ${skipped} cannot run here`}` }
}
