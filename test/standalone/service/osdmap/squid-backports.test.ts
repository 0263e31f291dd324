/** Rules of release 20 that point releases of 19 have too. */
import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { firstPool, must, smallCluster } from './small-cluster.ts'

describe('release 19', () => {
  it('shows whether a pool is stretched, unlike release 17', () => {
    const isShown = [RELEASE.quincy, RELEASE.squid].map((release) => {
      const cluster = smallCluster(0, {}, release)
      must(cluster, 'osd pool create', { pool: 'p' })
      return must(cluster, 'osd dump', { format: 'json' }).data.includes('is_stretch_pool')
    })
    assert.deepEqual(isShown, [false, true])
  })

  it('removes an upmap primary from the target of a merge', () => {
    const cluster = smallCluster(3, {}, RELEASE.squid)
    must(cluster, 'osd pool create', { pool: 'p', pg_num: 2 })
    must(cluster, 'osd set-require-min-compat-client', { version: 'reef' })
    const [, id] = placementOf(cluster.state.map, pgKey({ pool: 1n, seed: 0 })).up
    must(cluster, 'osd pg-upmap-primary', { pgid: '1.0', id })
    assert.equal(cluster.state.map.pgUpmapPrimaries.size, 1)
    const newPools = new Map([[1n, { ...firstPool(cluster), pgNumPending: 1 }]])
    cluster.propose(withInc(cluster.pending, { newPools }))
    assert.equal(cluster.state.map.pgUpmapPrimaries.size, 0)
  })
})
