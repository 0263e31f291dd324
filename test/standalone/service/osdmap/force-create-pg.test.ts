import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const POOL = 1n
const FORCE = { prefix: 'osd force-create-pg', pgid: '1.1', yes_i_really_mean_it: true }

const isCreating = ({ state }: Harness<'osdmap'>): boolean =>
  ((state.map.pools.get(POOL)?.flags ?? 0n) & POOL_FLAG.CREATING) !== 0n

const reportCreated = (harness: Harness<'osdmap'>, seed: number): void => {
  harness.message({ _tag: 'MOSDPGCreated', version: 1n, pg: { pool: POOL, seed } }, sessionOf(0))
}

describe('osd force-create-pg', () => {
  const harness = withOsdsUp(1)
  harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 2, size: 1, yes_i_really_mean_it: true })
  reportCreated(harness, 0)
  reportCreated(harness, 1)

  it('creates an existing PG again, and no other', () => {
    assert.ok(!isCreating(harness))
    assert.equal(harness.command(FORCE).text, 'pg 1.1 now creating, ok')
    assert.ok(isCreating(harness))
    assert.deepEqual([...harness.state.creatingPgs.pgs.keys()], [pgKey({ pool: POOL, seed: 1 })])
    assert.equal(harness.command(FORCE).text, 'pg 1.1 already creating')
  })

  it('is complete when the OSD reports the PG as created', () => {
    reportCreated(harness, 1)
    assert.equal(harness.state.creatingPgs.pgs.size, 0)
    assert.ok(!isCreating(harness))
  })
})
