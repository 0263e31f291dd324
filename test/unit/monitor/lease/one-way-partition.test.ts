/** How long writes pause when a peon receives nothing from its leader, while all other messages arrive. */
import assert from 'node:assert/strict'
import { SimulatedQuorum } from '../../../../tools/harness/simulated/simulated-quorum.ts'

const [LEADER, PEON] = [0, 2]

const partitionedQuorum = (): SimulatedQuorum => {
  const options = { monclave_strict_lease: 'true' }
  const quorum = new SimulatedQuorum({ size: 3, seed: 1, options, writeMsMax: [4, 4, 4] })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(10_000)
  quorum.ask(LEADER, { prefix: 'config-key ls' })
  quorum.cutWire(LEADER, PEON)
  return quorum
}

/** Writes `count` times, 200 ms apart, and returns the latencies above two seconds, rounded to seconds. */
const longPauses = (quorum: SimulatedQuorum, count: number): readonly number[] =>
  Array.from({ length: count }, () => {
    quorum.wait(200)
    const startMs = quorum.now
    assert.equal(quorum.ask(LEADER, { prefix: 'config-key set', key: 'k', val: `${startMs}` }).code, 0)
    return quorum.now - startMs
  }).flatMap((ms) => (ms > 2000 ? [Math.round(ms / 1000)] : []))

/** Commits so many versions without the peon that it needs a store sync. */
const makePeonLag = (quorum: SimulatedQuorum): void => {
  quorum.stop(PEON)
  assert.deepEqual(longPauses(quorum, 20), [])
  quorum.resume(PEON)
}

describe('a one-way partition from the leader to a peon', () => {
  it('first pauses writes for at most two seconds', () => {
    assert.deepEqual(longPauses(partitionedQuorum(), 10), [])
  })

  it('pauses writes for mon_election_timeout only once, however often the peon syncs and calls an election', () => {
    const quorum = partitionedQuorum()
    makePeonLag(quorum)
    assert.deepEqual(longPauses(quorum, 200), [5])
    const syncCount = quorum.log.filter((line) => line.includes('store sync finished')).length
    assert.ok(syncCount >= 3, quorum.describe())
  })

  it('lets the peon rejoin under load when it heals, and then waits for its vote again', () => {
    const quorum = partitionedQuorum()
    makePeonLag(quorum)
    assert.deepEqual(longPauses(quorum, 50), [5])
    quorum.heal()
    assert.deepEqual(longPauses(quorum, 50), [])
    assert.deepEqual(quorum.mon(LEADER).state.quorum.ranks, [0, 1, 2])
    assert.deepEqual(quorum.mon(LEADER).state.liveness.absentVoters, new Set())
  })
})
