import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '../../../../src/codec/reader.ts'
import { decodeLeaseInfo } from '../../../../src/codec/type/lease-info.ts'
import { voteLeaseInfo } from '../../../../src/monitor/lease/lease.ts'
import { Turn } from '../../../../src/monitor/turn.ts'
import { SimulatedQuorum } from '../../../../tools/harness/simulated/simulated-quorum.ts'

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
