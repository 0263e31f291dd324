/** Lasting faults on the simulated TCP of tools/sim. */
import assert from 'node:assert/strict'
import { endure, type Trial } from '#tools/sim/lasting-fault.ts'
import { Cluster } from '#tools/sim/system/cluster.ts'

/** Asserts that the quorum stays, and returns its ranks. */
const quorumAfter = async (size: number, trial: Trial) => {
  const writeMsMax = Array.from({ length: size }, () => 4)
  const cluster = new Cluster({ size, seed: 1, writeMsMax, readMsMax: 0.2 })
  for (const mon of cluster.mons) mon.start()
  await cluster.until(
    () => cluster.isQuorum(cluster.mons) && cluster.mons.every(({ state }) => state.peers.roundsLeft === 0),
  )
  await endure(cluster, { forMs: 8000, ...trial })
  const leader = cluster.leader()
  assert.ok(leader !== undefined)
  return leader.state.quorum.ranks.join('')
}

describe('a quorum stays once it has adapted to a fault', () => {
  for (const [what, mons, share] of [
    ['a leader that loses 1 %', [0], 0.01],
    ['three monitors that each lose 3 %', [0, 1, 2], 0.03],
  ] as const)
    it(`with ${what} of the packets`, async () => {
      const faults = mons.map((mon) => ({ kind: 'lossy', mon, share }) as const)
      assert.equal(await quorumAfter(3, { faults, forMs: 60_000 }), '012')
    })

  for (const kind of ['flapping', 'pausing'] as const)
    it(`with a monitor that is ${kind} from the start of all monitors on`, async () => {
      const ranks = await quorumAfter(3, { faults: [{ kind, mon: 2, ms: 2000 }], restarted: [0, 1, 2] })
      assert.equal(ranks, '012')
    })

  for (const kind of ['flapping', 'pausing'] as const)
    it(`with a ${kind} monitor that has also lost one link for good`, async () => {
      const faults = [
        { kind, mon: 0, ms: 2000 },
        { kind: 'cut', mon: 0, peer: 2 },
        { kind: 'cut', mon: 1, peer: 3 },
        { kind: 'cut', mon: 1, peer: 4 },
        { kind: 'cut', mon: 2, peer: 3 },
        { kind: 'cut', mon: 3, peer: 4 },
      ] as const
      assert.equal(await quorumAfter(5, { faults }), '0134')
    })
})
