/** What `monclave recover` reads to tell the survivor of the last quorum from a monitor that had left before. */
import assert from 'node:assert/strict'
import { leftQuorumMs } from '../../src/monitor/quorum/lost-majority.ts'
import { SimulatedQuorum } from './simulated-quorum.ts'

describe('a monitor that has lost its quorum', () => {
  it('is a survivor of the last one, until it hears that the others have gone on', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
    const lone = quorum.mon(2)
    quorum.partition(2)
    quorum.until(() => quorum.isQuorum(0, 1) && lone.state.phase === 'probing')
    assert.notEqual(leftQuorumMs(lone.state.store), undefined)
    const { lastCommitted } = lone.state.paxos.stored
    quorum.heal()
    quorum.until(() => leftQuorumMs(lone.state.store) === undefined)
    assert.equal(lone.state.paxos.stored.lastCommitted, lastCommitted)
  })
})
