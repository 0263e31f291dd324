/** The check of `make check` that runs the fault simulator, with fixed seeds. */
import { runWithFaults } from '../../tools/sim/fault-run.ts'
import { FIVE_MONITOR_RUNS } from '../../tools/sim/five-monitors.ts'
import type { Check, CheckResult } from './contract.ts'

const group = {
  label: 'Simulator',
  heading: 'Five simulated monitors, the whole program, survive random faults',
}

const simulate = async (): Promise<CheckResult> => {
  let replies = 0
  for (const { kind, world, rounds } of FIVE_MONITOR_RUNS) {
    const summary = `"${kind}" fails with seed ${world.simulation.seed}`
    try {
      const run = await runWithFaults(world, rounds)
      if (run.replies === 0) return { summary, failure: 'No request was answered.' }
      replies += run.replies
    } catch (error) {
      return { summary, failure: error instanceof Error ? error.message : String(error) }
    }
  }
  return { summary: `${FIVE_MONITOR_RUNS.length} runs, ${replies.toLocaleString('en')} replies` }
}

export const SIMULATOR_CHECK: Check = {
  name: 'simulator',
  group,
  title: 'Power failures, lost stores, clones, lasting faults',
  isAlsoTest: true,
  run: simulate,
}
