import assert from 'node:assert/strict'
import { RELEASE } from '../../../src/codec/type/release.ts'
import { POOL_TYPE } from '../../../src/map/osd-map/constant.ts'
import { encodeMessage, type Message } from '../../../src/message/message.ts'
import { heavyWorkOf, workOf } from '../../../src/monitor/request/work.ts'
import { goodCommand } from '../../../tools/harness/service/command-of.ts'
import { FSID, testSession } from '../../../tools/harness/service/context.ts'
import { largeMap } from '../../../tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'

const REQUESTS = 1300
const WOKEN_MAX = 500

const setKey = (val: string): Message => ({
  _tag: 'MMonCommand',
  version: 0n,
  fsid: FSID,
  cmd: [JSON.stringify({ prefix: 'config-key set', key: 'x', val })],
  data: Buffer.alloc(0),
})

describe('many requests that wait for a quorum', () => {
  it('are handled some hundreds a step, in their order, and before later ones', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 3, options: {} })
    const mon = quorum.mon(0)
    quorum.start(0)
    const client = quorum.client(0)
    const tids = Array.from({ length: REQUESTS }, (_, i) => client.setKey('x', `${i}`))
    quorum.until(() => mon.state.waiters.size === REQUESTS)

    let wokenMost = 0
    let isLateSent = false
    quorum.onStep = (stepped, before) => {
      if (stepped !== mon) return
      wokenMost = Math.max(wokenMost, before.waiters.size - mon.state.waiters.size)
      const { wakingCount, proposal, phase } = mon.state
      if (isLateSent || phase !== 'leader' || wakingCount < WOKEN_MAX || proposal !== undefined) return
      if (mon.state.dirty.size === 0) return
      // This write arrives when some of the earlier ones are prepared, and others still wait.
      isLateSent = true
      const message = setKey('late')
      const raw = encodeMessage(message, { tid: 99_999n })
      quorum.happen(mon, { _tag: 'MessageReceived', connection: client.connection, raw, message })
    }
    quorum.start(1)
    quorum.start(2)
    quorum.until(() => client.answers(99_999n).length > 0)
    assert.ok(wokenMost > 0 && wokenMost <= WOKEN_MAX, `${wokenMost} in one step`)
    for (const tid of tids) assert.equal(client.answers(tid)[0]?.result, 0)
    assert.equal(quorum.ask(0, { prefix: 'config-key get', key: 'x' }).data, 'late')
  })

  it('are not gone through again for each round of probes and each step of an election', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 3, options: {} })
    const mon = quorum.mon(0)
    quorum.start(0)
    const client = quorum.client(0)
    const tids = Array.from({ length: 100 }, (_, i) => client.setKey('x', `${i}`))
    quorum.until(() => mon.state.waiters.size === tids.length)
    const [first] = mon.state.waiters.values()
    quorum.wait(10_000)
    quorum.start(1)
    quorum.until(() => mon.state.phase === 'electing')
    assert.ok(first === [...mon.state.waiters.values()][0], 'the first one was made anew')
    quorum.until(() => tids.every((tid) => client.answers(tid)[0]?.result === 0))
  })

  it('are handled ten a step when they are commands that read, because each may take milliseconds', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 3, options: {} })
    quorum.start(0)
    const client = quorum.client(0)
    const tids = Array.from({ length: 100 }, (_, i) =>
      client.command({ prefix: i % 2 === 0 ? 'status' : 'osd dump' }),
    )
    quorum.until(() => quorum.mon(0).state.waiters.size === tids.length)
    let [answers, most] = [0, 0]
    quorum.onStep = () => (answers = 0)
    quorum.onEffect = (_, effect) => {
      if (effect._tag === 'Send' && effect.connection === client.connection) most = Math.max(most, ++answers)
    }
    quorum.startAll()
    quorum.until(() => tids.every((tid) => client.answers(tid).length === 1))
    assert.ok(most > 1 && most <= 10, `${most} in one step`)
  })
})

describe('a waiting request', () => {
  const map = largeMap(200, 1)
  const requestOf = (fields: Readonly<Record<string, unknown>>) => {
    const { command, known: definition } = goodCommand(fields, RELEASE.pacific)
    return { session: testSession(), message: setKey(''), tid: 1n, command, definition }
  }
  const workFor = (fields: Readonly<Record<string, unknown>>): number => heavyWorkOf(requestOf(fields), map)

  it('that places a group counts for more when most OSDs are out, and with erasure codes', () => {
    const waiter = {
      until: { _tag: 'Writeable' },
      request: requestOf({ prefix: 'pg repeer', pgid: '1.0' }),
      sinceMs: 0,
    } as const
    const osds = map.osds.map((osd, id) => (id < 2 ? osd : { ...osd, weight: 0 }))
    assert.deepEqual([workOf(waiter, map), workOf(waiter, { ...map, osds })], [7, 49])
    const pools = new Map([[1n, { ...map.pools.get(1n)!, type: POOL_TYPE.erasure, size: 11 }]])
    const allOut = osds.map((osd) => ({ ...osd, weight: 0 }))
    assert.deepEqual(
      [workOf(waiter, { ...map, pools }), workOf(waiter, { ...map, pools, osds: allOut })],
      [15, 444],
    )
  })

  it('is heavy when its work grows with the cluster', () => {
    const heavy = [
      { prefix: 'osd out', ids: ['all'] },
      { prefix: 'osd down', ids: Array.from({ length: 100 }, (_, i) => `${i}`) },
      { prefix: 'osd set-group', flags: 'noout', who: ['*'] },
      { prefix: 'osd pool rm', pool: 'a' },
      { prefix: 'osd setcrushmap' },
      { prefix: 'auth import' },
    ]
    for (const fields of heavy) assert.equal(workFor(fields), 100, fields.prefix)
    for (const fields of [
      { prefix: 'osd out', ids: ['1'] },
      { prefix: 'osd pool rmsnap', pool: 'a', snap: 'b' },
    ])
      assert.equal(workFor(fields), 0, fields.prefix)
  })
})
