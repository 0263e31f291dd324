import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('the comparison of clocks', () => {
  it('restarts in each quorum, also on a peon that has seen later rounds of an earlier one', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    quorum.wait(10_000)
    quorum.mon(1).machine.aheadMs = 3_600_000
    quorum.crash(2)
    quorum.wait(10_000)
    assert.match(quorum.ask(0, { prefix: 'health' }).data, /clock skew detected on mon.b/)
  })
})
