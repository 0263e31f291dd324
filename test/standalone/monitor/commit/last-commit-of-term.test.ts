/** The commit of a monmap with other ranks ends the term, whose ranks then denote other monitors. */
import assert from 'node:assert/strict'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const COMMITS = ['a>b COMMIT', 'a>c COMMIT']

const settledQuorum = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [4, 4, 4] })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(3000)
  return quorum
}

/** Runs a command, and returns the Paxos messages of the steps in which a new monmap ends the current term. */
const lastMessages = (quorum: SimulatedQuorum, command: Readonly<Record<string, unknown>>): string[] => {
  const messages: string[] = []
  const { epoch } = quorum.mon(0).state.quorum
  quorum.watchers.push({
    stepped: ({ name, state }, before, effects) => {
      if (state.monmap.epoch === before.monmap.epoch || before.quorum.epoch !== epoch) return
      for (const effect of effects) {
        if (effect._tag !== 'SendToMon' || effect.message._tag !== 'MMonPaxos') continue
        const { op, leaseTimestamp } = effect.message
        const to = quorum.mons.find(({ addrs }) => sameAddrvec(addrs, effect.addrs))?.name
        const opName = Object.entries(PAXOS_OP).find(([, number]) => number === op)?.[0]
        messages.push(`${name}>${to} ${opName}${leaseTimestamp.sec === 0 ? '' : ' with a lease'}`)
      }
    },
  })
  quorum.client(0).command(command)
  quorum.wait(3000)
  assert.ok(quorum.isQuorum(...quorum.mons.filter(({ up }) => up).map(({ index }) => index)))
  return messages
}

describe('the last Paxos message of a term is the COMMIT', () => {
  for (const [what, command] of [
    ['the leader is removed', { prefix: 'mon rm', name: 'a' }],
    ['a peon is removed', { prefix: 'mon rm', name: 'b' }],
    ["a peon gets the leader's rank", { prefix: 'mon set-rank', name: 'c', rank: 0 }],
  ] as const)
    it(`when ${what}`, () => assert.deepEqual(lastMessages(settledQuorum(), command), COMMITS))

  it('when the leader packs a LEASE into it, as earlier versions may', () => {
    const quorum = settledQuorum()
    quorum.onEffect = ({ state }, effect) => {
      if (state.phase !== 'probing' || effect._tag !== 'SendToMon') return
      if (effect.message._tag !== 'MMonPaxos' || effect.message.op !== PAXOS_OP.COMMIT) return
      Object.assign(effect, { message: { ...effect.message, leaseTimestamp: utimeOfMs(quorum.now) } })
      // A peon with a new client does not defer its LEASE_ACK.
      quorum.client(2)
    }
    assert.deepEqual(lastMessages(quorum, { prefix: 'mon rm', name: 'b' }), COMMITS)
  })
})
