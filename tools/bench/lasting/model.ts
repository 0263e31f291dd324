/** The control of `make sweep` is only a model. This table compares it with ceph-mon in some of the sweep's cells. */
import { join } from 'node:path'
import { cellOf } from '#tools/sim/sweep/cell.ts'
import { experienceOf } from '#tools/sim/sweep/outcome.ts'
import { printExperience } from '#tools/sim/sweep/waits.ts'
import { leaveFigures } from '../figures.ts'
import { checkNeeds, forEachConcurrently, runIsolated } from '../isolated.ts'
import { printTable, TITLES } from '../report.ts'
import { FAULT_NEEDS, PROGRAM_NEEDS } from './table.ts'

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

const rowOf = (fault: string): string => `lasting: model: ${fault}`

/** The titles that `--rows` is matched against. */
export const MODEL_ROWS = FAULTS.map(rowOf)

/** Prints the selected rows, and writes a complete table for `make pages`. Sets the exit code to 1 if they cannot be measured. */
export const printModel = async (rows: string, jobs: number): Promise<void> => {
  const faults = FAULTS.filter((fault) => new RegExp(rows).test(rowOf(fault)))
  if (faults.length === 0) return
  if (!checkNeeds("The table of the sweep's control", [...FAULT_NEEDS, ...PROGRAM_NEEDS.real])) {
    if (rows !== '') process.exitCode = 1
    return
  }
  const real = new Map<string, string>()
  await forEachConcurrently(faults, jobs, async (fault, at) => {
    const line = await runIsolated(
      [join(import.meta.dirname, 'model-case.ts'), `three, ${fault}`],
      CASE_TIMEOUT_MS,
    )
    if (line !== undefined) real.set(fault, line)
    process.stderr.write(`[${at + 1}/${faults.length}] ${fault}: ${line ?? 'failed'}\n`)
  })
  const simulated: string[] = []
  for (const fault of faults)
    simulated.push(printExperience(await experienceOf(cellOf(`three, ${fault}`), 'control')))
  const table = printTable([
    ['three monitors: blocked share, longest wait (with the first failover)', ...faults],
    [TITLES.real, ...faults.map((fault) => real.get(fault) ?? 'failed')],
    ['the control', ...simulated],
  ])
  if (real.size === FAULTS.length) leaveFigures('model', [table])
}
