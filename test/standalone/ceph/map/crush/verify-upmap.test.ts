import assert from 'node:assert/strict'
import { type CrushMap, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { haveWeights } from '#ceph/map/crush/verify-upmap.ts'
import { placementMap } from '../osd-map/placement-map.ts'

/** osd.0 is also in the host of osd.11, with this weight. */
const linked = (weight: number): CrushMap => {
  const { crush } = placementMap()
  const buckets = crush.buckets.map((bucket) =>
    bucket?.alg === 'straw2' && bucket.items.includes(11)
      ? { ...bucket, items: [...bucket.items, 0], itemWeights: [...bucket.itemWeights, weight] }
      : bucket,
  )
  return { ...crush, buckets }
}

describe('haveWeights', () => {
  it('takes the last weight of an OSD that is in two buckets, as Ceph 20.2.4 does', () => {
    assert.deepEqual(
      [WEIGHT_ONE, 0].map((weight) => haveWeights(linked(weight), 0, [0])),
      [true, false],
    )
  })
})
