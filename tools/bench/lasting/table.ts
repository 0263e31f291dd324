/** The table of lasting faults: for each fault and program, the share of time that clients wait, and the number of elections. */
import { join } from 'node:path'
import { PUBLISHED_TURNS_MIN } from '../contender.ts'
import { leaveFigures, type Table } from '../figures.ts'
import { checkNeeds, forEachConcurrently, type Need, NETWORK_NEEDS, runIsolated } from '../isolated.ts'
import { printTable } from '../report.ts'
import { LASTING_FAULTS } from './fault.ts'
import { type Program, PROGRAMS } from './program.ts'
import { cellOfTurns } from './waiting.ts'

/** The limit for all of a case except its measured time. */
const SETUP_TIMEOUT_MS = 300_000

export const FAULT_NEEDS: readonly Need[] = [...NETWORK_NEEDS, ['strace', 'strace', '--version']]
const CLIENT_NEEDS: readonly Need[] = [
  ["Debian's ceph-common", '/usr/bin/python3', '-c', 'import rados, ceph_daemon'],
  ["monmaptool (Debian's ceph-base)", 'monmaptool', '--version'],
]
export const PROGRAM_NEEDS: Readonly<Record<Program['name'], readonly Need[]>> = {
  ours: CLIENT_NEEDS,
  real: [...CLIENT_NEEDS, ['ceph-mon', 'ceph-mon', '--version']],
  etcd: [["etcd (Debian's etcd-server)", 'etcd', '--version']],
}

interface Method {
  /** The measured time of each case. */
  readonly seconds: number
  readonly turns: number
  /** The number of cases that run at the same time. */
  readonly jobs: number
}

interface Selection extends Method {
  readonly only: string | undefined
  /** Matched against `lasting: ` and a fault's title. */
  readonly rows: string
}

/** The titles that `--rows` is matched against. */
export const LASTING_ROWS = LASTING_FAULTS.map(({ title }) => `lasting: ${title}`)

/**
 * Measures each program under each fault, both given by their titles, and prints the table. Returns it if it may be published: there
 * were enough turns, and no case has failed.
 */
export const printFaults = async (
  subject: string,
  faults: readonly string[],
  programs: readonly string[],
  { seconds, turns, jobs }: Method,
): Promise<Table | undefined> => {
  const cases = faults.flatMap((fault) =>
    programs.map((program) => ({ fault, program, lines: new Array<string | undefined>() })),
  )
  const queue = Array.from({ length: turns }, () => cases).flat()
  process.stderr.write(`${subject}: ${queue.length} cases, ${jobs} at a time, each about 40 + ${seconds} s\n`)
  await forEachConcurrently(queue, jobs, async ({ fault, program, lines }, at) => {
    const line = await runIsolated(
      [join(import.meta.dirname, 'case.ts'), program, fault, String(seconds)],
      SETUP_TIMEOUT_MS + seconds * 1000,
    )
    lines.push(line)
    process.stderr.write(`[${at + 1}/${queue.length}] ${program}: ${fault}: ${line ?? 'failed'}\n`)
  })
  const table = printTable([
    [`${subject}: share of time that clients wait, elections`, ...faults],
    ...programs.map((title) => [
      title,
      ...cases.filter(({ program }) => program === title).map(({ lines }) => cellOfTurns(lines)),
    ]),
  ])
  const hasFailed = cases.some(({ lines }) => cellOfTurns(lines) === 'failed')
  return turns < PUBLISHED_TURNS_MIN || hasFailed ? undefined : table
}

/**
 * Prints the selected rows, and writes a complete table for `make pages`. Sets the exit code to 1 if a case fails, or if rows that were
 * selected cannot be measured at all.
 */
export const printLastingFaults = async ({ only, rows, ...method }: Selection): Promise<void> => {
  const faults = LASTING_FAULTS.map(({ title }) => title).filter((title) =>
    new RegExp(rows).test(`lasting: ${title}`),
  )
  if (faults.length === 0) return
  const programs = (checkNeeds('The table of lasting faults', FAULT_NEEDS) ? PROGRAMS : [])
    .filter(
      ({ name, title }) =>
        (only ?? name) === name && checkNeeds(`The column '${title}' of lasting faults`, PROGRAM_NEEDS[name]),
    )
    .map(({ title }) => title)
  if (programs.length === 0) {
    if (rows !== '') process.exitCode = 1
    return
  }
  const table = await printFaults('lasting fault', faults, programs, method)
  if (table !== undefined && only === undefined && faults.length === LASTING_FAULTS.length)
    leaveFigures('lasting', [table])
}
