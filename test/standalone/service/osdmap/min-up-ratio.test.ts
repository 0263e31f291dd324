import assert from 'node:assert/strict'
import { OSD_STATE } from '../../../../src/map/osd-map/constant.ts'
import { unpackAddrs } from '../../../../src/codec/type/packed-addrs.ts'
import { osdOf } from '../../../../src/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '../../../../src/message/osd-failure.ts'
import type { Message } from '../../../../src/message/message.ts'
import type { ServicePendings } from '../../../../src/service/contract.ts'
import { osdmapService } from '../../../../src/service/osdmap/service.ts'
import { FSID } from '../../../../tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '../../../../tools/harness/service/osds.ts'

const OSDS = 10
/** With eight of ten OSDs down, the share that is up is below mon_osd_min_up_ratio, 0.3. */
const DOWN_MAX = 8

describe('OSDs that fail within one epoch', () => {
  for (const kind of ['reported as unreachable', 'that stop'])
    it(`${kind} are marked down only while enough are up, counted with the others of that epoch`, () => {
      const { context, otherPendings } = withOsdsUp(OSDS)
      const { map } = context.committed.osdmap
      let osdmap = osdmapService.createPending(context)
      for (let osd = 0; osd < OSDS - 1; osd++) {
        const about = {
          fsid: FSID,
          version: 1n,
          targetOsd: osd,
          targetAddrs: unpackAddrs(osdOf(map, osd).clientAddrs),
          epoch: map.epoch,
        }
        const isReport = kind === 'reported as unreachable'
        const message: Message = isReport
          ? {
              _tag: 'MOSDFailure',
              ...about,
              flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE,
              failedForSeconds: 1,
            }
          : { _tag: 'MOSDMarkMeDown', ...about, requestAck: true, downAndDead: false }
        const session = sessionOf(isReport ? OSDS - 1 : osd)
        const request = { session, message, tid: 1n, command: undefined }
        const pendings = { ...otherPendings, osdmap } as ServicePendings
        const result = osdmapService.prepareUpdate(context, pendings, request)
        if (result._tag !== 'RetryAfterCommit') osdmap = result.pendings?.osdmap ?? osdmap
      }
      const down = [...osdmap.inc.newState.values()].filter((bits) => (bits & OSD_STATE.UP) !== 0)
      assert.equal(down.length, DOWN_MAX)
    })

  it('are logged as failed once each, however many peers report refused connections', () => {
    const { context, otherPendings } = withOsdsUp(OSDS)
    const { map } = context.committed.osdmap
    let osdmap = osdmapService.createPending(context)
    const lines = [5, 6, 7].flatMap((reporter) =>
      [0, 1].flatMap((targetOsd) => {
        const message: Message = {
          _tag: 'MOSDFailure',
          fsid: FSID,
          version: 1n,
          targetOsd,
          targetAddrs: unpackAddrs(osdOf(map, targetOsd).clientAddrs),
          epoch: map.epoch,
          flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE,
          failedForSeconds: 1,
        }
        const request = { session: sessionOf(reporter), message, tid: 1n, command: undefined }
        const pendings = { ...otherPendings, osdmap } as ServicePendings
        const result = osdmapService.prepareUpdate(context, pendings, request)
        assert.ok(result._tag === 'Prepared')
        osdmap = result.pendings.osdmap ?? osdmap
        return result.effects.flatMap((effect) =>
          effect._tag === 'ClusterLog' && effect.level === 'info' ? [effect.text] : [],
        )
      }),
    )
    assert.deepEqual(lines, [
      'osd.0 failed () (connection refused reported by osd.5)',
      'osd.1 failed () (connection refused reported by osd.5)',
    ])
  })
})
