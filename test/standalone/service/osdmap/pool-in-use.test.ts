import assert from 'node:assert/strict'
import { INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { EMPTY_MDS_MAP } from '#ceph/map/fs-map/mds-map.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { EMPTY_MDS_LEADER_STATE, NO_REPORTS } from '#service/mdsmap/state.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { poolOp } from './small-cluster.ts'

const withFileSystem = (
  metadataPool: bigint,
  dataPools: readonly bigint[],
): ReturnType<typeof freshOsdmap> => {
  const harness = freshOsdmap()
  const mdsMap = { ...EMPTY_MDS_MAP, enabled: true, metadataPool, dataPools }
  const fs = { fscid: 1, mdsMap, mirrorInfo: { mirrored: false, peers: [] } }
  harness.otherPendings = {
    ...harness.otherPendings,
    mdsmap: {
      map: { ...INITIAL_FS_MAP, filesystems: new Map([[1, fs]]) },
      ...NO_REPORTS,
      leaderState: EMPTY_MDS_LEADER_STATE,
    },
  }
  for (const pool of ['meta', 'data', 'free']) harness.command({ prefix: 'osd pool create', pool, pg_num: 8 })
  return harness
}

describe('pools of a file system', () => {
  const remove = (pool: string): object => ({
    prefix: 'osd pool rm',
    pool,
    pool2: pool,
    yes_i_really_really_mean_it: true,
  })

  it('cannot be removed', () => {
    const harness = withFileSystem(1n, [2n])
    for (const pool of ['meta', 'data']) {
      const { code, text } = harness.command({ ...remove(pool) })
      assert.deepEqual([code, text], [-16, `pool '${pool}' is in use by CephFS`])
    }
    assert.equal(harness.command({ ...remove('free') }).code, 0)
  })

  it('get no snapshots from the monitor', () => {
    const harness = withFileSystem(1n, [2n])
    const codes = [
      harness.command({ prefix: 'osd pool mksnap', pool: 'data', snap: 's' }).code,
      poolOp(harness, POOL_OP.CREATE_SNAP),
      poolOp(harness, POOL_OP.CREATE_UNMANAGED_SNAP),
    ]
    assert.deepEqual(codes, [-95, -95, -95])
  })

  it('cannot become tiers', () => {
    const harness = withFileSystem(1n, [2n])
    const add = { prefix: 'osd tier add', pool: 'free', tierpool: 'data' }
    const { code, text } = harness.command(add)
    assert.deepEqual([code, text], [-16, "pool 'data' is in use by CephFS"])
  })

  it('keep a tier in writeback mode', () => {
    const harness = withFileSystem(1n, [2n])
    harness.command({ prefix: 'osd tier add', pool: 'data', tierpool: 'free' })
    harness.command({ prefix: 'osd tier cache-mode', pool: 'free', mode: 'writeback' })
    const rm = { prefix: 'osd tier rm', pool: 'data', tierpool: 'free' }
    assert.equal(harness.command(rm).code, -16)
    harness.command({ prefix: 'osd tier cache-mode', pool: 'free', mode: 'proxy' })
    assert.deepEqual(harness.command(rm).code, 0)
  })
})
