import assert from 'node:assert/strict'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { checkReleaseHealth } from '#service/osdmap/health-release.ts'
import { testContext } from '#tools/harness/service/context.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'

const RACK = 3

/** A rack has up to 200 OSDs. */
const codesOf = (release: number, osds: number): readonly string[] => {
  const map = largeMap(osds, 8)
  const stretched: OsdMap = {
    ...map,
    requireOsdRelease: release,
    stretchMode: { ...map.stretchMode, enabled: true, bucket: RACK },
  }
  return [...checkReleaseHealth({ ...testContext({}), release }, stretched).keys()]
}

describe('the sites of a stretch cluster', () => {
  it('must be exactly two', () => {
    for (const release of [16, 18, 20])
      assert.deepEqual(codesOf(release, 600), ['INCORRECT_NUM_BUCKETS_STRETCH_MODE'])
  })

  it('must have the same weight in release 18, and nearly the same from release 19 on', () => {
    assert.deepEqual(codesOf(18, 400), [])
    assert.deepEqual(codesOf(18, 399), ['UNEVEN_WEIGHTS_STRETCH_MODE'])
    assert.deepEqual(codesOf(19, 399), [])
    assert.deepEqual(codesOf(20, 399), [])
    assert.deepEqual(codesOf(20, 300), ['STRETCH_MODE_BUCKET_WEIGHT_IMBALANCE'])
  })
})
