import assert from 'node:assert/strict'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const REQUESTS = 1300

const setKey = (val: string): Message => ({
  _tag: 'MMonCommand',
  version: 0n,
  fsid: FSID,
  cmd: [JSON.stringify({ prefix: 'config-key set', key: 'x', val })],
  data: Buffer.alloc(0),
})

describe('many requests that wait for a quorum', () => {
  it('are handled one per step, in order, and before later requests', () => {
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
      const { backlog, proposal, phase } = mon.state
      if (isLateSent || phase !== 'leader' || (backlog?.count ?? 0) < 500 || proposal !== undefined) return
      if (mon.state.dirty.size === 0) return
      // This write arrives when some of the earlier ones are prepared, and others still wait.
      isLateSent = true
      const message = setKey('late')
      const raw = encodeMessage(message, { tid: 99_999n })
      quorum.happen(mon, { _tag: 'MessageReceived', connection: client.connection, raw, message })
    }
    quorum.start(1)
    quorum.start(2)
    quorum.until(() => client.replies(99_999n).length > 0)
    assert.equal(wokenMost, 1)
    for (const tid of tids) assert.equal(client.replies(tid)[0]?.result, 0)
    assert.equal(quorum.ask(0, { prefix: 'config-key get', key: 'x' }).data, 'late')
  })

  it('are not reprocessed for each round of probes and each step of an election', () => {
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
    quorum.until(() => tids.every((tid) => client.replies(tid)[0]?.result === 0))
  })
})
