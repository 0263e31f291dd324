/** A real monitor of 20.2.4 removes a pool's CRUSH rule with the pool, one of 18.2.7 does not. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { monMapOf } from '../small-monmap.ts'

/** The CRUSH rules that are left after each of the pools has been removed. */
const rulesAfter = (release: number, pools: readonly string[]): readonly string[] => {
  const harness = freshOsdmap()
  const monmap = { ...monMapOf(FSID), minMonRelease: release }
  harness.context = { ...harness.context, release, monmap }
  harness.command({
    prefix: 'osd crush rule create-replicated',
    name: 'copies',
    root: 'default',
    type: 'host',
  })
  for (const name of ['one', 'two']) harness.command({ prefix: 'osd crush rule create-erasure', name })
  for (const [pool, pool_type, rule] of [
    ['a', 'erasure', 'one'],
    ['b', 'erasure', 'two'],
    ['c', 'erasure', 'two'],
    ['d', 'replicated', 'copies'],
  ])
    assert.equal(harness.command({ prefix: 'osd pool create', pool, pg_num: 8, pool_type, rule }).code, 0)
  for (const pool of pools) {
    const remove = { prefix: 'osd pool rm', pool, pool2: pool, yes_i_really_really_mean_it: true }
    assert.equal(harness.command(remove).code, 0)
  }
  return [...harness.state.map.crush.ruleNames.values()]
}

const ALL = ['replicated_rule', 'copies', 'one', 'two']

describe('the CRUSH rule of an erasure-coded pool', () => {
  it('is removed with the last pool that uses it, from release 20 on', () => {
    assert.deepEqual(rulesAfter(RELEASE.tentacle, ['a']), ['replicated_rule', 'copies', 'two'])
    assert.deepEqual(rulesAfter(RELEASE.tentacle, ['b', 'd']), ALL)
    assert.deepEqual(rulesAfter(RELEASE.tentacle, ['b', 'c']), ['replicated_rule', 'copies', 'one'])
  })

  it('stays in earlier releases', () => {
    assert.deepEqual(rulesAfter(RELEASE.reef, ['a', 'b', 'c']), ALL)
  })
})
