import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeLeaseInfo } from '#ceph/codec/type/lease-info.ts'
import { Turn } from '#monitor/core/turn.ts'
import { voteLeaseInfo } from '#monitor/lease/lease.ts'
import { usesFastTimeouts } from '#monitor/lease/option.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe("the vote with which a peon leaves a quorum under Ceph's lease rule", () => {
  it("asks its candidate to use Ceph's timeouts", () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.mon(0).options = { monclave_strict_lease: 'false' }
    quorum.startAll()
    quorum.wait(60_000)
    const peon = quorum.mon(2)
    const note = decodeFrom(decodeLeaseInfo, voteLeaseInfo(new Turn(peon.state, quorum.stampOf(peon))))
    assert.equal(E.isRight(note) && note.right.cautionMs, 15_000)
  })
})

describe('a monitor that restarts after elections that have failed', () => {
  for (const [rule, usesCephTimers] of [
    ['the strict lease rule', false],
    ["Ceph's lease rule", true],
  ] as const)
    it(`${usesCephTimers ? 'uses' : 'does not use'} Ceph's timers if its last quorum followed ${rule}`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
      quorum.mon(0).options = { monclave_strict_lease: String(!usesCephTimers) }
      quorum.startAll()
      quorum.wait(20_000)
      const [peon, other] = [quorum.mon(1), quorum.mon(2)]
      quorum.crash(0)
      for (let i = 0; i < 3; i++) {
        quorum.until(() => peon.state.election.persistedEpoch % 2 === 1, 20_000)
        for (const { index } of [peon, other]) quorum.crash(index)
        for (const { index } of [peon, other]) quorum.start(index)
        quorum.until(() => peon.state.phase === 'electing' && peon.state.election.persistedEpoch % 2 === 0)
        assert.equal(usesFastTimeouts(new Turn(peon.state, quorum.stampOf(peon))), !usesCephTimers)
      }
    })
})
