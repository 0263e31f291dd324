/** The table of lasting faults: for each fault and program, the share of time that clients wait, and the number of elections. */
import { execFile, spawnSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Table } from '../figures.ts'
import { printTable } from '../report.ts'
import { LASTING_FAULTS } from './fault.ts'
import { ISOLATED } from '../../harness/real/network.ts'
import { type Program, PROGRAMS } from './program.ts'

const HEADING = 'lasting fault: share of time that clients wait, elections'
/** The limit for all of a case except its measured time. */
const SETUP_TIMEOUT_MS = 300_000

type Need = readonly [what: string, program: string, ...args: string[]]

const FAULT_NEEDS: readonly Need[] = [
  ['root, with the right to create namespaces (unshare)', 'unshare', ...ISOLATED, 'true'],
  ["ip (Debian's iproute2) and veth devices", 'unshare', '--net', 'ip', 'link', 'add', 'type', 'veth'],
  ["nft (Debian's nftables)", 'unshare', '--net', 'nft', 'add table ip faults'],
  ['strace', 'strace', '--version'],
]
const CLIENT_NEEDS: readonly Need[] = [
  ["Debian's ceph-common", '/usr/bin/python3', '-c', 'import rados, ceph_daemon'],
  ["monmaptool (Debian's ceph-base)", 'monmaptool', '--version'],
]
const PROGRAM_NEEDS: Readonly<Record<Program['name'], readonly Need[]>> = {
  ours: CLIENT_NEEDS,
  real: [...CLIENT_NEEDS, ['ceph-mon', 'ceph-mon', '--version']],
  etcd: [["etcd (Debian's etcd-server)", 'etcd', '--version']],
}

/** Whether all needs are met; if not, prints the first that is missing. */
const checkNeeds = (subject: string, needs: readonly Need[]): boolean => {
  const missing = needs.find(([, program, ...args]) => spawnSync(program, args).status !== 0)
  if (missing !== undefined) process.stderr.write(`${subject} was NOT MEASURED: it needs ${missing[0]}\n`)
  return missing === undefined
}

const runCase = async (program: string, fault: string, seconds: number): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), 'lasting-'))
  const command = [process.execPath, '--import=tsx', join(import.meta.dirname, 'case.ts')]
  try {
    const { stdout } = await promisify(execFile)(
      'unshare',
      [...ISOLATED, ...command, program, fault, String(seconds)],
      {
        env: { ...process.env, TMPDIR: directory },
        timeout: SETUP_TIMEOUT_MS + seconds * 1000,
        killSignal: 'SIGKILL',
      },
    )
    return stdout
  } catch (error) {
    process.stderr.write(`${String(error)}\n`)
    process.exitCode = 1
    return 'failed'
  } finally {
    await rm(directory, { recursive: true, maxRetries: 3 })
  }
}

interface Selection {
  readonly only: string | undefined
  /** Matched against `lasting: ` and a fault's title. */
  readonly rows: string
  readonly seconds: number
  /** The number of cases that run at the same time. */
  readonly jobs: number
}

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
  const queue = cases.entries()
  const work = async (): Promise<void> => {
    for (const [at, one] of queue) {
      one.cell = await runCase(one.program, one.fault, seconds)
      process.stderr.write(`[${at + 1}/${cases.length}] ${one.program}: ${one.fault}: ${one.cell}\n`)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  const columnOf = (title: string): readonly string[] => [
    title,
    ...cases.filter(({ program }) => program === title).map(({ cell }) => cell),
  ]
  return [printTable([[HEADING, ...faults], ...programs.map(columnOf)])]
}
