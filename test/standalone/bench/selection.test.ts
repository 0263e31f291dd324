/** The options that select the parts of a benchmark. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pauseRows } from '#tools/bench/pause/table.ts'
import { chooseProgram, onlyProblem, PROGRAMS, rowsProblem } from '#tools/bench/selection.ts'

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

describe('the command line of `make bench`', () => {
  it('runs the benchmark that --rows names, with its rows and the other arguments', () => {
    const chosen = (...args: string[]) => chooseProgram(args).flat().join(' ')
    assert.equal(chosen('--rows', 'daily', '--only', 'ours'), 'daily.ts --only ours')
    assert.equal(chosen('--osds', '9', '--rows=disaster: power'), 'disaster.ts --osds 9 --rows power')
    assert.equal(chosen('--rows', 'daily', '--rows', 'pool'), 'daily.ts --rows pool')
    assert.equal(chosen('--rows', 'model: peon'), 'quorum.ts --rows model: peon')
    assert.equal(chosen(), 'quorum.ts')
  })

  it('has a program for each benchmark', () => {
    for (const name of PROGRAMS) assert.ok(existsSync(join('tools/bench', `${name}.ts`)), name)
  })
})
