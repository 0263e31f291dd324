/** A follower whose link flaps keeps its store, even if the quorum has trimmed what it lacks. */
import assert from 'node:assert/strict'
import { isWhole, newQuorum, writes } from '../slow/load.ts'
import { cut } from './scenario.ts'

describe('a follower on a flapping link', () => {
  it('keeps its old store through each outage, and syncs when the link is good again', () => {
    const options = { paxos_min: '10', paxos_trim_min: '5', monclave_probation_max: '8' }
    const quorum = newQuorum(3, { options })
    quorum.startAll()
    quorum.wait(6000)
    const flap = (pauseMs: number): void => {
      cut(quorum, '02 12')
      writes(quorum, 1, { forMs: 3000, pauseMs })
      quorum.heal()
      quorum.wait(2500)
    }
    const hasErased = (): boolean => quorum.marks.has('a full sync erases the store')
    const versions = (index: number) => quorum.mon(index).state.paxos.stored
    for (const pauseMs of [1500, 1500, 1500, 5, 1500]) flap(pauseMs)
    assert.ok(!hasErased(), quorum.describe())
    assert.ok(quorum.marks.has('a follower on a faulty link keeps its store'))
    assert.ok(versions(2).lastCommitted > 0n && versions(2).lastCommitted < versions(1).firstCommitted)
    quorum.until(() => isWhole(quorum), 15_000)
    assert.ok(hasErased())
  })
})
