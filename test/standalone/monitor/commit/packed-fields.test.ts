import assert from 'node:assert/strict'
import { epoch, proposalNumber, rank } from '#base/brand.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { isPaxosMessage, paxosMessage, type PaxosMessage } from '#consensus/paxos/message.ts'
import { packEffects, sendPaxos, unpackMessage } from '#monitor/commit/packing.ts'
import { Turn } from '#monitor/core/turn.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** A LEASE and its COMMIT have the same values in these. */
const SHARED = ['_tag', 'op', 'epoch', 'lastCommitted', 'sentTimestamp']
/** No LEASE sets these. Any other field, also a new one, must survive. */
const UNUSED = ['pn', 'pnFrom', 'uncommittedPn', 'latestVersion', 'values', 'featureMap']
/** Unlike any default, and a valid time. */
const MARK = { sec: 7, nsec: 7 }

describe('packing and unpacking', () => {
  it('keep each field of a LEASE_ACK, and add none to its ACCEPT', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 2 })
    quorum.startAll()
    quorum.wait(20_000)
    const { state } = quorum.mon(1)
    const accept = paxosMessage(epoch(2), PAXOS_OP.ACCEPT, 0, { pn: proposalNumber(100n) })
    const plain = paxosMessage(epoch(2), PAXOS_OP.LEASE_ACK, 0, { leaseTimestamp: MARK })
    for (const field of Object.keys(plain).filter((name) => ![...SHARED, ...UNUSED].includes(name))) {
      const deferredAck: PaxosMessage = { ...plain, [field]: MARK }
      const turn = new Turn<'lease'>(
        { ...state, lease: { ...state.lease, deferredAck } },
        quorum.stampOf(quorum.mon(1)),
      )
      sendPaxos(turn, rank(0), accept, false)
      const [packed] = turn.effects
      assert.ok(
        packed?._tag === 'SendToMon' && packed.message._tag === 'MMonPaxos' && isPaxosMessage(packed.message),
      )
      assert.deepEqual(
        unpackMessage(packed.message, state.paxos.stored),
        [deferredAck, accept],
        `src/monitor/commit/packing.ts does not carry ${field}`,
      )
    }
  })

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
