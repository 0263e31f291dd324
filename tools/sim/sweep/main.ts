/**
 * `make sweep`: runs the cells of cell.ts with our monitors and with the control, on all processors. It fails if ours are worse, or if a
 * fault has effects after it has healed. A complete run is written for `make pages`.
 *
 *   [--rows REGEXP] [--seed N] [--jobs N] [--log]
 *
 * `--rows` is matched against titles such as `three, peon: outage, gap 3 s: 17 s`. `--log` prints the monitors' logs.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { leaveFigures } from '#tools/bench/figures.ts'
import { countProblem, exitOnProblem, rowsProblem } from '#tools/bench/selection.ts'
import { type Cell, CELLS, titleOf } from './cell.ts'
import { printDeaths } from './deaths.ts'
import { isWorse, type Outcome, outcomeOf, printOutcome, problemsOf } from './outcome.ts'
import { printExperience } from './waits.ts'

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: '' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    log: { type: 'boolean', default: false },
  },
})
exitOnProblem(
  rowsProblem(options.rows, CELLS.map(titleOf)),
  countProblem('seed', options.seed),
  countProblem('jobs', options.jobs),
)

const lead = async (): Promise<void> => {
  const cells = CELLS.filter((cell) => new RegExp(options.rows).test(titleOf(cell)))
  const queue = [...cells]
  const outcomes = new Map<Cell, Outcome>()
  const work = async (): Promise<void> => {
    const worker = fork(import.meta.filename, process.argv.slice(2))
    for (let cell = queue.pop(); cell !== undefined; cell = queue.pop()) {
      const title = titleOf(cell)
      worker.removeAllListeners('exit').on('exit', () => {
        throw new Error(`the simulation of '${title}' has failed`)
      })
      worker.send(cell)
      // The cast is safe: the worker is this program.
      const [outcome] = (await once(worker, 'message')) as [Outcome]
      outcomes.set(cell, outcome)
      const marks = [...(isWorse(outcome) ? ['worse'] : []), ...outcome.aftermath]
      console.log([`[${outcomes.size}/${cells.length}] ${printOutcome(outcome)}`, ...marks].join('; '))
    }
    worker.removeAllListeners('exit').disconnect()
  }
  await Promise.all(Array.from({ length: Math.min(Number(options.jobs), cells.length) }, work))
  const all = cells.flatMap((cell) => outcomes.get(cell) ?? [])
  const problems = all.flatMap(problemsOf)
  for (const problem of problems) console.log(`FAILED: ${problem}`)
  console.log(
    `${all.length} cells, ${all.filter(isWorse).length} worse than the control, ${problems.length} failures`,
  )
  process.exitCode = problems.length > 0 ? 1 : 0
  const rows = all.map(({ cell, ours, control }) => [
    titleOf(cell),
    printExperience(ours),
    printExperience(control),
    printDeaths(ours.deaths),
    printDeaths(control.deaths),
  ])
  if (cells.length === CELLS.length)
    leaveFigures('sweep', [
      [['cell', 'Monclave', 'control', 'daemons: Monclave', 'daemons: control'], ...rows],
    ])
}

const settings = { seed: Number(options.seed), ...(options.log && { log: console.log }) }
if (process.send === undefined) await lead()
else process.on('message', (cell: Cell) => void outcomeOf(cell, settings).then((one) => process.send?.(one)))
