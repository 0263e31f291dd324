/**
 * `make bench ARGS="--rows lease"`: what the timers for a fast failover cost while no monitor fails, for our monitors and for ceph-mon.
 *
 *   [--rows REGEXP] [--trials N] [--jobs N]
 *
 * It needs what the lasting faults of quorum.ts need, and libfaketime.
 */
import { parseArgs } from 'node:util'
import { checkNeeds, type Need } from './isolated.ts'
import { FAKETIME, LEASE_FAULTS } from './lasting/fault.ts'
import { LEASE_PROGRAMS } from './lasting/program.ts'
import { FAULT_NEEDS, printFaults } from './lasting/table.ts'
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
const titles = LEASE_FAULTS.map(({ title }) => title)
exitOnProblem(
  countProblem('trials', options.trials),
  countProblem('jobs', options.jobs),
  rowsProblem(options.rows, titles),
)

if (checkNeeds('The costs of a short lease', COST_NEEDS))
  await printFaults(
    'no monitor fails',
    titles.filter((title) => new RegExp(options.rows).test(title)),
    LEASE_PROGRAMS.map(({ title }) => title),
    { seconds: FAULT_SECONDS, turns: Number(options.trials), jobs: Number(options.jobs) },
  )
else process.exitCode = 1
