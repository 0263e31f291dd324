/** `make conformance` fails when it could not check its traces, and says why it rejects one. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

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
      const { status, stdout } = spawnSync(process.execPath, ['conformance/trace/main.ts', ...args], {
        encoding: 'utf8',
        env: { PATH: '/nonexistent' },
      })
      assert.equal(status, 1, stdout)
      assert.match(stdout, why)
    })

  it('with the rejected line and its reason in the summary of CI', () => {
    const directory = mkdtempSync(join(tmpdir(), 'monclave-rejected-'))
    const run = (...args: readonly string[]): string =>
      spawnSync(process.execPath, args, {
        encoding: 'utf8',
        env: { ...process.env, RESULTS_FILE: join(directory, 'conformance.json') },
      }).stdout
    try {
      const traces = join(directory, 'life')
      cpSync('traces/life', traces, { recursive: true })
      const file = join(traces, 'b.trace.ndjson')
      writeFileSync(file, readFileSync(file, 'utf8').replace('"HandleLease"', '"HandleLeaseAck"'))
      const options = ['--no-graph', '--copies', '0', '--report', join(directory, 'report.html')]
      assert.match(run('conformance/trace/main.ts', ...options, traces), /DOES NOT CONFORM/)
      const summary = run('tools/ci/summary.mjs', 'sum', directory)
      assert.match(summary, /life: b#\d+ HandleLeaseAck: the oldest message .* is HandleLease$/m)
      assert.match(summary, /^2 passed, 1 failed/m)
    } finally {
      rmSync(directory, { recursive: true })
    }
  })
})
