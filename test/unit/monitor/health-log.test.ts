import assert from 'node:assert/strict'
import { expectDefined } from '../../../src/base/assert.ts'
import { fifoItems } from '../../../src/base/fifo.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'

describe('health in the cluster log', () => {
  it('does not return to the old state when a tick comes before a change is committed', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { mon_health_log_update_period: '0' } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
    const leader = expectDefined(quorum.leader(), 'a leader')
    const lines: string[] = []
    quorum.onStep = ({ index, state }, before) => {
      if (index !== leader.index) return
      for (const { seq, msg } of fifoItems(state.logQueue))
        if (seq > before.clusterLogSeq && msg.startsWith('Health check')) lines.push(msg)
    }
    const client = quorum.client(leader.index)
    for (const key of ['noout', 'noscrub']) {
      client.command({ prefix: 'osd set', key })
      quorum.until(() => leader.state.proposal?.services.has('osdmap') === true)
      quorum.wait(1)
      assert.ok(leader.state.proposal !== undefined)
      quorum.happen(leader, { _tag: 'TimerFired', timer: 'tick' })
      quorum.wait(6000)
    }
    assert.deepEqual(lines, [
      'Health check failed: noout flag(s) set (OSDMAP_FLAGS)',
      'Health check update: noout,noscrub flag(s) set (OSDMAP_FLAGS)',
    ])
  })
})
