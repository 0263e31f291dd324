import assert from 'node:assert/strict'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdIsDown, osdIsIn, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { FSID, type Harness } from '#tools/harness/service/context.ts'
import { addrOf, bootOf, sessionOf, UUID, withOsdsUp } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const mapOf = (harness: Harness<'osdmap'>) => harness.state.map

describe('an OSD in the osdmap', () => {
  it('is up and in after its boot, with the addresses that it sent', () => {
    const harness = withOsdsUp(1)
    const map = mapOf(harness)
    const slot = osdOf(map, 0)
    assert.ok(osdIsUp(map, 0) && osdIsIn(map, 0))
    assert.deepEqual(unpackAddrs(slot.clientAddrs), [addrOf(0, 0)])
    assert.deepEqual(unpackAddrs(slot.clusterAddrs), [addrOf(0, 2)])
    assert.equal(slot.uuid, UUID)
    assert.equal(slot.info.upFrom, map.epoch)
    assert.match(harness.command({ prefix: 'osd metadata', id: 0 }).data.toString(), /"hostname": "h1"/)
  })

  it('that repeats its boot message gets maps, but causes no new epoch', () => {
    const harness = withOsdsUp(1)
    const { epoch } = mapOf(harness)
    const effects = harness.message(bootOf(0), sessionOf(0))
    assert.deepEqual(
      effects.map((effect) => effect._tag),
      ['SendOsdmaps'],
    )
    assert.equal(mapOf(harness).epoch, epoch)
  })

  it('is not changed by a boot message for another cluster, with another uuid, or from another OSD', () => {
    const harness = freshOsdmap()
    harness.command({ prefix: 'osd create', uuid: UUID })
    const { epoch } = mapOf(harness)
    harness.message(bootOf(0, { clusterFsid: UUID }), sessionOf(0))
    harness.message(bootOf(0, { osdFsid: FSID }), sessionOf(0))
    harness.message(bootOf(0), sessionOf(1))
    assert.equal(mapOf(harness).epoch, epoch)
  })

  it('stays down while noup is set', () => {
    const harness = freshOsdmap()
    harness.command({ prefix: 'osd create' })
    harness.command({ prefix: 'osd set', key: 'noup' })
    harness.message(bootOf(0), sessionOf(0))
    assert.ok(osdIsDown(mapOf(harness), 0))
  })

  it('is marked down when it asks for that, and gets an acknowledgement', () => {
    const harness = withOsdsUp(3)
    const effects = harness.message(
      {
        _tag: 'MOSDMarkMeDown',
        version: 1n,
        fsid: FSID,
        targetOsd: 1,
        targetAddrs: [addrOf(1, 0)],
        epoch: mapOf(harness).epoch,
        requestAck: true,
        downAndDead: false,
      },
      sessionOf(1),
    )
    assert.ok(osdIsDown(mapOf(harness), 1) && osdExists(mapOf(harness), 1))
    assert.ok(
      effects.some(
        (effect) =>
          effect._tag === 'Reply' && effect.message._tag === 'MOSDMarkMeDown' && !effect.message.requestAck,
      ),
    )
  })

  it('is marked down at once when another OSD reports that it refuses connections', () => {
    const harness = withOsdsUp(3)
    const report = {
      _tag: 'MOSDFailure',
      version: 1n,
      fsid: FSID,
      targetOsd: 2,
      targetAddrs: [addrOf(2, 0)],
      epoch: mapOf(harness).epoch,
      flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE,
      failedForSeconds: 0,
    } as const
    harness.message(report, sessionOf(0))
    const { state } = osdOf(mapOf(harness), 2)
    assert.equal(state & (OSD_STATE.UP | OSD_STATE.EXISTS), OSD_STATE.EXISTS)
  })

  it('has up_thru set to the epoch that it asks for', () => {
    const harness = withOsdsUp(1)
    const want = mapOf(harness).epoch
    harness.message({ _tag: 'MOSDAlive', version: BigInt(want), want }, sessionOf(0))
    assert.equal(osdOf(mapOf(harness), 0).info.upThru, want)
  })

  it('loses its primary_temp entries when it goes down', () => {
    const harness = withOsdsUp(3)
    harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1, size: 1, yes_i_really_mean_it: true })
    harness.command({ prefix: 'osd primary-temp', pgid: '1.0', id: 2 })
    assert.equal(mapOf(harness).primaryTemp.size, 1)
    harness.command({ prefix: 'osd down', ids: ['2'] })
    assert.equal(mapOf(harness).primaryTemp.size, 0)
  })
})
