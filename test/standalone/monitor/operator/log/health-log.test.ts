import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { fifoItems } from '#base/fifo.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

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

  for (const [size, before] of [
    [1, '600'],
    [3, '0'],
  ] as const)
    it(`follows a change of the interval from ${before} s in a quorum of ${size}`, () => {
      const quorum = new SimulatedQuorum({ size, seed: 1 })
      const setInterval = (value: string) =>
        quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_health_to_clog_interval', value })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
      setInterval(before)
      quorum.crash(0)
      quorum.start(0)
      quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
      setInterval('3')
      quorum.wait(15_000)
      const { data } = quorum.ask(0, { prefix: 'log last', num: 100 })
      assert.ok(data.split('overall HEALTH_').length > 3, data)
    })
})
