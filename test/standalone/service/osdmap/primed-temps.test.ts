import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const PG = pgKey({ pool: 1n, seed: 0 })
const TEMP = [1, 2, 3]

/** The acting set of a PG with a temporary mapping, after the OSDs in `down` went down and osd.2 came back. */
const actingAfter = (
  down: readonly number[],
  fields?: Parameters<typeof withOsdsUp>[1],
): readonly number[] => {
  const harness = withOsdsUp(4, fields)
  harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1 })
  harness.command({ prefix: 'osd pg-temp', pgid: '1.0', id: TEMP })
  assert.deepEqual(placementOf(harness.state.map, PG).acting, TEMP)
  harness.command({ prefix: 'osd down', ids: down.map(String) })
  harness.message({ ...bootOf(2), version: BigInt(harness.state.map.epoch) }, sessionOf(2))
  assert.ok(osdIsUp(harness.state.map, 2))
  return placementOf(harness.state.map, PG).acting
}

describe('an OSD that comes back while a temporary mapping names it', () => {
  it('does not serve the PG until its primary asks for it', () => {
    assert.deepEqual(actingAfter([2]), [1, 3])
  })

  it('serves the PG at once if the PG has fewer than min_size OSDs without it', () => {
    assert.deepEqual(actingAfter([2, 3]), [1, 2])
  })

  it('serves the PG at once with mon_osd_prime_pg_temp = false', () => {
    assert.deepEqual(actingAfter([2], { options: testOptions({ mon_osd_prime_pg_temp: 'false' }) }), TEMP)
  })
})
