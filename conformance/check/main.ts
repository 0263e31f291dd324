/**
 * `make check`: model-checks the specifications, checks the code and a real trace against them, and runs the fault simulator briefly.
 * With an argument, it runs only the checks whose names begin with it.
 * The exit code is 1 when a check fails or cannot run.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { statSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { tla2toolsJar } from '../tlc/fetch-tla2tools.ts'
import { CHECKS, jobsOf, selectChecks } from './checks.ts'
import type { Check, CheckResult, Row } from './contract.ts'
import { durationText, hasFailed, progressText, reportText } from './table.ts'
import { PAGE } from './trace.ts'

/** Limits the worker processes, each of which runs TLC with its own Java heap. */
const WORKERS_MAX = 4
/** A progress line is printed after this long without output. */
const PROGRESS_INTERVAL_MS = 15_000

const secondsSince = (startedMs: number): number => (performance.now() - startedMs) / 1000

const print = (text: string): void => {
  process.stdout.write(`${text}\n`)
}

const runInWorker = (worker: ChildProcess, check: Check): Promise<CheckResult> =>
  new Promise((resolve) => {
    const onExit = (code: number | null, signal: string | null): void => {
      resolve({
        summary: 'could not run',
        failure: `Its process exited with ${signal ?? `exit code ${code}`}.`,
      })
    }
    worker.once('exit', onExit)
    worker.once('message', (result: CheckResult) => {
      worker.off('exit', onExit)
      resolve(result)
    })
    worker.send(CHECKS.indexOf(check))
  })

const runChecks = async (checks: readonly Check[]): Promise<readonly Row[]> => {
  const rows = new Map<Check, Row>()
  const running = new Set<Check>()
  const progressPrefix = (): string => `[${rows.size}/${checks.length}]`
  const progress = setInterval(() => {
    const names = [...running].map(({ name }) => name).join(', ')
    print(`${progressPrefix()} still running after ${durationText(secondsSince(0))}: ${names}`)
  }, PROGRESS_INTERVAL_MS)
  const jobs = jobsOf(checks).values()
  const work = async (): Promise<void> => {
    let worker: ChildProcess | undefined
    for (const job of jobs)
      for (const check of job) {
        if (worker?.connected !== true) worker = fork(join(import.meta.dirname, 'worker.ts'))
        const startedMs = performance.now()
        running.add(check)
        const row = { ...check, ...(await runInWorker(worker, check)), seconds: secondsSince(startedMs) }
        running.delete(check)
        rows.set(check, row)
        print(progressText(progressPrefix(), row))
        progress.refresh()
      }
    if (worker?.connected === true) worker.disconnect()
  }
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), WORKERS_MAX) }, work))
  clearInterval(progress)
  return checks.map((check) => expectDefined(rows.get(check), `the result of ${check.title}`))
}

/** Writes the counts to RESULTS_FILE for `make ci`, which counts each check as a test. */
const writeResults = async (rows: readonly Row[]): Promise<void> => {
  const file = process.env['RESULTS_FILE']
  if (file === undefined) return
  const failures = rows.filter(hasFailed).map(({ title, summary }) => `${title}: ${summary}`)
  const counts = { passed: rows.length - failures.length, failed: failures.length, skipped: 0 }
  await writeFile(file, JSON.stringify({ ...counts, failures, skips: [] }))
}

const main = async (only = ''): Promise<number> => {
  const checks = selectChecks(only)
  if (checks.length === 0) {
    print(
      [
        `No check begins with '${only}'. ONLY takes the beginning of one of these:`,
        ...CHECKS.map(({ name }) => `  ${name}`),
      ].join('\n'),
    )
    return 1
  }
  const jar = await tla2toolsJar()
  if (E.isLeft(jar)) {
    print(`${jar.left}\nNOT CHECKED`)
    return 1
  }
  if (only === '')
    print(`${checks.length} checks with the model checker TLC; about three minutes on two cores.`)
  const rows = await runChecks(checks)
  if (only === '') print(reportText(rows, secondsSince(0)))
  if ((statSync(PAGE, { throwIfNoEntry: false })?.mtimeMs ?? 0) > performance.timeOrigin)
    print(
      `To see the real monitors' run, with the statechart and the TLA+ action of each step, open\n${PAGE}`,
    )
  await writeResults(rows)
  return rows.some(hasFailed) ? 1 : 0
}

process.exitCode = await main(process.argv[2])
