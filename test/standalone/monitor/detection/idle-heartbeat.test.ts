import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('an idle quorum', () => {
  it('replaces a silent leader within 4.7 s, whenever its last heartbeat was', () => {
    for (const waitMs of [0, 750, 1500, 2250]) {
      const quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [4, 4, 4] })
      quorum.startAll()
      quorum.wait(20_000 + waitMs)
      assert.deepEqual(
        quorum.mons.map(({ state }) => state.peers.roundsLeft),
        [0, 0, 0],
      )
      quorum.partition(0)
      quorum.until(() => quorum.isQuorum(1, 2), 4700)
    }
  })
})
