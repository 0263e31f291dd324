/**
 * `make bench ARGS="--rows lease"`: the tables that compare our monitors with a ceph-mon that is tuned for a fast failover.
 *
 *   [--rows REGEXP] [--trials N] [--jobs N]
 *
 * `--rows` is matched against `TABLE: ROW`. The table `I/O` is `pause` of quorum.ts. `commands` and `busy` are the faults of
 * its tables of these names, with both kinds of monitors tuned. The table `cost` needs what its lasting faults need, and libfaketime. A
 * complete table is written for `make pages`.
 */
import { parseArgs } from 'node:util'
import { FAULT_ROWS, printCommandPauses } from './commands.ts'
import { CONTENDERS, TUNED_CONTENDERS } from './contender.ts'
import { leaveFigures } from './figures.ts'
import { checkNeeds, type Need } from './isolated.ts'
import { FAKETIME, LEASE_FAULTS } from './lasting/fault.ts'
import { LEASE_PROGRAMS } from './lasting/program.ts'
import { FAULT_NEEDS, printFaults } from './lasting/table.ts'
import { PAUSE_ROWS, printPauseRows, titleOf } from './pause/table.ts'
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
    ...FAULT_ROWS.flatMap(({ title }) => [`commands: ${title}`, `busy: ${title}`]),
    ...LEASE_FAULTS.map(({ title }) => `cost: ${title}`),
  ]),
)
const isChosen = (name: string): boolean => new RegExp(options.rows).test(name)
const [trials, jobs] = [Number(options.trials), Number(options.jobs)]

const printCost = async (titles: readonly string[]): Promise<void> => {
  const programs = LEASE_PROGRAMS.map(({ title }) => title)
  const method = { seconds: FAULT_SECONDS, turns: trials, jobs }
  const table = await printFaults('no monitor fails', titles, programs, method)
  if (table !== undefined && titles.length === LEASE_FAULTS.length) leaveFigures('lease-cost', [table])
}

const pauses = PAUSE_ROWS.filter((row) => isChosen(`I/O: ${titleOf(row)}`))
if (!(await printPauseRows(pauses, CONTENDERS, trials, jobs))) process.exitCode = 1
for (const table of ['commands', 'busy'] as const)
  await printCommandPauses(`lease-${table}`, (row) => isChosen(`${table}: ${row}`), TUNED_CONTENDERS, trials)
const costs = LEASE_FAULTS.map(({ title }) => title).filter((title) => isChosen(`cost: ${title}`))
if (costs.length > 0 && checkNeeds('The table cost', COST_NEEDS)) await printCost(costs)
else if (costs.length > 0) process.exitCode = 1
