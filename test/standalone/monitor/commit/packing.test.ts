import assert from 'node:assert/strict'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const started = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 2 })
  for (const { index } of quorum.mons) quorum.start(index)
  quorum.wait(20_000)
  return quorum
}

describe('a COMMIT that carries the lease instead of the value', () => {
  it('goes to every peon', () => {
    const quorum = started()
    const commits = new Set<string>()
    quorum.onEffect = (_mon, effect) => {
      if (
        effect._tag !== 'SendToMon' ||
        effect.message._tag !== 'MMonPaxos' ||
        effect.message.op !== PAXOS_OP.COMMIT
      )
        return
      commits.add(
        `${quorum.mons.findIndex(({ addrs }) => sameAddrvec(addrs, effect.addrs))}: ${effect.message.values.size} values`,
      )
    }
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' })
    for (const peon of [1, 2])
      assert.equal(quorum.ask(peon, { prefix: 'config-key get', key: 'k' }).data, 'v')
    assert.deepEqual([...commits], ['1: 0 values', '2: 0 values'])
  })

  it('is acknowledged in time when no other round follows', () => {
    const quorum = started()
    const { epoch } = quorum.mon(0).state.quorum
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' })
    quorum.until(() => quorum.mon(1).state.lease.deferredAck !== undefined)
    quorum.wait(60_000)
    assert.equal(quorum.mon(1).state.lease.deferredAck, undefined)
    assert.equal(quorum.mon(0).state.quorum.epoch, epoch)
  })
})
