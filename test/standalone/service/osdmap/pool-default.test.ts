import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { Harness, testOptions } from '#tools/harness/service/context.ts'

const SETTINGS = { osd_pool_default_flag_bulk: 'true', osd_pool_default_flag_ec_optimizations: 'true' }

const flagsOf = (type: string, requireOsdRelease: number): bigint => {
  const harness = Harness.created(osdmapService, { options: testOptions(SETTINGS) })
  const { osdmap } = harness.context.services
  const map = { ...osdmap.map, requireOsdRelease }
  harness.context = {
    ...harness.context,
    services: { ...harness.context.services, osdmap: { ...osdmap, map } },
  }
  harness.command({ prefix: 'osd pool create', pool: 'p', pool_type: type, pg_num: 1 })
  return [...harness.state.map.pools.values()][0]?.flags ?? 0n
}

const poolIn = (release: number, mode: string): readonly [pgNum: number | undefined, refusal: string] => {
  const harness = Harness.created(osdmapService, { options: testOptions(), release })
  harness.command({ prefix: 'osd pool create', pool: 'p', autoscale_mode: mode })
  const { text } = harness.command({
    prefix: 'osd pool create',
    pool: 'q',
    pg_num: 512,
    autoscale_mode: mode,
  })
  return [[...harness.state.map.pools.values()][0]?.pgNum, text]
}

describe('a new pool', () => {
  it('begins with one PG since release 18, if the manager scales it', () => {
    const counts = [RELEASE.pacific, RELEASE.reef].flatMap((release) =>
      ['on', 'off'].map((mode) => poolIn(release, mode)[0]),
    )
    assert.deepEqual(counts, [32, 32, 1, 32])
  })

  it('may not have too many PGs; since release 18, only OSDs and pools of its rule count', () => {
    assert.match(poolIn(RELEASE.pacific, 'on')[1], /would mean 1632 total pgs, which exceeds max 750/)
    assert.match(
      poolIn(RELEASE.reef, 'on')[1],
      /would result in 513 cumulative PGs per OSD \(1539 total PG replicas on 3 'in' root OSDs by crush rule\)/,
    )
  })

  it('is bulk and optimized if these are the defaults', () => {
    const flags = flagsOf('erasure', RELEASE.tentacle)
    assert.equal(flags & POOL_FLAG.BULK, POOL_FLAG.BULK)
    assert.equal(flags & POOL_FLAG.EC_OPTIMIZATIONS, POOL_FLAG.EC_OPTIMIZATIONS)
  })

  it('is not optimized when it is replicated, or before all OSDs support it', () => {
    for (const flags of [flagsOf('replicated', RELEASE.tentacle), flagsOf('erasure', RELEASE.reef)]) {
      assert.equal(flags & POOL_FLAG.BULK, POOL_FLAG.BULK)
      assert.equal(flags & POOL_FLAG.EC_OPTIMIZATIONS, 0n)
    }
  })
})
