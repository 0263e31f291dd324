/**
 * Runs mocha on the given tests in two processes, or as many as --jobs says, and then the files with failed tests again: alone, one after the other. This is
 * for tests in which dozens of Ceph's programs share a few cores with those of other tests, so that a timeout may expire. A
 * test that fails both times has failed. A test that passes the second time is named before the total: that it depends on
 * the load of the machine is also a defect. A violation of safety may depend on rare timing, so it is never tried again.
 *
 *   node tools/ci/twice.mjs [--OPTION=VALUE...] PATH...       writes the counts to RESULTS_FILE: see counting-reporter.cjs
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import { sumOf } from './counts.cjs'

/** If more files have failures, the cause is not the load, and a second run does not help. */
const FILES_MAX = 6

/** The files that check acknowledged writes, their order, or access. Any failure in them but a timeout counts as a violation. */
const SAFETY_FILES =
  /contract|chaos|kill|linearizable|history|power-failure|synced|failover|network|membership|quorum|repeated|race|restore|recover|vault|cephx|hostile|ticket|thrash/
const TIMEOUT =
  /: (?:Timeout of \d+ms exceeded|still not: |waited \d+ ms for |no quorum)|ETIMEDOUT|EADDRINUSE/
/** The verdicts of tools/harness/contract/, in any file. */
const VIOLATION = /not linearizable|no order found/i

const isViolation = (file, failure) =>
  VIOLATION.test(failure) || (SAFETY_FILES.test(basename(file)) && !TIMEOUT.test(failure))

const results = process.env.RESULTS_FILE ?? '.cache/results/twice.json'
const reporter = fileURLToPath(import.meta.resolve('./counting-reporter.cjs'))

/** Returns the counts by file. If there are none, the run was interrupted, and this process exits with the same code. */
const run = (words, file) => {
  const env = { ...process.env, RESULTS_FILE: file }
  const { status } = spawnSync('mocha', [...words, '--exit', '--reporter', reporter], {
    stdio: 'inherit',
    env,
  })
  try {
    return JSON.parse(readFileSync(file, 'utf8')).files
  } catch {
    process.exit(status || 1)
  }
}

const args = process.argv.slice(2)
const jobs = args.some((arg) => arg.startsWith('--jobs=')) ? [] : ['--jobs=2']
const first = run(['--parallel', ...jobs, ...args], results)
const failing = Object.keys(first).filter(
  (file) => first[file].failed > 0 && !first[file].failures.some((failure) => isViolation(file, failure)),
)
if (failing.length > 0 && failing.length <= FILES_MAX && !failing.includes('')) {
  process.stdout.write(`--- run again, alone: ${failing.map((file) => basename(file)).join(' ')}\n`)
  const options = args.filter((arg) => arg.startsWith('--'))
  const second = run([...options, ...failing], `${results}.second`)
  const files = { ...first, ...second }
  const notes = failing
    .filter((file) => second[file]?.failed === 0)
    .flatMap((file) => first[file].failures)
    .map((failure) => `failed beside other tests, and passed alone: ${failure}`)
  writeFileSync(results, JSON.stringify({ ...sumOf(Object.values(files)), notes, files }))
}
process.exitCode = JSON.parse(readFileSync(results, 'utf8')).failed > 0 ? 1 : 0
