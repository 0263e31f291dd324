import assert from 'node:assert/strict'
import { epoch, proposalNumber } from '../../../../src/base/brand.ts'
import { PAXOS_OP } from '../../../../src/message/mon-paxos.ts'
import { packEffects, unpackMessage } from '../../../../src/monitor/commit/packing.ts'
import { isPaxosMessage, paxosMessage, type PaxosMessage } from '../../../../src/paxos/message.ts'
import { SimulatedQuorum } from '../../../../tools/harness/simulated/simulated-quorum.ts'

/** A LEASE and its COMMIT have the same values in these. */
const SHARED = ['_tag', 'op', 'epoch', 'lastCommitted', 'sentTimestamp']
/** No LEASE sets these. Any other field, also a new one, must survive. */
const UNUSED = ['pn', 'pnFrom', 'uncommittedPn', 'latestVersion', 'values', 'featureMap']
/** Unlike any default, and a valid time. */
const MARK = { sec: 7, nsec: 7 }

describe('packing and unpacking', () => {
  it('keep each field of a LEASE, and add none to its COMMIT', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 2 })
    for (const { index } of quorum.mons) quorum.start(index)
    quorum.wait(20_000)
    const [{ state }, { addrs }] = [quorum.mon(0), quorum.mon(1)]
    const commit = paxosMessage(epoch(2), PAXOS_OP.COMMIT, 0, { pn: proposalNumber(100n) })
    const plain = paxosMessage(epoch(2), PAXOS_OP.LEASE, 0, { leaseTimestamp: MARK })
    for (const field of Object.keys(plain).filter((name) => ![...SHARED, ...UNUSED].includes(name))) {
      const lease: PaxosMessage = { ...plain, [field]: MARK }
      const sends = [commit, lease].map(
        (message) => ({ _tag: 'SendToMon', addrs, message, tid: 0n }) as const,
      )
      const [packed] = packEffects(state, sends)
      assert.ok(
        packed?._tag === 'SendToMon' && packed.message._tag === 'MMonPaxos' && isPaxosMessage(packed.message),
      )
      assert.deepEqual(
        unpackMessage(packed.message, state.paxos.stored),
        [commit, lease],
        `src/monitor/commit/packing.ts does not carry ${field}`,
      )
    }
  })
})
