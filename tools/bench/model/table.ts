/** The control of `make sweep` is only a model. This table compares it with ceph-mon in some of the sweep's cells. */
import { join } from 'node:path'
import { cellOf } from '#tools/sim/sweep/cell.ts'
import { experienceOf } from '#tools/sim/sweep/outcome.ts'
import { printExperience } from '#tools/sim/sweep/waits.ts'
import { checkNeeds, forEachConcurrently, type Need, NETWORK_NEEDS, runIsolated } from '../isolated.ts'
import { printTable, TITLES } from '../report.ts'

const NEEDS: readonly Need[] = [
  ...NETWORK_NEEDS,
  ['strace', 'strace', '--version'],
  ["Debian's ceph-common", '/usr/bin/python3', '-c', 'import rados, ceph_daemon'],
  ["monmaptool (Debian's ceph-base)", 'monmaptool', '--version'],
  ['ceph-mon', 'ceph-mon', '--version'],
]

const CASE_TIMEOUT_MS = 400_000

/** All have three monitors. */
const FAULTS = [
  'peon: fsync: 0.45 s',
  'peon: fsync: 1.7 s',
  'peon: fsync: 3.5 s',
  'peon: fsync: 7 s',
  'leader: fsync: 2.5 s',
  'leader: fsync: 12 s',
  'leader: loss: 30 %',
  'leader: loss: 70 %',
  'peon: pause, gap 3 s: 2.5 s',
  'leader: pause, gap 12 s: 17 s',
  'peon: outage, gap 0.7 s: 7 s',
  'peon: outage, gap 3 s: 4.5 s',
  'peon: outage, gap 3 s: 17 s',
  'leader: outage, gap 12 s: 7 s',
  'leader: link, gap 3 s: 12 s',
]

const rowOf = (fault: string): string => `model: ${fault}`

/** The titles that `--rows` is matched against. */
export const MODEL_ROWS = FAULTS.map(rowOf)

/** Prints the selected rows. Sets the exit code to 1 if they cannot be measured. */
export const printModel = async (rows: string, jobs: number): Promise<void> => {
  const faults = FAULTS.filter((fault) => new RegExp(rows).test(rowOf(fault)))
  if (faults.length === 0) return
  if (!checkNeeds("The table of the sweep's control", NEEDS)) {
    if (rows !== '') process.exitCode = 1
    return
  }
  const real = new Map<string, string>()
  await forEachConcurrently(faults, jobs, async (fault, at) => {
    const line = await runIsolated([join(import.meta.dirname, 'case.ts'), `three, ${fault}`], CASE_TIMEOUT_MS)
    if (line !== undefined) real.set(fault, line)
    process.stderr.write(`[${at + 1}/${faults.length}] ${fault}: ${line ?? 'failed'}\n`)
  })
  const simulated: string[] = []
  for (const fault of faults)
    simulated.push(printExperience(await experienceOf(cellOf(`three, ${fault}`), 'control')))
  printTable([
    ['three monitors: blocked share, longest wait (with the first failover)', ...faults],
    [TITLES.real, ...faults.map((fault) => real.get(fault) ?? 'failed')],
    ['the control', ...simulated],
  ])
}
