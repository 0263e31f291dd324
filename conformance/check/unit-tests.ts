/** The tests that `make check` runs: those of each promise, runs of the simulator, and unit tests of what the models leave out. */
import { PROMISES, SIMULATIONS, UNIT_TESTS } from '../../tools/mutant/promise.ts'
import type { Check } from './contract.ts'
import { type Runs, runTests } from './run-tests.ts'

const quoted = (word: string): string => (/^[\w./-]+$/.test(word) ? word : `'${word}'`)

const testCheck = (group: string, title: string, runs: Runs): Check => ({
  group,
  title,
  command: runs.map((args) => `npx mocha ${args.map(quoted).join(' ')}`).join(' && '),
  run: () => runTests(runs),
})

export const TEST_CHECKS: readonly Check[] = [
  ...PROMISES.map(({ title, checks }) =>
    testCheck('Simulated monitors keep each promise of docs/guarantees.md', title, checks),
  ),
  ...Object.entries(UNIT_TESTS).map(([title, args]) =>
    testCheck('Unit tests cover what the models leave out', title, [args]),
  ),
]

export const SIMULATION_CHECK = testCheck(
  'Five simulated monitors, the whole program, survive random faults',
  'Power failures, lost stores, clones, lasting faults',
  [SIMULATIONS],
)
