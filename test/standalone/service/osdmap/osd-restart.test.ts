/** What an OSD needs from the monitor when it is created, stops and starts again. */
import assert from 'node:assert/strict'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { decodeOsdSuperblock, encodeOsdSuperblock } from '#ceph/codec/type/osd-superblock.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { finishWorkOn } from '#ceph/store/long-range.ts'
import { nodesJson } from '#monitor/operator/status/versions.ts'
import { checkDownOsds } from '#service/osdmap/health-down.ts'
import { INITIAL_SERVICES } from '#service/registry.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { addrOf, bootOf, sessionOf, UUID } from '#tools/harness/service/osds.ts'
import { must, smallCluster } from './small-cluster.ts'

const DOWN = {
  _tag: 'MOSDMarkMeDown',
  version: 0n,
  fsid: FSID,
  targetOsd: 0,
  targetAddrs: [addrOf(0, 0)],
  epoch: 3,
  requestAck: true,
  downAndDead: true,
} as const
const DEAD = { _tag: 'MOSDMarkMeDead', version: 0n, fsid: FSID, targetOsd: 0, epoch: 3 } as const
const NEW_PROCESS = { ...sessionOf(0), addrs: [addrOf(0, 5)] }

const fullAt = (mapEpoch: number) =>
  ({ _tag: 'MOSDFull', version: BigInt(mapEpoch), mapEpoch, state: OSD_STATE.FULL }) as const

const tags = (effects: readonly { readonly _tag: string }[]): readonly string[] =>
  effects.map(({ _tag }) => _tag)

describe('an OSD that restarts', () => {
  it('is declared lost only if its store has no maps, in both forms of the superblock', () => {
    const areLost = [
      { newestMap: 4 },
      { mapsHeld: [[1, 4] as const] },
      { newestMap: 0 },
      { mapsHeld: [] },
    ].map((maps) => {
      const cluster = smallCluster(1)
      const boot = bootOf(0, maps)
      const superblock = decoded(
        decodeOsdSuperblock,
        toBytes((w) => encodeOsdSuperblock(w, boot.superblock)),
      )
      cluster.message({ ...boot, superblock, osdFeatures: FEATURES_20 }, NEW_PROCESS)
      return osdOf(cluster.state.map, 0).info.lostAt > 0
    })
    assert.deepEqual(areLost, [false, false, true, true])
  })

  for (const isDown of [false, true])
    for (const [who, session] of [
      ['its old process', sessionOf(0)],
      ['its new process', NEW_PROCESS],
    ] as const)
      it(`can report its fullness from ${who} while the map has it as ${isDown ? 'down' : 'up'}`, () => {
        const cluster = smallCluster(1)
        if (isDown) must(cluster, 'osd down', { ids: ['0'] })
        cluster.message(fullAt(cluster.state.map.epoch), session)
        assert.equal(osdOf(cluster.state.map, 0).state & OSD_STATE.FULL, OSD_STATE.FULL)
      })

  it('gets newer maps for a report of fullness from before the last boot, which may be that of an earlier process', () => {
    const cluster = smallCluster(1)
    const { map } = cluster.state
    assert.deepEqual(tags(cluster.message(fullAt(1), NEW_PROCESS)), ['SendOsdmaps'])
    assert.equal(cluster.state.map, map)
  })
})

describe('an OSD that stops', () => {
  it('can be marked down and dead with one message', () => {
    const cluster = smallCluster(1)
    cluster.message(DOWN, sessionOf(0))
    assert.equal(osdOf(cluster.state.map, 0).xinfo.deadEpoch, DOWN.epoch)
    assert.equal(cluster.clusterLog.at(-1), 'osd.0 marked itself down and dead')
  })

  it('gets the newer maps if it is wrong about its state', () => {
    const cluster = smallCluster(1)
    assert.deepEqual(tags(cluster.message(DEAD, sessionOf(0))), ['SendOsdmaps'])
    must(cluster, 'osd down', { ids: ['0'] })
    assert.deepEqual(tags(cluster.message(DOWN, sessionOf(0))), ['Reply', 'SendOsdmaps'])
    must(cluster, 'osd rm', { ids: ['0'] })
    assert.deepEqual(tags(cluster.message(DEAD, sessionOf(0))), ['SendOsdmaps'])
  })

  it('leaves no request for up_thru unanswered', () => {
    const cluster = smallCluster(1)
    cluster.message(DOWN, sessionOf(0))
    assert.deepEqual(tags(cluster.message({ _tag: 'MOSDAlive', version: 4n, want: 4 }, sessionOf(0))), [
      'NoReply',
    ])
  })

  it('is logged as failed with the times in microseconds', () => {
    const cluster = smallCluster(3)
    cluster.keepsLeaderState = true
    const report = { ...DOWN, _tag: 'MOSDFailure', flags: OSD_FAILURE.FAILED, failedForSeconds: 21 } as const
    for (const reporter of [1, 2]) cluster.message(report, sessionOf(reporter))
    assert.match(cluster.clusterLog.join(), /after 21\.000000 >= grace 20\.000000\)/)
  })

  it('is counted in OSD_DOWN without its neighbour that never booted', () => {
    const cluster = smallCluster(1)
    must(cluster, 'osd create')
    must(cluster, 'osd crush add', { id: 1, weight: 1, args: ['host=h0'] })
    must(cluster, 'osd down', { ids: ['0'] })
    assert.equal(new Map(checkDownOsds(cluster.state.map)).get('OSD_DOWN')?.count, 1n)
  })
})

describe('the uuid of a new OSD', () => {
  it('may be written in capitals', () => {
    for (const prefix of ['osd new', 'osd create']) {
      const cluster = smallCluster()
      for (const uuid of [UUID.toUpperCase(), UUID, UUID.toUpperCase()]) must(cluster, prefix, { uuid })
      assert.deepEqual(
        cluster.state.map.osds.map(({ uuid }) => uuid),
        [UUID],
      )
    }
  })

  it('names no existing OSD if it is zero', () => {
    const cluster = smallCluster()
    must(cluster, 'osd create')
    assert.equal(must(cluster, 'osd create', { uuid: UUID_ZERO }).data.toString(), '1\n')
  })
})

describe('a destroyed OSD', () => {
  it('is left out of `node ls` from release 18 on', () => {
    const lists = [RELEASE.quincy, RELEASE.reef].map((release) => {
      const cluster = smallCluster(2, {}, release)
      must(cluster, 'osd down', { ids: ['0'] })
      must(cluster, 'osd destroy-actual', { id: 0, yes_i_really_mean_it: true })
      const context = { ...cluster.context, services: { ...INITIAL_SERVICES, osdmap: cluster.state } }
      return finishWorkOn(context.store, nodesJson(context, 'osd'))
    })
    assert.deepEqual(lists, [new Map([['h1', [0, 1]]]), new Map([['h1', [1]]])])
  })
})
