import assert from 'node:assert/strict'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { countUpOsds, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import type { ServicePendings } from '#service/contract.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { NOTHING_PREPARED, type OpenProposal, runStep } from '#service/proposal/working.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const OSDS = 10
/** With eight of ten OSDs down, the share that is up is below mon_osd_min_up_ratio, 0.3. */
const DOWN_MAX = 8

/** Prepares the messages in one proposal, each from the OSD named. Returns the working map and the lines for the cluster log. */
const inOneEpoch = (messagesFor: (map: OsdMap) => readonly (readonly [sender: number, Message])[]) => {
  const { context, otherPendings } = withOsdsUp(OSDS)
  const [auth, config, kv] = [
    { changes: [] },
    { changes: new Map(), versionCount: 0 },
    { changes: new Map() },
  ]
  const pendings = {
    ...otherPendings,
    auth,
    config,
    kv,
    osdmap: osdmapService.createPending(context),
  } as ServicePendings
  let open: OpenProposal = { pendings, dirty: new Set(), working: NOTHING_PREPARED }
  const lines: string[] = []
  for (const [sender, message] of messagesFor(context.services.osdmap.map)) {
    const request = { session: sessionOf(sender), message, tid: 1n, command: undefined }
    const step = runStep(context, open, { service: 'osdmap', author: 'daemon' }, (working, fresh) => {
      const query = osdmapService.preprocessQuery(working, request)
      return query._tag === 'Replied' ? query : osdmapService.prepareUpdate(working, fresh, request)
    })
    if (typeof step !== 'object' || step.result._tag !== 'Prepared') continue
    open = { ...open, pendings: { ...open.pendings, ...step.result.pendings }, working: step.working }
    for (const effect of step.result.effects)
      if (effect._tag === 'ClusterLog' && effect.level === 'info') lines.push(effect.text)
  }
  return { map: open.working.services.osdmap!.map, lines }
}

const about = (map: OsdMap, targetOsd: number) => ({
  ...{ fsid: FSID, version: 1n, targetOsd, epoch: map.epoch },
  targetAddrs: unpackAddrs(osdOf(map, targetOsd).clientAddrs),
})

const refused = (map: OsdMap, osd: number): Message => ({
  ...{ _tag: 'MOSDFailure', ...about(map, osd) },
  ...{ flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE, failedForSeconds: 1 },
})

const stops = (map: OsdMap, osd: number): Message => ({
  _tag: 'MOSDMarkMeDown',
  ...about(map, osd),
  requestAck: true,
  downAndDead: false,
})

describe('OSDs that fail within one epoch', () => {
  for (const kind of ['reported as unreachable', 'that stop'])
    it(`${kind} are marked down only while enough are up, counted with the others of that epoch`, () => {
      const { map } = inOneEpoch((first) =>
        Array.from({ length: OSDS - 1 }, (_, osd) =>
          kind === 'that stop' ? [osd, stops(first, osd)] : [OSDS - 1, refused(first, osd)],
        ),
      )
      assert.equal(countUpOsds(map), OSDS - DOWN_MAX)
    })

  it('are logged as failed once each, however many peers report refused connections', () => {
    const { lines } = inOneEpoch((map) =>
      [5, 6, 7].flatMap((reporter) => [0, 1].map((osd) => [reporter, refused(map, osd)] as const)),
    )
    assert.deepEqual(lines, [
      'osd.0 failed () (connection refused reported by osd.5)',
      'osd.1 failed () (connection refused reported by osd.5)',
    ])
  })

  it('are marked dead if they refuse connections, although that epoch marks them down already', () => {
    const { map } = inOneEpoch((first) => [
      [0, stops(first, 0)],
      [5, refused(first, 0)],
    ])
    assert.deepEqual([osdIsUp(map, 0), osdOf(map, 0).xinfo.deadEpoch], [false, map.epoch + 1])
  })
})
