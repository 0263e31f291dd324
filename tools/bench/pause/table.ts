/**
 * The table of I/O pauses. The trials of each case are kept for the current commit, with their cluster logs, so the table may be measured
 * in parts.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as t from 'io-ts'
import type { Implementation } from '../../harness/real/quorum-cluster.ts'
import { CLIENT_RELEASE, findRelease } from '../../thrash/needs.ts'
import { decode } from '../../thrash/observe.ts'
import { WAIT_MS } from '../../thrash/wait.ts'
import { currentCommit, leaveFigures } from '../figures.ts'
import { checkNeeds, forEachConcurrently, NETWORK_NEEDS, runIsolated } from '../isolated.ts'
import { IMPLEMENTATIONS, printTable } from '../report.ts'
import { PAUSE_EVENTS } from './events.ts'
import { TIMER_SETS } from './timers.ts'
import { pauseText, timelineText, Trial } from './trial.ts'

interface Case {
  readonly program: Implementation
  readonly timers: string
  readonly title: string
}

interface Selection {
  readonly only: string | undefined
  /** Matched against `pause, short timers: an OSD is killed` and the like. */
  readonly rows: string
  readonly trials: number
  readonly jobs: number
}

const TITLES = PAUSE_EVENTS.map(({ title }) => title)
const COLUMNS = Object.keys(TIMER_SETS).flatMap((timers) =>
  IMPLEMENTATIONS.map((program) => ({ timers, program })),
)
const CASES: readonly Case[] = COLUMNS.flatMap((column) => TITLES.map((title) => ({ ...column, title })))

const rowOf = ({ timers, title }: Case): string => `pause, ${timers} timers: ${title}`

/** The titles that `rows` is matched against. Patterns such as 'killed' also select quick tables, and must not start hours of measurements. */
export const pauseRows = (rows: string): readonly string[] =>
  rows === '' || rows.includes('pause') ? CASES.map(rowOf) : []

const fileOf = (directory: string, { program, timers, title }: Case): string =>
  join(directory, `${program}-${timers}-${title.replaceAll(/\W+/g, '-')}.json`)

const readTrials = (path: string): readonly Trial[] =>
  existsSync(path) ? decode(t.array(Trial), JSON.parse(readFileSync(path, 'utf8'))) : []

/** Measures the selected cases and prints the tables. If each row that has results is complete, writes them for `make pages`. */
export const printPauses = async ({ only, rows, trials, jobs }: Selection): Promise<void> => {
  const chosen = pauseRows(rows).filter((title) => new RegExp(rows).test(title))
  const cases = CASES.filter((one) => (only ?? one.program) === one.program && chosen.includes(rowOf(one)))
  if (cases.length === 0) return
  const release = findRelease(CLIENT_RELEASE)
  if (release === undefined)
    process.stderr.write(
      'I/O pauses were NOT MEASURED: as root, run tools/ci/ceph-root .cache/ceph-root/forky forky\n',
    )
  if (release === undefined || !checkNeeds('The table of I/O pauses', NETWORK_NEEDS)) {
    if (rows !== '') process.exitCode = 1
    return
  }
  const directory = join('.cache/bench-pause', currentCommit())
  mkdirSync(directory, { recursive: true })
  process.stderr.write(
    `I/O pauses: ${cases.length} cases, ${jobs} at a time, each with ${trials} trials of up to 2 minutes; results in ${directory}\n`,
  )
  await forEachConcurrently(cases, jobs, async (one) => {
    const args = [join(import.meta.dirname, 'case.ts'), one.program, one.timers, one.title, String(trials)]
    writeFileSync(fileOf(directory, one), (await runIsolated(args, (trials + 1) * WAIT_MS)) ?? '[]')
  })
  const trialsOf = (one: Case) => readTrials(fileOf(directory, one))
  const titles = TITLES.filter((title) => COLUMNS.some((column) => trialsOf({ ...column, title }).length > 0))
  const print = (heading: string, textOf: (results: readonly Trial[]) => string) =>
    printTable([
      [heading, ...titles],
      ...COLUMNS.map((column) => [
        `${column.program === 'ours' ? 'Monclave' : `ceph-mon ${release.version}`}, ${column.timers} timers`,
        ...titles
          .map((title) => trialsOf({ ...column, title }))
          .map((results) => (results.length === 0 ? '' : textOf(results))),
      ]),
    ])
  const tables = [
    print(`longest write: median (worst) of ${trials} trials`, pauseText),
    print('worst trial: new leader, daemon down, write done (s)', timelineText),
  ]
  const shown = CASES.filter(({ title }) => titles.includes(title))
  if (shown.length > 0 && shown.every((one) => trialsOf(one).length === trials)) leaveFigures('pause', tables)
}
