/** The checks of `make check` that run the fault simulator, with fixed seeds. */
import { runWithFaults } from '#tools/sim/fault-run.ts'
import { FIXED_RUNS } from '#tools/sim/fixed-runs.ts'
import { cellOf } from '#tools/sim/sweep/cell.ts'
import { outcomeOf, problemsOf } from '#tools/sim/sweep/outcome.ts'
import type { Check, CheckResult } from './contract.ts'

const group = {
  label: 'Simulator',
  heading: 'Simulated monitors, the whole program, survive faults',
}

const simulate = async (): Promise<CheckResult> => {
  let replies = 0
  for (const { kind, world, rounds } of FIXED_RUNS) {
    const summary = `"${kind}" fails with seed ${world.simulation.seed}`
    try {
      const run = await runWithFaults(world, rounds)
      if (run.replies === 0) return { summary, failure: 'No request was answered.' }
      replies += run.replies
    } catch (error) {
      return { summary, failure: error instanceof Error ? error.message : String(error) }
    }
  }
  return { summary: `${FIXED_RUNS.length} runs, ${replies.toLocaleString('en')} replies` }
}

export const SIMULATOR_CHECK: Check = {
  name: 'simulator',
  group,
  title: 'Power failures, lost stores, clones, lasting faults',
  run: simulate,
}

/** Each of these cells has shown a fault. */
const SWEPT_CELLS = [
  'three, peon: fsync: 7 s',
  'three, peon: outage, gap 3 s: 17 s',
  'three, leader: outage, gap 12 s: 4.5 s',
  'three, all: pause, gap 0.1 s: 1.7 s',
].map(cellOf)

const sweep = async (): Promise<CheckResult> => {
  const problems: string[] = []
  for (const cell of SWEPT_CELLS) problems.push(...problemsOf(await outcomeOf(cell)))
  const summary = `${SWEPT_CELLS.length} cells of \`make sweep\``
  return problems.length === 0 ? { summary } : { summary, failure: problems.join('\n') }
}

export const SWEEP_CHECK: Check = {
  name: 'sweep',
  group,
  title: 'Stalls: no worse than a model of ceph-mon',
  run: sweep,
}
