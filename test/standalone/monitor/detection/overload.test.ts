/** Overload delays a fail-over, so only peers that have authenticated can cause it. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { type CryptoKey, generateKey } from '#ceph/auth/crypto-key.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { step } from '#monitor/step.ts'
import { LoneMonitor } from '#test/standalone/fuzz/lone-monitor.ts'
import { osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const ENTROPY = Buffer.alloc(32, 9)
const ADMIN = { type: ENTITY_TYPE.client, id: 'admin' }

describe('in the detection of overload', () => {
  let monitor: LoneMonitor
  let attempt = 0
  before(() => {
    monitor = new LoneMonitor()
  })

  const isCounted = (act: () => void): boolean => {
    const before = monitor.state.peers.load.overloadDrainedMs
    act()
    return monitor.state.peers.load.overloadDrainedMs > before
  }

  const replyTo = (event: UnstampedEvent) => {
    const [state, effects] = step(monitor.state, { ...event, ...stampAt(monitor.now), entropy: ENTROPY })
    monitor.state = state
    return effects.find((effect) => effect._tag === 'AuthReplyReady')?.reply
  }

  const logIn = (key: CryptoKey, expected: 'AuthDone' | 'AuthBadMethod') => (): void => {
    const credentials = { entityName: ADMIN, key, globalId: 0n, oldTicket: undefined, wantedServices: 0x20 }
    const client = entityClient(credentials, [CON_MODE.crc], ENTROPY)
    const of = { attempt: ++attempt, socketAddr: entityAddr('msgr2', '127.0.0.1', 4711) }
    const challenge = replyTo({ _tag: 'AuthRequestReceived', ...of, peerType: ADMIN.type, ...client.request })
    assert.ok(challenge?._tag === 'AuthReplyMore')
    const more = client.more(challenge.payload)
    assert.ok(more._tag === 'Right')
    assert.equal(
      replyTo({ _tag: 'AuthRequestMoreReceived', ...of, payload: more.right.payload })?._tag,
      expected,
    )
  }

  const ask = (peer: Peer) => (): void => {
    const raw = encodeMessage({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' }, { tid: 1n })
    assert.ok(monitor.receive(monitor.connect(peer), raw))
  }

  it('a login counts with the right key, and not with a wrong one', () => {
    const { key } = expectDefined(entryOf(monitor.state.services.auth.keys.secrets, ADMIN), 'client.admin')
    assert.equal(isCounted(logIn(key, 'AuthDone')), true)
    assert.equal(isCounted(logIn(generateKey(ENTROPY, 'another', UTIME_ZERO), 'AuthBadMethod')), false)
  })

  it('a message of an OSD counts only with the key of that OSD', () => {
    assert.equal(isCounted(ask(osdPeer(1))), true)
    assert.equal(isCounted(ask({ ...osdPeer(1), identity: adminPeer(1).identity })), false)
    assert.equal(isCounted(ask({ ...osdPeer(1), num: 2n })), false)
  })
})
