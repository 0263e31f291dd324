/** How `make qa` chooses its cases, and judges their results. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isChosen } from '#tools/qa/case.ts'
import { savedResults, saveResult, verdictOf } from '#tools/qa/results.ts'

describe('make qa', () => {
  it('chooses the cases whose whole name matches one of the patterns', () => {
    const one = { name: 'mon/misc.sh TEST_a', hasOsds: false }
    assert.deepEqual(
      ['mon/*', 'crush/*,*_a', 'mon', 'mon.misc*'].map((patterns) => isChosen(one, patterns)),
      [true, true, false, false],
    )
  })

  it("keeps all results, and excuses a failure only if Ceph's monitor has failed the test too", () => {
    const directory = mkdtempSync(join(tmpdir(), 'qa-'))
    const cases = (
      [
        ['passed', 'failed', 'passes'],
        ['differs', 'passed', 'listed'],
        ['failed', 'failed', 'both fail'],
        ['failed', 'passed', 'fails'],
        ['failed', undefined, 'fails'],
        ['failed', 'no cluster', 'fails'],
        ['no cluster', 'failed', 'fails'],
        [undefined, 'failed', 'not run'],
      ] as const
    ).map(([ours, real, verdict], i) => ({ name: String(i), hasOsds: false, ours, real, verdict }))
    try {
      for (const one of cases)
        for (const as of ['ours', 'real'] as const) {
          const outcome = one[as]
          if (outcome !== undefined) saveResult(directory, as, one, { outcome, seconds: 1 })
        }
      for (const one of cases) assert.equal(verdictOf(savedResults(directory), one), one.verdict, one.name)
    } finally {
      rmSync(directory, { recursive: true })
    }
  })
})
