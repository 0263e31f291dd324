/** Runs one step as a process, with its output in a log, and ends it with all that it has started if its time is over. */
import { execFileSync, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { closeSync, existsSync, globSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import type { Step } from './step.ts'

export const POLL_MS = 100
/** For the processes of a step to remove their containers and mounts. */
const CLEANUP_MS = 10_000
const SUMMARY = join(import.meta.dirname, '../summary.mjs')

/** The part of a file of results that the plan reads; see ../summary.mjs. */
const Results = t.type({ passed: t.number, failed: t.number, skipped: t.number, failures: t.array(t.string) })
export type Results = t.TypeOf<typeof Results>

export const summary = (...args: readonly string[]): void => {
  execFileSync(process.execPath, [SUMMARY, ...args])
}

/** The path of a step's results and log, without `.json` and `.log`. */
export const stemOf = (directory: string, { name }: Step): string =>
  join(directory, name.replace(/[/ ]/g, '-'))

const readResults = (file: string): Results | undefined => {
  const json = E.tryCatch((): unknown => JSON.parse(readFileSync(file, 'utf8')), String)
  return E.isRight(json) && Results.is(json.right) ? json.right : undefined
}

/** Daemons leave their parent and its process group, but keep the environment. A process may end while it is read. */
const markedProcesses = (mark: string): readonly number[] =>
  globSync('/proc/[0-9]*').flatMap((path) => {
    const environment = E.tryCatch(() => readFileSync(`${path}/environ`, 'latin1'), String)
    return E.isRight(environment) && environment.right.includes(mark) ? [Number(path.slice(6))] : []
  })

const endProcesses = async (find: () => readonly number[]): Promise<void> => {
  for (const signal of ['SIGTERM', 'SIGKILL']) {
    for (const pid of find()) E.tryCatch(() => process.kill(pid, signal), String)
    for (let ms = 0; ms < CLEANUP_MS && find().length > 0; ms += POLL_MS) await sleep(POLL_MS)
  }
}

/** Returns the results, which are also in the step's file; undefined if the step was cut off before any of its tests had failed. */
export const execute = async (
  step: Step,
  stem: string,
  isOver: () => boolean,
): Promise<Results | undefined> => {
  const [file, mark, beganMs] = [`${stem}.json`, randomUUID(), performance.now()]
  const log = openSync(`${stem}.log`, 'w')
  const child = spawn('nice', ['-n', step.lane === 'computing' ? '19' : '0', ...step.command], {
    stdio: ['ignore', log, log],
    env: { ...process.env, RESULTS_FILE: file, CI_STEP_MARK: mark },
  })
  closeSync(log)
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null
  while (isRunning() && !isOver()) await sleep(POLL_MS)
  if (isRunning()) {
    // What fails from here on does so because its processes end.
    const before = existsSync(file) ? readFileSync(file) : undefined
    const hasFailed = (readResults(file)?.failed ?? 0) > 0
    await endProcesses(() => [
      ...new Set([...(isRunning() && child.pid !== undefined ? [child.pid] : []), ...markedProcesses(mark)]),
    ])
    rmSync(file, { force: true })
    if (before === undefined || !hasFailed) return undefined
    writeFileSync(file, before)
  }
  summary('record', file, String(child.exitCode ?? 1), ((performance.now() - beganMs) / 1000).toFixed(0))
  return expectDefined(readResults(file), `the results of ${step.name}`)
}
