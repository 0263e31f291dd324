import assert from 'node:assert/strict'
import { compare, type Result } from '#tools/thrash/result.ts'

type Outcome = Result['outcome']

const USUAL = { waitSeconds: 20, recoverySeconds: 30, epochs: 40, evicted: [] }
const SLOW = { ...USUAL, waitSeconds: 60 }

/** Compares one round, which has the given outcomes in turn. All of them must be used. */
const faultsOf = (ours: Outcome[], ceph: Outcome[]): readonly string[] => {
  const run = (kind: 'ours' | 'ceph', rounds: readonly number[]) =>
    rounds.map((round) => ({ round, title: '', outcome: { ours, ceph }[kind].shift() ?? assert.fail(kind) }))
  const faults = compare(run('ours', [7]), run, () => undefined)
  assert.deepEqual([ours, ceph], [[], []])
  return faults
}

describe("the comparison of a round with Ceph's monitors", () => {
  it('repeats no round that is as good, or better', () => {
    assert.deepEqual(faultsOf([USUAL], [USUAL]), [])
    assert.deepEqual(faultsOf([USUAL], [SLOW]), [])
    assert.deepEqual(faultsOf([USUAL], ['a hang']), [])
  })

  it('accepts a round that is worse once in three runs', () => {
    assert.deepEqual(faultsOf([SLOW, USUAL, USUAL], [USUAL, USUAL, USUAL]), [])
  })

  it('fails a round that is worse twice', () => {
    assert.deepEqual(faultsOf([SLOW, USUAL, SLOW], [USUAL, USUAL, USUAL]), [
      'round 7 is worse in 2 of 3 runs: wait (s)',
    ])
    const evicting = { ...USUAL, evicted: ['mds.m'] }
    assert.deepEqual(faultsOf([evicting, evicting], [USUAL, USUAL]), [
      'round 7 is worse in 2 of 2 runs: living daemons down',
    ])
  })

  it('fails a round that has failed once, and says whether Ceph shares that', () => {
    assert.deepEqual(faultsOf(['a hang'], [USUAL]), ['round 7 fails: a hang'])
    assert.deepEqual(faultsOf([SLOW, 'a hang'], [USUAL, 'a hang']), ['round 7 fails under both: a hang'])
  })
})
