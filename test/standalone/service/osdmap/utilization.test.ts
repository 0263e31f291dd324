import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

describe('osd utilization', () => {
  const recorded = osdMapOf(fixture('service/osdmap/three-osds.osdmap'))
  assert.ok(E.isRight(recorded))
  const replyFor = (map: OsdMap, format = 'plain'): string => {
    const harness = freshOsdmap()
    const { services } = harness.context
    harness.context = {
      ...harness.context,
      services: { ...services, osdmap: { ...services.osdmap, map } },
    }
    return harness.command({ prefix: 'osd utilization', format }).data.toString()
  }

  it('gives the same reply as a real monitor for the same map', () => {
    assert.equal(
      replyFor(recorded.right),
      'avg 10\nstddev 4.89898 (expected baseline 2.58199)\n' +
        'min osd.0 with 4 pgs (0.4 * mean)\nmax osd.1 with 16 pgs (1.6 * mean)\n',
    )
    assert.equal(
      replyFor(recorded.right, 'json'),
      '{"avg_pgs":10,"std_dev":4.898979663848877,"expected_baseline_std_dev":2.5819888114929199,' +
        '"min_osd":0,"min_osd_pgs":4,"max_osd":1,"max_osd_pgs":16}',
    )
  })

  it('has no mean without pools, and is empty without OSDs', () => {
    assert.match(
      replyFor({ ...recorded.right, pools: new Map() }),
      /^min osd\.0 with 0 pgs \(-nan \* mean\)$/m,
    )
    assert.equal(replyFor({ ...recorded.right, osds: [] }), '')
  })
})
