/** A read without a lease needs a majority of the monmap: a majority of the quorum need not overlap a newer quorum. */
import assert from 'node:assert/strict'
import { runHandler } from '#conformance/graph/handlers.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import {
  askConfirmation,
  isConfirmed,
  nextConfirmation,
  takeConfirm,
  takeConfirmed,
} from '#monitor/lease/confirm.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const leaderOf = (size: number, members: readonly number[]): MonitorState => {
  const quorum = new SimulatedQuorum({ size, seed: 1 })
  for (const index of members) quorum.start(index)
  quorum.until(() => quorum.isQuorum(...members))
  return quorum.mon(0).state
}

for (const [size, members, needed] of [
  [3, [0, 1], 1],
  [4, [0, 1, 2], 2],
  [5, [0, 1, 2], 2],
  [5, [0, 1, 2, 3, 4], 2],
] as const)
  describe(`the leader of ${members.length} of ${size} monitors`, () => {
    it(`confirms a read, and that of a peon, after the replies of ${needed} of its peons`, () => {
      const leader = leaderOf(size, members)
      const id = { epoch: leader.quorum.epoch, number: nextConfirmation(leader) }
      assert.equal(runHandler(leader, (turn) => takeConfirm(turn, 1, id)).sent.length === 1, needed === 1)
      let { state } = runHandler(leader, askConfirmation)
      for (const peon of members.slice(1, needed + 1)) {
        assert.ok(!isConfirmed(state, id.number))
        // A repeated reply, and one from an earlier epoch, do not count.
        state = runHandler(state, (turn) => {
          takeConfirmed(turn, peon + 1, { ...id, epoch: id.epoch - 2 })
          takeConfirmed(turn, peon, id)
          takeConfirmed(turn, peon, id)
        }).state
      }
      assert.ok(isConfirmed(state, id.number))
    })
  })
