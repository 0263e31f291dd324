/** Runs tests in this process. A new process would take longer to load and compile the monitor than most of them take to run. */
import { randomUUID } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect, parseArgs } from 'node:util'
import Mocha from 'mocha'
import MOCHARC from '../../.mocharc.json' with { type: 'json' }
import type { CheckResult } from './contract.ts'

/** The arguments of mocha for each run: files, directories, and `--grep` or `--fgrep`. */
export type Runs = readonly (readonly string[])[]

const testFilesOf = (path: string): readonly string[] =>
  statSync(path).isDirectory()
    ? readdirSync(path, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.test.ts'))
        .sort()
        .map((name) => join(path, name))
    : [path]

const loadTests = async (args: readonly string[]): Promise<Mocha> => {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { grep: { type: 'string' }, fgrep: { type: 'string' } },
  })
  const { timeout } = MOCHARC
  const mocha = new Mocha({ ...values, timeout, forbidPending: true, reporter: Mocha.reporters.Base })
  for (const file of positionals.flatMap((path) =>
    testFilesOf(resolve(import.meta.dirname, '../..', path)),
  )) {
    mocha.suite.emit('pre-require', globalThis, file, mocha)
    // With a new URL, a file that an earlier run has loaded declares its tests again.
    await import(`${pathToFileURL(file).href}?${randomUUID()}`)
  }
  return mocha
}

/** A run fails if a test fails or is skipped, or if it selects no test. */
export const runTests = async (runs: Runs): Promise<CheckResult> => {
  let total = 0
  for (const args of runs) {
    const mocha = await loadTests(args)
    const totalBefore = total
    const failures: string[] = []
    await new Promise((done) => {
      mocha
        .run(done)
        .on('pass', () => total++)
        .on('fail', (test, error) => failures.push(`${test.fullTitle()}\n${inspect(error)}`))
    })
    mocha.dispose()
    if (failures.length > 0) return { summary: 'a test fails', failure: failures.join('\n\n') }
    if (total === totalBefore)
      return { summary: 'no test has run', failure: `No test matches ${args.join(' ')}` }
  }
  return { summary: total === 1 ? '1 test passes' : `${total} tests pass` }
}
