import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '../../../src/codec/type/entity-name.ts'
import { entityAddr, type EntityAddrvec } from '../../../src/codec/type/entity-addr.ts'
import { addMon, monInfo } from '../../../src/map/mon-map/edit.ts'
import { EMPTY_MON_MAP } from '../../../src/map/mon-map/mon-map.ts'
import { encodeMessage } from '../../../src/message/message.ts'
import { NO_LEASES } from '../../../src/monitor/lease/state.ts'
import { handleForward } from '../../../src/monitor/request/forward.ts'
import type { MonitorState } from '../../../src/monitor/state.ts'
import { Turn } from '../../../src/monitor/turn.ts'
import { MESSAGE_RULES, messageRefusal } from '../../../src/service/message-access.ts'
import { stampAt } from '../../../tools/harness/simulated/stamp.ts'

const CONNECTION = 5
const OSD = 3n
const addrsOf = (host: number): EntityAddrvec => [entityAddr('msgr2', `10.0.0.${host}`, 3300)]

/** What the leader reads of its state. */
const LEADER = {
  config: {},
  phase: 'leader',
  quorum: { ranks: [0, 1] },
  monmap: addMon(addMon(EMPTY_MON_MAP, monInfo('a', addrsOf(1))), monInfo('b', addrsOf(2))),
  monConnections: new Map([[CONNECTION, { addrs: addrsOf(2) }]]),
  moves: new Map(),
  lease: NO_LEASES,
  nextRoutedSession: -2,
  routeBack: { with: () => undefined },
}

it('an OSD’s message that a peon of Ceph’s sends again after an election, without the OSD’s name, is accepted', () => {
  const full = { _tag: 'MOSDFull', version: 1n, mapEpoch: 1, state: 1 } as const
  const request = handleForward(
    new Turn(LEADER as unknown as MonitorState, stampAt(0)),
    CONNECTION,
    {
      _tag: 'MForward',
      tid: 1n,
      clientType: ENTITY_TYPE.osd,
      clientAddrs: addrsOf(9),
      clientSocketAddr: entityAddr('none', '10.0.0.9', 0),
      clientCaps: 'allow profile osd',
      embedded: { src: { type: ENTITY_TYPE.osd, num: OSD }, message: encodeMessage(full, { tid: 1n }) },
      conFeatures: 0n,
      entityName: { type: 0, id: '' },
    },
    0n,
  )
  assert.deepEqual(request?.session.identity.entityName, { type: ENTITY_TYPE.osd, id: '3' })
  assert.ok(MESSAGE_RULES.MOSDFull !== undefined)
  assert.equal(messageRefusal(MESSAGE_RULES.MOSDFull, request), undefined)
})
