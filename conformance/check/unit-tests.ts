/** The tests that `make check` runs: those of each promise, runs of the simulator, and unit tests of what the models leave out. */
import { spawnSync } from 'node:child_process'
import { PROMISES, SIMULATIONS, UNIT_TESTS } from '../../tools/mutant/promise.ts'
import { ROOT } from '../generate/chart.ts'
import type { Check, CheckResult } from './contract.ts'

/** The arguments of mocha for each run. */
type Runs = readonly (readonly string[])[]

const runTests = (runs: Runs): CheckResult => {
  let total = 0
  for (const args of runs) {
    const mocha = ['node_modules/mocha/bin/mocha.js', '--reporter', 'dot', '--forbid-pending', ...args]
    const { status, stdout, stderr } = spawnSync(process.execPath, mocha, { cwd: ROOT, encoding: 'utf8' })
    const passed = Number(/(\d+) passing/.exec(stdout)?.[1] ?? 0)
    if (status !== 0 || passed === 0)
      return {
        summary: status === 0 ? 'no test has run' : 'a test fails',
        failure: `${stdout}${stderr}`.trimEnd(),
      }
    total += passed
  }
  return { summary: total === 1 ? '1 test passes' : `${total} tests pass` }
}

const quoted = (word: string): string => (/^[\w./-]+$/.test(word) ? word : `'${word}'`)

const testCheck = (group: string, title: string, runs: Runs): Check => ({
  group,
  title,
  command: runs.map((args) => `npx mocha ${args.map(quoted).join(' ')}`).join(' && '),
  run: () => Promise.resolve(runTests(runs)),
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
