/** The history that OSDs get with a PG that they must create. */
import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { sessionOf } from '#tools/harness/service/osds.ts'
import { type Cluster, must, smallCluster } from './small-cluster.ts'

const pgOf = ({ state }: Cluster) => state.creatingPgs.pgs.get(pgKey({ pool: 1n, seed: 0 }))!

const requireHosts = (cluster: Cluster, count: number): void =>
  void must(cluster, 'osd pool stretch set', {
    pool: 'p',
    peering_crush_bucket_count: count,
    peering_crush_bucket_target: count,
    peering_crush_bucket_barrier: 'host',
    crush_rule: 'replicated_rule',
    size: 3,
    min_size: 2,
    yes_i_really_mean_it: true,
  })

describe('a PG that is not created yet', () => {
  it('begins an interval when its pool gets allow_ec_optimizations', () => {
    const cluster = smallCluster(4)
    must(cluster, 'osd pool create', { pool: 'p', pool_type: 'erasure' })
    must(cluster, 'osd pool set', { pool: 'p', var: 'allow_ec_optimizations', val: 'true' })
    assert.equal(pgOf(cluster).history.sameIntervalSince, cluster.state.map.epoch)
  })

  it('gets a new primary in the epoch that removes its obsolete primary_temp', () => {
    const cluster = smallCluster(3)
    must(cluster, 'osd pool create', { pool: 'p' })
    const id = (pgOf(cluster).actingPrimary + 1) % 3
    must(cluster, 'osd primary-temp', { pgid: '1.0', id })
    must(cluster, 'osd down', { ids: [String(id)] })
    assert.equal(pgOf(cluster).history.samePrimarySince, cluster.state.map.epoch)
  })

  it('begins an interval when its pool is stretched, and had no writes without the required sites', () => {
    const writable = [3, 4].map((count) => {
      const cluster = smallCluster(3)
      must(cluster, 'osd pool create', { pool: 'p' })
      requireHosts(cluster, count)
      const { epoch } = cluster.state.map
      assert.equal(pgOf(cluster).history.sameIntervalSince, epoch)
      cluster.message(
        { _tag: 'MOSDAlive', version: BigInt(epoch), want: epoch },
        sessionOf(pgOf(cluster).actingPrimary),
      )
      requireHosts(cluster, 2)
      return pgOf(cluster).pastIntervals.intervals.length
    })
    assert.deepEqual(writable, [1, 0])
  })

  it('reaches its OSD if it is forced directly after another', () => {
    const cluster = smallCluster(1)
    must(cluster, 'osd pool create', { pool: 'p', pg_num: 2 })
    for (const seed of [0, 1])
      cluster.message({ _tag: 'MOSDPGCreated', version: 1n, pg: { pool: 1n, seed } }, sessionOf(0))
    let start = 0n
    for (const seed of [0, 1]) {
      must(cluster, 'osd force-create-pg', { pgid: `1.${seed}`, yes_i_really_mean_it: true })
      const reply = cluster.subscribe('osd_pg_creates', start, sessionOf(0))
      const message = reply?.messages[0]
      assert.ok(reply !== undefined && message?._tag === 'MOSDPGCreate2')
      assert.deepEqual(
        message.pgs.map(({ pg }) => pg.seed),
        [seed],
      )
      start = reply.next
    }
  })
})
