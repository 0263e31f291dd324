/** `make conformance` fails when it could not check its traces. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { TYPESCRIPT_OPTION } from '../../../tools/harness/typescript-option.ts'

describe('the conformance check fails', () => {
  for (const [when, args, why] of [
    ['without the model checker', ['--simulated', '--seeds', '1'], /TLC needs Java/],
    ['without a run', ['--no-graph', '--simulated', '--seeds', '0'], /only 0 transitions/],
    ['with a count that is no number', ['--no-graph', '--simulated', '--seeds', 'x'], /--seeds is 'x'/],
    [
      'with a directory that it would not read',
      ['--no-graph', '--simulated', 'traces'],
      /takes no directory/,
    ],
    ['with a directory without traces', ['--no-graph', 'bin'], /bin has no events/],
  ] as const)
    it(when, () => {
      const { status, stdout } = spawnSync(
        process.execPath,
        [TYPESCRIPT_OPTION, 'conformance/run.ts', ...args],
        {
          encoding: 'utf8',
          env: { PATH: '/nonexistent' },
        },
      )
      assert.equal(status, 1, stdout)
      assert.match(stdout, why)
    })
})
