import assert from 'node:assert/strict'
import { MON_PING_OP } from '../../../src/message/mon-ping.ts'
import { ping } from '../../../src/monitor/quorum/ping.ts'
import { Turn } from '../../../src/monitor/turn.ts'
import { noteForwardsRead, UNREAD_MAX } from '../../../src/monitor/request/forward.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'

const LEADER = 0
const PEON = 2
const REQUESTS = 3 * UNREAD_MAX

/** A quorum, and the most forwarded requests that were ever on their way from the peon to its leader. */
const watched = () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  quorum.ask(PEON, { prefix: 'config-key set', key: 'x', val: 'first' })
  const forwards = { onTheWay: 0, most: 0, lastTid: 0n }
  quorum.watchers.push({
    sent: ({ index }, { _tag }) => {
      if (index === PEON && _tag === 'MForward') forwards.most = Math.max(forwards.most, ++forwards.onTheWay)
    },
  })
  quorum.onStep = (_mon, _before, event) => {
    if (event._tag !== 'MessageReceived' || event.message._tag !== 'MForward') return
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
        client.answers(tid).map(({ result }) => result),
        [0],
      )
  }
  return { quorum, forwards, write, expectAll }
}

describe('a peon with thousands of requests for its leader', () => {
  it('sends few more than the leader has read, in their order, and all are answered', () => {
    const { quorum, forwards, write, expectAll } = watched()
    quorum.stop(LEADER)
    const tids = write(REQUESTS)
    quorum.wait(100)
    assert.equal(quorum.mon(PEON).state.routed.size, REQUESTS)
    const resumed = quorum.now
    quorum.resume(LEADER)
    expectAll(tids)
    assert.equal(forwards.most, UNREAD_MAX)
    assert.ok(quorum.now - resumed < 1000, 'it has not waited for the regular pings')
  })

  it('sends them to the next leader in the same way', () => {
    const { quorum, forwards, write, expectAll } = watched()
    quorum.stop(LEADER)
    const tids = write(REQUESTS)
    quorum.wait(100)
    quorum.crash(LEADER)
    Object.assign(forwards, { onTheWay: 0, most: 0 })
    expectAll(tids)
    assert.equal(quorum.leader()?.index, 1)
    assert.equal(forwards.most, UNREAD_MAX)
  })

  it('does not take the ping reply of another peon for that of its leader', () => {
    const { quorum, write } = watched()
    quorum.stop(LEADER)
    write(UNREAD_MAX + 1)
    quorum.wait(100)
    const turn = new Turn<'request'>(quorum.mon(PEON).state, quorum.stampOf(quorum.mon(PEON)))
    ping(turn, 1)
    const [sent] = turn.effects.filter((effect) => effect._tag === 'SendToMon')
    assert.ok(sent?.message._tag === 'MMonPing')
    const reply = { ...sent.message, op: MON_PING_OP.PING_REPLY }
    const unsentAfter = (rank: number): boolean => {
      noteForwardsRead(turn, quorum.mon(PEON).peers.get(rank) ?? assert.fail('no connection'), reply)
      return turn.state.forwarding.firstUnsent !== undefined
    }
    assert.deepEqual([unsentAfter(1), unsentAfter(LEADER)], [true, false])
  })

  it('counts large ones by their size', () => {
    const { quorum, forwards, write, expectAll } = watched()
    quorum.stop(LEADER)
    const tids = write(UNREAD_MAX / 2, 'v'.repeat(60_000))
    quorum.wait(100)
    quorum.resume(LEADER)
    expectAll(tids)
    assert.equal(forwards.most, UNREAD_MAX / 4)
  })
})
