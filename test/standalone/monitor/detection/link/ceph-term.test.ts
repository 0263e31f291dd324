/** Elections that a lossy link causes are none of Ceph's, at whichever monitor leads afterwards. */
import assert from 'node:assert/strict'
import { cephElectedMsOf } from '#monitor/detection/peer/ceph-term.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('when messages are delayed for 3 s', () => {
  for (const [from, to] of [
    [2, [0]],
    [2, [0, 1]],
    [0, [1, 2]],
  ] as const)
    it(`from rank ${from} to ${to.join(' and ')}, all monitors keep the time of their first election`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      const firstMs = quorum.mons.map(({ state }) => state.quorum.sinceMs)
      const endMs = quorum.now + 3000
      quorum.delayMs = (sender, receiver) =>
        sender === from && to.some((rank) => rank === receiver) ? Math.max(0, endMs - quorum.now) : 0
      quorum.wait(10_000)
      assert.ok(quorum.isQuorum(0, 1, 2))
      assert.deepEqual(
        quorum.mons.map(({ state }) => cephElectedMsOf(state)),
        firstMs,
      )
    })
})
