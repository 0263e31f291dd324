/** The options that select the parts of a benchmark. */
import assert from 'node:assert/strict'
import { pauseRows } from '../../../tools/bench/pause/table.ts'
import { onlyProblem, rowsProblem } from '../../../tools/bench/selection.ts'

describe('a selection of benchmarks', () => {
  it('is an error if it selects nothing', () => {
    const problemOf = (pattern: string) => rowsProblem(pattern, ['memory', ...pauseRows(pattern)])
    for (const pattern of ['', 'mem', 'pause, short.*MDS']) assert.equal(problemOf(pattern), undefined)
    for (const pattern of ['memroy', 'MDS', 'pause, long'])
      assert.match(problemOf(pattern) ?? '', /matches none.*\n {2}memory/)
    assert.match(problemOf('(') ?? '', /Invalid regular expression/)
    assert.match(onlyProblem('our', ['ours', 'real']) ?? '', /one of ours, real, not 'our'/)
  })
})
