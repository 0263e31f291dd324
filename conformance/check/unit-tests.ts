/** The tests that `make check` runs: those of each promise, runs of the simulator, and unit tests of what the models leave out. */
import { PROMISES, SIMULATIONS, UNIT_TESTS } from '../../tools/mutant/promise.ts'
import type { Check } from './contract.ts'
import { runTests, testFilesOf } from './run-tests.ts'

const testCheck = (
  group: string,
  title: string,
  paths: readonly string[],
  except: readonly string[] = [],
): Check => ({
  group,
  title,
  command: `npx mocha ${paths.join(' ')}`,
  run: () => runTests(paths.flatMap(testFilesOf).filter((file) => !except.includes(file))),
})

const PROMISE_FILES = PROMISES.flatMap(({ checks }) => checks.flat()).flatMap(testFilesOf)

export const PROMISE_CHECKS: readonly Check[] = PROMISES.map(({ title, checks }) =>
  testCheck('Simulated monitors keep each promise of docs/guarantees.md', title, checks.flat()),
)

export const UNIT_CHECKS: readonly Check[] = Object.entries(UNIT_TESTS).map(([title, paths]) =>
  testCheck('Unit tests cover what the models leave out', title, paths, PROMISE_FILES),
)

export const SIMULATION_CHECK = testCheck(
  'Five simulated monitors, the whole program, survive random faults',
  'Power failures, lost stores, clones, lasting faults',
  SIMULATIONS,
)
