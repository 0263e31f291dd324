import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { MForward } from '#ceph/message/forward.ts'
import { MMDSBeacon } from '#ceph/message/mds-beacon.ts'
import type { Message } from '#ceph/message/message.ts'
import { MMgrBeacon } from '#ceph/message/mgr-beacon.ts'
import { MMonCommand } from '#ceph/message/mon-command.ts'
import { handleRoute } from '#monitor/client/request/forward.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { Turn } from '#monitor/core/turn.ts'
import { bootBeacon } from '#test/standalone/service/mdsmap/daemon.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const PEON = 2
const WINDOW = MONITOR_LIMITS.forwardWindow
const REQUESTS = 3 * WINDOW

const isCommand = (message: Message): message is MForward =>
  message._tag === 'MForward' && message.embedded.message.type === MMonCommand.type

/** A quorum, and the highest number of forwarded requests that were in flight from the peon to its leader. */
const watched = () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  quorum.ask(PEON, { prefix: 'config-key set', key: 'x', val: 'first' })
  const forwards = { onTheWay: 0, most: 0, lastTid: 0n }
  quorum.watchers.push({
    sent: ({ index }, message) => {
      if (index === PEON && isCommand(message)) forwards.most = Math.max(forwards.most, ++forwards.onTheWay)
    },
  })
  quorum.onStep = (_mon, _before, event) => {
    if (event._tag !== 'MessageReceived' || !isCommand(event.message)) return
    const { tid } = event.message
    assert.ok(tid > forwards.lastTid, `request ${tid} came after ${forwards.lastTid}`)
    forwards.lastTid = tid
    forwards.onTheWay--
  }
  const client = quorum.client(PEON)
  const write = (count: number, value = 'v'): readonly bigint[] =>
    Array.from({ length: count }, () => client.setKey('x', value))
  const expectAll = (tids: readonly bigint[]): void => {
    quorum.until(() => quorum.mon(PEON).state.routed.size === 0 && client.received.length >= tids.length)
    for (const tid of tids)
      assert.deepEqual(
        client.replies(tid).map(({ result }) => result),
        [0],
      )
  }
  return { quorum, forwards, write, expectAll }
}

describe('a peon with thousands of requests for its leader', () => {
  it('sends one window at a time, in their order, and all get a reply', () => {
    const { quorum, forwards, write, expectAll } = watched()
    quorum.stop(LEADER)
    const tids = write(REQUESTS)
    quorum.wait(100)
    const { routed, waiters } = quorum.mon(PEON).state
    assert.deepEqual([routed.size, waiters.size], [WINDOW, REQUESTS - WINDOW])
    const resumed = quorum.now
    quorum.resume(LEADER)
    expectAll(tids)
    assert.equal(forwards.most, WINDOW - 1, 'the first write is still in the window')
    assert.ok(quorum.now - resumed < 1000, 'it has not waited for a tick')
  })

  it('sends them to the next leader in the same way', () => {
    const { quorum, forwards, write, expectAll } = watched()
    quorum.stop(LEADER)
    const tids = write(REQUESTS)
    quorum.wait(100)
    quorum.crash(LEADER)
    // The reset of the session makes the peon send its window to the old leader once more.
    quorum.until(() => quorum.mon(PEON).state.phase !== 'peon')
    Object.assign(forwards, { onTheWay: 0, most: 0 })
    expectAll(tids)
    assert.equal(quorum.leader()?.index, 1)
    assert.equal(forwards.most, WINDOW)
  })

  it('keeps the queue of a busy leader within its window', () => {
    const { quorum, write, expectAll } = watched()
    let most = 0
    quorum.onStep = () => (most = Math.max(most, quorum.mon(LEADER).state.waiters.size))
    // Without the other peon's ACCEPT, the leader reads requests but cannot commit.
    quorum.stop(1)
    const tids = write(REQUESTS)
    quorum.wait(500)
    assert.ok(quorum.mon(LEADER).state.waiters.size > WINDOW / 2)
    quorum.resume(1)
    expectAll(tids)
    assert.ok(most <= WINDOW + 2, `${most} requests and barriers waited`)
  })

  it('does not mistake the reply of another peon for that of its leader', () => {
    const { quorum, write } = watched()
    quorum.stop(LEADER)
    write(WINDOW + 1)
    quorum.wait(100)
    const peon = quorum.mon(PEON)
    const turn = new Turn<'request' | 'peer'>(peon.state, quorum.stampOf(peon))
    const { tid } = peon.state.forwarding.barrier ?? assert.fail('no barrier')
    const unsentAfter = (rank: number): boolean => {
      const reply = { _tag: 'MRoute', tid, embedded: undefined, sendOsdmapFirst: 0 } as const
      handleRoute(turn, peon.peers.get(rank) ?? assert.fail('no connection'), reply)
      return turn.state.forwarding.firstUnsent !== undefined
    }
    assert.deepEqual([unsentAfter(1), unsentAfter(LEADER)], [true, false])
  })

  for (const [daemon, codec, beacon] of [
    ['mgr', MMgrBeacon, beaconOf('x', 7n)],
    ['mds', MMDSBeacon, bootBeacon('x', 7n)],
  ] as const)
    it(`sends the beacon of ${daemon}.x ahead of them, once`, () => {
      const { quorum, write, expectAll } = watched()
      let beacons = 0
      quorum.watchers.push({
        sent: (_, m) =>
          void (beacons += Number(m._tag === 'MForward' && m.embedded.message.type === codec.type)),
      })
      quorum.stop(LEADER)
      const tids = write(WINDOW + 100)
      const admin = adminPeer(7)
      const entityName = { type: ENTITY_TYPE[daemon], id: 'x' }
      const identity = admin.identity && { ...admin.identity, entityName }
      const session = quorum.client(PEON, { ...admin, type: entityName.type, identity })
      session.send({ ...beacon, fsid: quorum.mon(PEON).state.config.fsid })
      quorum.wait(100)
      assert.equal(beacons, 1)
      quorum.resume(LEADER)
      expectAll(tids)
      assert.equal(beacons, 1)
    })

  it('resends a barrier that was lost', () => {
    const { quorum, write, expectAll } = watched()
    const peon = quorum.mon(PEON)
    const { epoch } = peon.state.quorum
    peon.state = { ...peon.state, forwarding: { ...peon.state.forwarding, barrier: { tid: 0n, weight: 0 } } }
    expectAll(write(WINDOW + 1))
    assert.equal(peon.state.quorum.epoch, epoch)
  })

  it('counts large requests towards the window by their size', () => {
    const { quorum, forwards, write, expectAll } = watched()
    quorum.stop(LEADER)
    const tids = write(WINDOW / 8, 'v'.repeat(60_000))
    quorum.wait(100)
    quorum.resume(LEADER)
    expectAll(tids)
    assert.equal(forwards.most, Math.ceil(WINDOW / 15))
  })
})
