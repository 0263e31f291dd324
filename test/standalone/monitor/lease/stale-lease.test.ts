/** An acknowledgement from a peon that has left the quorum would let a deposed leader extend its lease. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { type MMonPaxos, PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a peon that has joined a newer quorum', () => {
  it('acknowledges the leases of its new leader, but no delayed lease of its former leader', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { monclave_strict_lease: 'true' } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(1000)
    quorum.ask(0, { prefix: 'config-key ls' })
    const peon = quorum.mon(2)
    const delayedLeases: MMonPaxos[] = []
    const ackedEpochs = new Set<number>()
    quorum.onEffect = (mon, effect) => {
      if ((effect._tag !== 'SendToMon' && effect._tag !== 'Send') || effect.message._tag !== 'MMonPaxos')
        return
      const { message } = effect
      if (mon.index === 0 && message.op === PAXOS_OP.LEASE) delayedLeases.push(message)
      if (mon === peon && message.op === PAXOS_OP.LEASE_ACK) ackedEpochs.add(message.epoch)
    }
    quorum.partition(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    assert.ok(delayedLeases.length > 0)
    ackedEpochs.clear()
    const connection = expectDefined(peon.peers.get(0), 'the connection with the former leader')
    for (const message of delayedLeases)
      quorum.happen(peon, {
        _tag: 'MessageReceived',
        connection,
        raw: encodeMessage(message, { tid: 0n }),
        message,
      })
    quorum.wait(5000)
    assert.deepEqual([...ackedEpochs], [peon.state.quorum.epoch])
  })
})
