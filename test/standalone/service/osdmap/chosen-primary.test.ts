/** The primary OSD of a placement group, chosen by the operator. */
import assert from 'node:assert/strict'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const OSDS = [0, 1, 2]
const PG = pgKey({ pool: 1n, seed: 0 })

/** Three OSDs on as many hosts, and a pool of one group with two copies. */
const cluster = (): Harness<'osdmap'> => {
  const harness = freshOsdmap({ release: RELEASE.tentacle })
  for (const id of OSDS) {
    harness.command({ prefix: 'osd create' })
    const metadata = new Map([['ceph_release', 'tentacle']])
    harness.message({ ...bootOf(id), osdFeatures: FEATURES_20, metadata }, sessionOf(id))
    harness.command({ prefix: 'osd crush add', id, weight: 1, args: ['root=default', `host=h${id}`] })
  }
  harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1, size: 2 })
  harness.command({ prefix: 'osd set-require-min-compat-client', version: 'reef' })
  return harness
}

describe('a primary that was chosen by the operator', () => {
  it('stays the primary of its PG on the same OSDs until the choice is reverted', () => {
    const harness = cluster()
    const acting = (): readonly number[] => placementOf(harness.state.map, PG).acting
    const [first = -1, second = -1] = acting()
    const choose = (id: number): string =>
      harness.command({ prefix: 'osd pg-upmap-primary', pgid: '1.0', id }).text
    assert.equal(choose(second), `change primary for pg 1.0 to osd.${second}`)
    assert.deepEqual(acting(), [second, first])
    assert.equal(choose(second), `osd.${second} is already primary for pg 1.0`)
    const stranger = OSDS.find((id) => id !== first && id !== second) ?? -1
    assert.equal(choose(stranger), `osd.${stranger} is not in acting set for pg 1.0`)
    harness.command({ prefix: 'osd rm-pg-upmap-primary', pgid: '1.0' })
    assert.deepEqual(acting(), [first, second])
  })

  it('is not the primary while it is out, and is removed from the map with its pool', () => {
    const harness = cluster()
    const [, second = -1] = placementOf(harness.state.map, PG).acting
    harness.command({ prefix: 'osd pg-upmap-primary', pgid: '1.0', id: second })
    harness.command({ prefix: 'osd out', ids: [String(second)] })
    assert.notEqual(placementOf(harness.state.map, PG).actingPrimary, second)
    harness.command({ prefix: 'osd pool delete', pool: 'p', pool2: 'p', yes_i_really_really_mean_it: true })
    assert.equal(harness.state.map.pgUpmapPrimaries.size, 0)
  })
})
