/** Runs tests in a copy of the source. */
import { execFile } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { promisify } from 'node:util'
import type { Check } from './mutant.ts'

const ROOT = resolve(import.meta.dirname, '../..')
const COPIED = [
  'src',
  'test',
  'spec',
  'conformance',
  'bin',
  'docs',
  'tools',
  '.mocharc.json',
  'package.json',
  'tsconfig.json',
]
const CHECK_MS_MAX = 900_000

export interface Failure {
  /** Selects only the test that has failed. */
  readonly by: Check
  /** The first line of its message. */
  readonly says: string
}

/** Replaces the job's copy of the source, and returns its directory. */
export const makeCopy = (job: string): string => {
  const directory = join(ROOT, '.cache/mutant', job)
  rmSync(directory, { recursive: true, force: true })
  for (const name of COPIED) cpSync(join(ROOT, name), join(directory, name), { recursive: true })
  mkdirSync(join(directory, '.cache'))
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'))
  return directory
}

interface Report {
  readonly stats: { readonly passes: number }
  readonly failures: readonly {
    readonly file?: string
    readonly fullTitle: string
    readonly err: { readonly message?: string }
  }[]
}

export const startsMonitors = (check: Check): boolean =>
  check.some((word) => /^test\/(ceph|privileged)\//.test(word))

/** The first failure, or how many tests have passed. Errors: mocha has no result, as with a mutant that does not compile. */
export const runCheck = async (
  directory: string,
  check: Check,
  timeoutMs = CHECK_MS_MAX,
): Promise<Failure | number> => {
  const run = (...args: readonly string[]): Promise<unknown> =>
    promisify(execFile)(process.execPath, args, {
      cwd: directory,
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
      maxBuffer: 1 << 28,
    })
  if (startsMonitors(check)) await run('tools/build/build.mjs')
  const output = join(directory, 'report.json')
  rmSync(output, { force: true })
  const mocha = [
    'node_modules/mocha/bin/mocha.js',
    '--no-config',
    '--extension=test.ts',
    '--bail',
    '--exit',
    '--timeout=300000',
    '--reporter=json',
  ]
  const error = await run(...mocha, `--reporter-option=output=${output}`, ...check).then(
    () => undefined,
    (cause: unknown) => cause,
  )
  if (!existsSync(output)) throw new Error(`${check.join(' ')} has not come to its end`, { cause: error })
  // Mocha has written it.
  const { stats, failures } = JSON.parse(readFileSync(output, 'utf8')) as Report
  const [first] = failures
  if (first === undefined) return stats.passes
  const { file, fullTitle, err } = first
  const isTest = file !== undefined && !/"(?:before|after) (?:all|each)" hook/.test(fullTitle)
  return {
    by: isTest ? [relative(directory, file), '--fgrep', fullTitle] : check,
    says: err.message?.split('\n')[0] ?? '',
  }
}
