import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { firstPool, must, poolOp, smallCluster } from './small-cluster.ts'

const RULE = { name: 'racks', root: 'default', type: 'rack' }

describe('the PGs of a new pool', () => {
  it('exist from the epoch of the pool, however many others wait to be created', () => {
    for (const release of [RELEASE.pacific, RELEASE.tentacle]) {
      const cluster = smallCluster(0, { mon_max_pg_per_osd: '2000' }, release)
      must(cluster, 'osd pool create', { pool: 'big', pg_num: 1024 })
      must(cluster, 'osd pool create', { pool: 'small', pg_num: 1 })
      const { creatingPgs, map } = cluster.state
      assert.equal(creatingPgs.pgs.get(pgKey({ pool: 2n, seed: 0 }))?.history.samePrimarySince, map.epoch)
    }
  })

  it('get the requests of clients again if an older monitor has left them in its queue', () => {
    const cluster = smallCluster()
    must(cluster, 'osd pool create', { pool: 'p', pg_num: 4 })
    const { state, context } = cluster
    const queue = new Map([[1n, { created: 2, modified: state.map.modified, start: 2n, end: 4n }]])
    const osdmap = { ...state, creatingPgs: { ...state.creatingPgs, pgs: new Map(), queue } }
    cluster.context = { ...context, services: { ...context.services, osdmap } }
    must(cluster, 'osd pause')
    const { lastForceOpResend, lastForceOpResendPrenautilus } = firstPool(cluster)
    assert.deepEqual([lastForceOpResend, lastForceOpResendPrenautilus], [3, 3])
    assert.deepEqual(
      [...cluster.state.creatingPgs.pgs.keys()],
      [2, 3].map((seed) => pgKey({ pool: 1n, seed })),
    )
  })
})

describe('a pool that librados creates', () => {
  it('has the given rule, which must exist and be for replicated pools', () => {
    const cluster = smallCluster()
    must(cluster, 'osd crush rule create-replicated', RULE)
    must(cluster, 'osd crush rule create-erasure', { name: 'shards' })
    const codes = [3, 2, 1].map((crushRule) => poolOp(cluster, POOL_OP.CREATE, { crushRule }))
    assert.deepEqual(codes, [-ERRNO.ENOENT, -ERRNO.EINVAL, 0])
    assert.equal(firstPool(cluster).crushRule, 1)
  })

  it('is replicated, whatever osd_pool_default_type says', () => {
    const cluster = smallCluster(0, { osd_pool_default_type: 'erasure' })
    assert.equal(poolOp(cluster, POOL_OP.CREATE), 0)
    assert.equal(firstPool(cluster).type, POOL_TYPE.replicated)
  })
})

describe('osd_pool_default_crush_rule', () => {
  it('is never replaced by another rule', () => {
    const cluster = smallCluster(0, { osd_pool_default_crush_rule: '1' })
    assert.match(cluster.command({ prefix: 'osd pool create', pool: 'p' }).text, /osd pool default crush/)
    assert.equal(poolOp(cluster, POOL_OP.CREATE), -ERRNO.ENOENT)
    must(cluster, 'osd crush rule create-replicated', RULE)
    must(cluster, 'osd pool create', { pool: 'p' })
    assert.equal(firstPool(cluster).crushRule, 1)
  })
})

describe('allow_ec_optimizations', () => {
  it('marks the data shards after the first, in the order of the mapping', () => {
    const marked = ['DD_', 'D_D', '_DD', '__D', 'D', 'D__D'].map((mapping) => {
      const cluster = smallCluster()
      must(cluster, 'osd erasure-code-profile set', {
        name: 'e',
        profile: ['plugin=isa', 'k=2', 'm=1', `mapping=${mapping}`],
      })
      must(cluster, 'osd pool create', { pool: 'p', pool_type: 'erasure', erasure_code_profile: 'e' })
      const { code } = cluster.command({
        prefix: 'osd pool set',
        pool: 'p',
        var: 'allow_ec_optimizations',
        val: '1',
      })
      return code === 0 ? firstPool(cluster).nonprimaryShards : code
    })
    assert.deepEqual(marked, [0b010n, 0b100n, 0b100n, 0b001n, 0b010n, -ERRNO.EINVAL])
  })
})
