/** Runs unit tests in `make check`, for the election and Paxos cases that the models do not cover, such as duplicate messages. */
import { spawnSync } from 'node:child_process'
import { ROOT } from '../generate/chart.ts'
import type { Check, CheckResult } from './contract.ts'

const DIRECTORIES = ['test/unit/election', 'test/unit/paxos']

const runTests = (): CheckResult => {
  const mocha = ['node_modules/mocha/bin/mocha.js', '--reporter', 'dot', ...DIRECTORIES]
  const { status, stdout, stderr } = spawnSync(process.execPath, mocha, { cwd: ROOT, encoding: 'utf8' })
  const passed = /(\d+) passing/.exec(stdout)?.[1]
  return status === 0 && passed !== undefined
    ? { summary: `${passed} tests pass` }
    : { summary: 'a test fails', failure: `${stdout}${stderr}`.trimEnd() }
}

export const UNIT_CHECK: Check = {
  group: 'Unit tests cover what the models leave out',
  title: 'Election and Paxos: repeated and invalid messages',
  command: `npx mocha ${DIRECTORIES.join(' ')}`,
  run: () => Promise.resolve(runTests()),
}
