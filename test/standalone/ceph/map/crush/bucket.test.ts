import assert from 'node:assert/strict'
import { buildBucket, contentOf } from '#ceph/map/crush/bucket.ts'
import { decodeCrushMap } from '#ceph/map/crush/codec.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'

describe('a bucket built from its items and weights', () => {
  for (const name of ['uniform', 'list', 'tree', 'straw', 'straw2', 'legacy-straw', 'legacy-uniform'])
    it(`equals the bucket that crushtool builds: ${name}`, () => {
      const { buckets, tunables } = decoded(decodeCrushMap, fixture(`map/crush/${name}.bin`))
      const made = buckets.filter((bucket) => bucket !== undefined)
      assert.ok(made.length > 0)
      for (const bucket of made)
        assert.deepEqual(
          buildBucket(bucket, bucket.alg, contentOf(bucket), tunables.strawCalcVersion),
          bucket,
        )
    })
})
