/** The table of lasting faults: for each fault and program, the share of time that clients wait, and the number of elections. */
import { join } from 'node:path'
import type { Table } from '../figures.ts'
import { printTable } from '../report.ts'
import { LASTING_FAULTS } from './fault.ts'
import { checkNeeds, forEachConcurrently, type Need, NETWORK_NEEDS, runIsolated } from '../isolated.ts'
import { type Program, PROGRAMS } from './program.ts'

const HEADING = 'lasting fault: share of time that clients wait, elections'
/** The limit for all of a case except its measured time. */
const SETUP_TIMEOUT_MS = 300_000

export const FAULT_NEEDS: readonly Need[] = [...NETWORK_NEEDS, ['strace', 'strace', '--version']]
const CLIENT_NEEDS: readonly Need[] = [
  ["Debian's ceph-common", '/usr/bin/python3', '-c', 'import rados, ceph_daemon'],
  ["monmaptool (Debian's ceph-base)", 'monmaptool', '--version'],
]
const PROGRAM_NEEDS: Readonly<Record<Program['name'], readonly Need[]>> = {
  ours: CLIENT_NEEDS,
  real: [...CLIENT_NEEDS, ['ceph-mon', 'ceph-mon', '--version']],
  etcd: [["etcd (Debian's etcd-server)", 'etcd', '--version']],
}

interface Selection {
  readonly only: string | undefined
  /** Matched against `lasting: ` and a fault's title. */
  readonly rows: string
  readonly seconds: number
  /** The number of cases that run at the same time. */
  readonly jobs: number
}

/** The titles that `--rows` is matched against. */
export const LASTING_ROWS = LASTING_FAULTS.map(({ title }) => `lasting: ${title}`)

/** Returns the cell for the titles of a program and a fault; undefined after a failure. */
export const measureLastingFault = (
  program: string,
  fault: string,
  seconds: number,
): Promise<string | undefined> =>
  runIsolated(
    [join(import.meta.dirname, 'case.ts'), program, fault, String(seconds)],
    SETUP_TIMEOUT_MS + seconds * 1000,
  )

/**
 * Prints and returns the table, or none. Sets the exit code to 1 if a case fails, or if rows that were selected cannot be measured at all.
 */
export const printLastingFaults = async ({
  only,
  rows,
  seconds,
  jobs,
}: Selection): Promise<readonly Table[]> => {
  const faults = LASTING_FAULTS.map(({ title }) => title).filter((title) =>
    new RegExp(rows).test(`lasting: ${title}`),
  )
  if (faults.length === 0) return []
  const programs = (checkNeeds('The table of lasting faults', FAULT_NEEDS) ? PROGRAMS : [])
    .filter(
      ({ name, title }) =>
        (only ?? name) === name && checkNeeds(`The column '${title}' of lasting faults`, PROGRAM_NEEDS[name]),
    )
    .map(({ title }) => title)
  if (programs.length === 0) {
    if (rows !== '') process.exitCode = 1
    return []
  }
  const cases = faults.flatMap((fault) => programs.map((program) => ({ fault, program, cell: '' })))
  process.stderr.write(
    `lasting faults: ${cases.length} cases, ${jobs} at a time, each about 40 + ${seconds} s\n`,
  )
  await forEachConcurrently(cases, jobs, async (one, at) => {
    one.cell = (await measureLastingFault(one.program, one.fault, seconds)) ?? 'failed'
    process.stderr.write(`[${at + 1}/${cases.length}] ${one.program}: ${one.fault}: ${one.cell}\n`)
  })
  const columnOf = (title: string): readonly string[] => [
    title,
    ...cases.filter(({ program }) => program === title).map(({ cell }) => cell),
  ]
  return [printTable([[HEADING, ...faults], ...programs.map(columnOf)])]
}
