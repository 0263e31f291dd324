/**
 * `make bench ARGS="--rows lease"`: the tables that compare our monitors, with their default lease, with a ceph-mon that is tuned for a
 * fast failover.
 *
 *   [--rows REGEXP] [--trials N] [--jobs N]
 *
 * `--rows` is matched against `TABLE: ROW`. The tables `I/O` and `commands` are `pause` and `commands` of quorum.ts. The table `cost`
 * needs what its lasting faults need, and libfaketime; if complete, it is written for `make pages`.
 */
import { parseArgs } from 'node:util'
import { printCommandPauses } from './commands.ts'
import { CONTENDERS } from './contender.ts'
import { FAILOVER_ROWS } from './failover.ts'
import { leaveFigures } from './figures.ts'
import { checkNeeds, forEachConcurrently, type Need } from './isolated.ts'
import { FAKETIME, LEASE_FAULTS } from './lasting/fault.ts'
import { LEASE_PROGRAMS } from './lasting/program.ts'
import { FAULT_NEEDS, measureLastingFault } from './lasting/table.ts'
import { PAUSE_ROWS, printPauseRows, titleOf } from './pause/table.ts'
import { printTable } from './report.ts'
import { countProblem, exitOnProblem, rowsProblem } from './selection.ts'

const FAULT_SECONDS = 30
const COST_NEEDS: readonly Need[] = [
  ...FAULT_NEEDS,
  ["Debian's libfaketime", 'sh', '-c', `test -z "$(LD_PRELOAD='${FAKETIME}' env true 2>&1)"`],
]

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: '' },
    trials: { type: 'string', default: '3' },
    jobs: { type: 'string', default: '2' },
  },
})

exitOnProblem(
  countProblem('trials', options.trials),
  countProblem('jobs', options.jobs),
  rowsProblem(options.rows, [
    ...PAUSE_ROWS.map((row) => `I/O: ${titleOf(row)}`),
    ...FAILOVER_ROWS.map(({ title }) => `commands: ${title}`),
    ...LEASE_FAULTS.map(({ title }) => `cost: ${title}`),
  ]),
)
const isChosen = (name: string): boolean => new RegExp(options.rows).test(name)
const [trials, jobs] = [Number(options.trials), Number(options.jobs)]

const printCost = async (titles: readonly string[]): Promise<void> => {
  const cases = titles.flatMap((title) =>
    LEASE_PROGRAMS.map((program) => ({ title, program, cell: 'failed' })),
  )
  await forEachConcurrently(cases, jobs, async (one, at) => {
    one.cell = (await measureLastingFault(one.program.title, one.title, FAULT_SECONDS)) ?? 'failed'
    process.stderr.write(`[${at + 1}/${cases.length}] ${one.program.title}: ${one.title}: ${one.cell}\n`)
  })
  const table = printTable([
    ['no monitor fails: share of time that clients wait, elections', ...titles],
    ...LEASE_PROGRAMS.map((program) => [
      program.title,
      ...cases.filter((one) => one.program === program).map(({ cell }) => cell),
    ]),
  ])
  if (titles.length === LEASE_FAULTS.length && cases.every(({ cell }) => cell !== 'failed'))
    leaveFigures('lease-cost', [table])
}

const pauses = PAUSE_ROWS.filter((row) => isChosen(`I/O: ${titleOf(row)}`))
if (!(await printPauseRows(pauses, CONTENDERS, trials, jobs))) process.exitCode = 1
await printCommandPauses('commands', (title) => isChosen(`commands: ${title}`), CONTENDERS, trials)
const costs = LEASE_FAULTS.map(({ title }) => title).filter((title) => isChosen(`cost: ${title}`))
if (costs.length > 0 && checkNeeds('The table cost', COST_NEEDS)) await printCost(costs)
else if (costs.length > 0) process.exitCode = 1
