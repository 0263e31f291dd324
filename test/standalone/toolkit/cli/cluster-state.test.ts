import assert from 'node:assert/strict'
import {
  describeStep,
  isStepComplete,
  stepsOf,
  type ClusterState,
} from '#toolkit/launch/daemon/cluster-state.ts'

describe('the wait for a starting cluster', () => {
  const STATE: ClusterState = {
    ready: { mgr: 1, osd: 3, mds: 1 },
    hasFileSystem: false,
    isSettled: false,
    pgs: { total: 32, clean: 7, reported: 7 },
    health: 'HEALTH_OK',
  }
  const COUNTS = { mgr: 2, osd: 3, mds: 1 }
  const described = (state: Partial<ClusterState>, counts = COUNTS): readonly string[] =>
    stepsOf({ ...STATE, ...state }, counts).map(
      (step) => `${isStepComplete(step) ? '+' : '-'} ${describeStep(step)}`,
    )

  it('includes every daemon, the file system and all PGs', () => {
    assert.deepEqual(described({}), [
      '- 1 of 2 managers',
      '+ 3 of 3 OSDs up and in',
      '+ 1 of 1 metadata servers',
      '- 0 of 1 file systems active',
      '- 7 of 32 PGs active+clean',
    ])
  })

  it('includes the PGs while their number is unknown', () => {
    assert.equal(described({ pgs: undefined }).at(-1), '- 0 of ? PGs active+clean')
  })

  it('excludes whatever the cluster is configured without', () => {
    assert.deepEqual(described({}, { mgr: 1, osd: 0, mds: 0 }), ['+ 1 of 1 managers'])
  })
})
