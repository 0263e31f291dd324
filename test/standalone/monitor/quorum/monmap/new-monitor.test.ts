/** Tests which monmap a monitor adopts if it has never been in a quorum. */
import assert from 'node:assert/strict'
import { monMapBytes, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Monitor c has missed a monmap, and is cut off from a and b. Monitor d, which is not started, would reach all three. */
const withOneBehind = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 4, founders: 3, seed: 1 })
  for (const index of [0, 1, 2]) quorum.start(index)
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  for (const index of [0, 1]) quorum.cutPair(2, index)
  quorum.until(() => quorum.isQuorum(0, 1))
  assert.equal(quorum.ask(0, { prefix: 'mon set-weight', name: 'a', weight: 7 }).code, 0)
  quorum.until(() => quorum.isQuorum(0, 1))
  return quorum
}

/** The epochs of the monmaps that monitor d has, one after the other, until it is in a quorum. */
const epochsOfNew = (quorum: SimulatedQuorum, first: MonMap): readonly number[] => {
  const epochs = [first.epoch]
  quorum.onStep = ({ index, state: { monmap } }) => {
    if (index === 3 && monmap.epoch !== epochs.at(-1)) epochs.push(monmap.epoch)
    assert.ok(epochs.length < 10, `it changes back and forth: ${epochs.join()}`)
  }
  quorum.start(3, StoreView.empty.apply(transactionOf([put('mkfs', 'monmap', monMapBytes(first))])))
  quorum.until(() => quorum.mon(3).state.hasEverJoined)
  return epochs
}

describe('a new monitor', () => {
  it('adopts a committed monmap instead of its own, and then only newer ones, even if a peer is behind', () => {
    for (const ahead of [0, 50]) {
      const quorum = withOneBehind()
      const { monmap } = quorum.mon(0).state
      assert.ok(quorum.mon(2).state.monmap.epoch < monmap.epoch)
      const [, ...taken] = epochsOfNew(quorum, { ...monmap, epoch: monmap.epoch + ahead })
      assert.deepEqual(
        taken,
        [...new Set(taken)].toSorted((a, b) => a - b),
      )
      assert.equal(taken.at(-1), monmap.epoch + 1)
    }
  })
})
