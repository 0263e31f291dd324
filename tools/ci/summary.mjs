/**
 * The results of the steps of `make ci`, one file for each step: how many tests passed, failed and were skipped, and
 * which ones failed or were skipped.
 *
 *   record FILE CODE S [CPU]   completes the results of a step that has ended after S seconds, and CPU seconds of CPU time
 *   skip FILE WHY        records a step that could not run
 *   note FILE LINES      records lines that are printed before the total, and are not counted
 *   times DIRECTORY      prints the seconds of each step and of each test file, the slowest first
 *   sum DIRECTORY        prints what failed and what was skipped, then the total; sets the exit code
 *
 * In CI a skipped test fails the run, unless its title contains a line of the file PERMITTED_SKIPS.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { sumOf } from './counts.cjs'

/** The last lines of a step's log, shown when the step failed without naming its failures. */
const LOG_LINES = 10
/** For each step, so that every step is visible at the end of the output. */
const LINES_SHOWN_MAX = 12
const LINE_CHARS_MAX = 400

const NOTHING = { ...sumOf([]), notes: [] }
const read = (file) => ({ ...NOTHING, ...JSON.parse(readFileSync(file, 'utf8')) })
const write = (file, results) => {
  writeFileSync(file, `${JSON.stringify(results)}\n`)
}

const tailOf = (log) => {
  const lines = existsSync(log) ? readFileSync(log, 'utf8').trimEnd().split('\n') : []
  return lines.filter((line) => line.trim() !== '').slice(-LOG_LINES)
}

/** Steps that write their own results. One that has written none was interrupted, whatever its exit code. */
const COUNTING = /^(unit|monitor|simulated|variants|check|spec|conformance)$/
/** So does the step of one file, but all of its tests may be `@nightly`, or for a release of Ceph that is missing. */
const OF_FILE = /^test-/

const record = (file, code, seconds, cpuSeconds) => {
  const isCutShort =
    !existsSync(file) && [COUNTING, OF_FILE].some((names) => names.test(basename(file, '.json')))
  const ok = code === '0' && !isCutShort
  const results = existsSync(file) ? read(file) : { ...NOTHING, passed: ok ? 1 : 0, failed: ok ? 0 : 1 }
  if (ok && COUNTING.test(basename(file, '.json')) && results.passed + results.failed + results.skipped === 0)
    Object.assign(results, { failed: 1, failures: ['it has run no test'] })
  // A step that failed without counting its failures counts as one failure.
  if (!ok && results.failed === 0) results.failed = 1
  if (!ok && results.failures.length === 0)
    results.failures = [
      `${isCutShort ? 'cut short, ' : ''}exit code ${code}; its last lines:`,
      ...tailOf(file.replace(/\.json$/, '.log')),
    ]
  write(file, { ...results, seconds, cpuSeconds })
}

/** If there are many titles, only their number for each suite. */
const grouped = (titles) => {
  if (titles.length <= LINES_SHOWN_MAX) return titles
  const counts = new Map()
  for (const title of titles) {
    const suite = title.split(' > ', 1)[0]
    counts.set(suite, (counts.get(suite) ?? 0) + 1)
  }
  return [...counts].map(([suite, count]) => `${suite}: ${count}`)
}

const print = (line) => {
  process.stdout.write(`${line.length > LINE_CHARS_MAX ? `${line.slice(0, LINE_CHARS_MAX)}…` : line}\n`)
}

const printList = (title, lines) => {
  print(title)
  for (const line of lines.slice(0, LINES_SHOWN_MAX)) print(`    ${line}`)
  if (lines.length > LINES_SHOWN_MAX) print(`    … and ${lines.length - LINES_SHOWN_MAX} more, above`)
}

const permittedCount = (skips) => {
  const file = process.env.PERMITTED_SKIPS ?? ''
  const lines = file === '' ? [] : readFileSync(file, 'utf8').split('\n')
  const permitted = lines.filter((line) => /^[^#\s]/.test(line))
  return skips.filter((title) => permitted.some((part) => title.includes(part))).length
}

const readSteps = (directory) =>
  (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => name.endsWith('.json'))
    .map((name) => ({ name: basename(name, '.json'), ...read(join(directory, name)) }))

const times = (directory) => {
  const steps = readSteps(directory).filter(({ seconds }) => seconds !== undefined)
  for (const { name, seconds, cpuSeconds, files = {} } of steps.sort((a, b) => b.seconds - a.seconds)) {
    print(`${seconds} s ${name}${cpuSeconds === undefined ? '' : `, ${cpuSeconds} s of CPU time`}`)
    for (const [file, { ms }] of Object.entries(files).sort(([, a], [, b]) => b.ms - a.ms))
      print(`${(ms / 1000).toFixed(1).padStart(9)} s ${relative('.', file)}`)
  }
}

const sum = (directory) => {
  const steps = readSteps(directory)
  if (steps.length === 0)
    steps.push({ ...NOTHING, name: 'install', failed: 1, failures: ['no step was started: see above'] })
  for (const { name, skips, skipped } of steps.filter((step) => step.skipped > 0))
    printList(`skipped in ${name}: ${skipped}`, grouped(skips))
  for (const { name, failures, failed } of steps.filter((step) => step.failed > 0))
    printList(`FAILED in ${name}: ${failed}`, failures)
  const { passed, failed, skipped, skips } = sumOf(steps)
  const unexpected = skipped - permittedCount(skips)
  const strict = !['', 'false'].includes(process.env.CI ?? '')
  if (strict && unexpected > 0)
    print(`in CI, skipped tests make the check fail; not permitted: ${unexpected}`)
  for (const note of steps.flatMap(({ notes }) => notes)) print(note)
  print(`${passed} passed, ${failed} failed, ${skipped} skipped`)
  process.exitCode = failed > 0 || passed === 0 || (strict && unexpected > 0) ? 1 : 0
}

const [verb, path, argument = '', seconds, cpu] = process.argv.slice(2)
if (verb === 'record') record(path, argument, Number(seconds), cpu && Number(cpu))
else if (verb === 'skip') write(path, { ...NOTHING, skipped: 1, skips: argument.split('\n') })
else if (verb === 'note') write(path, { ...NOTHING, notes: argument.match(/.+/g) ?? [] })
else if (verb === 'times') times(path)
else sum(path)
