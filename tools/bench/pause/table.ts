/**
 * The table of I/O pauses. In a row, each program has a cluster, and they take turns. The trials of each row are kept for the current
 * commit, with their cluster logs, so the rows may be measured in several runs.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as t from 'io-ts'
import { CLIENT_RELEASE, findRelease } from '#tools/thrash/needs.ts'
import { decode } from '#tools/thrash/observe.ts'
import { WAIT_MS } from '#tools/thrash/wait.ts'
import { type Contender, CONTENDERS, PUBLISHED_TURNS_MIN, takeTurns } from '../contender.ts'
import { currentCommit, leaveFigures } from '../figures.ts'
import { checkNeeds, forEachConcurrently, NETWORK_NEEDS, startIsolated } from '../isolated.ts'
import { printTable, TITLES } from '../report.ts'
import { PAUSE_EVENTS } from './events.ts'
import { TIMER_SETS } from './timers.ts'
import { pauseText, timelineText, Trial } from './trial.ts'

interface PauseRow {
  readonly timers: string
  readonly event: string
}

export const PAUSE_ROWS: readonly PauseRow[] = Object.keys(TIMER_SETS).flatMap((timers) =>
  PAUSE_EVENTS.map(({ title }) => ({ timers, event: title })),
)

export const titleOf = ({ timers, event }: PauseRow): string =>
  timers === 'default' ? event : `${timers} timers: ${event}`

const nameOf = ({ timers, event }: PauseRow): string => `pause, ${timers} timers: ${event}`

/** The names that `rows` is matched against. Patterns such as 'killed' also select quick tables, and must not start hours of measurements. */
export const pauseRows = (rows: string): readonly string[] =>
  rows === '' || rows.includes('pause') ? PAUSE_ROWS.map(nameOf) : []

/** Program → its trials. */
const Results = t.record(t.string, t.readonlyArray(Trial))
type Results = t.TypeOf<typeof Results>

const measureRow = async (
  row: PauseRow,
  contenders: readonly Contender[],
  trials: number,
): Promise<Results> => {
  const cases = []
  for (const contender of contenders) {
    const args = [join(import.meta.dirname, 'case.ts'), contender, row.timers, row.event]
    const program = await startIsolated(args, 2 * WAIT_MS)
    await program.ask()
    cases.push({ contender, ...program })
  }
  const results = await takeTurns(cases, trials, async ({ contender, ask }) => {
    const line = await ask()
    if (line === undefined) return []
    const trial = decode(Trial, JSON.parse(line))
    process.stderr.write(`${contender}: ${titleOf(row)}: ${trial.seconds.toFixed(2)} s\n`)
    return [trial]
  })
  for (const { end } of cases) await end()
  return Object.fromEntries([...results].map(([{ contender }, all]) => [contender, all.flat()]))
}

/**
 * Measures the rows, `jobs` at a time, and prints all that have results. If those are complete, writes them for `make pages`. Returns
 * false if this machine cannot measure them.
 */
export const printPauseRows = async (
  rows: readonly PauseRow[],
  contenders: readonly Contender[],
  trials: number,
  jobs: number,
): Promise<boolean> => {
  if (rows.length === 0 || contenders.length === 0) return true
  const release = findRelease(CLIENT_RELEASE)
  if (release === undefined)
    process.stderr.write(
      'I/O pauses were NOT MEASURED: as root, run tools/ci/ceph-root .cache/ceph-root/forky forky\n',
    )
  if (release === undefined || !checkNeeds('The table of I/O pauses', NETWORK_NEEDS)) return false
  const directory = join('.cache/bench-pause', currentCommit())
  mkdirSync(directory, { recursive: true })
  const fileOf = (row: PauseRow): string => join(directory, `${titleOf(row).replaceAll(/\W+/g, '-')}.json`)
  process.stderr.write(
    `I/O pauses: ${rows.length} rows, ${jobs} at a time, with ${trials} trials of up to 2 minutes for each program; results in ${directory}\n`,
  )
  await forEachConcurrently(rows, jobs, async (row) => {
    writeFileSync(fileOf(row), JSON.stringify(await measureRow(row, contenders, trials)))
  })
  const shown = PAUSE_ROWS.filter((row) => existsSync(fileOf(row)))
  const results = shown.map((row) => decode(Results, JSON.parse(readFileSync(fileOf(row), 'utf8'))))
  const print = (heading: string, textOf: (all: readonly Trial[]) => string) =>
    printTable([
      [heading, ...shown.map(titleOf)],
      ...CONTENDERS.map((contender) => [
        TITLES[contender].replace(/[\d.]+/, release.version),
        ...results.map(({ [contender]: all = [] }) => (all.length === 0 ? '' : textOf(all))),
      ]),
    ])
  const tables = [
    print(`longest write: median (worst) of ${trials} trials`, pauseText),
    print('worst trial: new leader, daemon down, write done (s)', timelineText),
  ]
  const isComplete = results.every((one) =>
    CONTENDERS.every((contender) => one[contender]?.length === trials),
  )
  if (isComplete && trials >= PUBLISHED_TURNS_MIN) leaveFigures('pause', tables)
  return true
}

/** The rows whose names match `pattern`. */
export const choosePauseRows = (pattern: string): readonly PauseRow[] =>
  PAUSE_ROWS.filter(
    (row) => pauseRows(pattern).includes(nameOf(row)) && new RegExp(pattern).test(nameOf(row)),
  )
