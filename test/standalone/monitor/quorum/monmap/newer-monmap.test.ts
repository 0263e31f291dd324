/** What a monitor does when it learns of a newer monmap from a peer instead of a commit. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { ELECTION_OP, type MMonElection } from '#ceph/message/mon-election.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Sends mon.b a proposal from mon.a with the next monmap, and returns mon.b's state after that step. */
const proposeWith = (change: (monmap: MonMap) => Partial<MonMap>) => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  const proposals: MMonElection[] = []
  quorum.onEffect = ({ index }, effect) => {
    const message = index === 0 && effect._tag === 'SendToMon' ? effect.message : undefined
    if (message?._tag === 'MMonElection' && message.op === ELECTION_OP.PROPOSE) proposals.push(message)
  }
  quorum.startAll()
  quorum.wait(30_000)
  const peon = quorum.mon(1)
  const before = peon.state
  const monmap = { ...before.monmap, ...change(before.monmap), epoch: before.monmap.epoch + 1 }
  const message = {
    ...expectDefined(proposals[0], 'a proposal'),
    epoch: before.election.epoch + 1,
    monmapBytes: monMapBytes(monmap),
  }
  const connection = expectDefined(peon.peers.get(0), 'the connection with mon.a')
  quorum.happen(peon, {
    _tag: 'MessageReceived',
    connection,
    raw: encodeMessage(message, { tid: 0n }),
    message,
  })
  return { before, after: peon.state, monmap }
}

describe('a monitor that receives a proposal with a newer monmap', () => {
  it('adopts the monmap and probes instead of voting', () => {
    const { after, monmap } = proposeWith(() => ({}))
    assert.deepEqual([after.phase, after.monmap.epoch], ['probing', monmap.epoch])
  })

  it('resets its pings when the ranks change, although their number does not', () => {
    const { before, after } = proposeWith(() => ({ ranks: ['c', 'b', 'a'] }))
    assert.equal(before.pings.lastAckMs.size, 2)
    assert.deepEqual([after.pings.ranks, after.pings.lastAckMs.size], [['c', 'b', 'a'], 0])
  })

  it('saves the monmap for its restart if its own addresses have changed', () => {
    const { after, monmap } = proposeWith(({ mons }) => {
      const own = expectDefined(mons.get('b'), 'mon.b')
      const publicAddrs = own.publicAddrs.slice(0, 1)
      return { mons: new Map(mons).set('b', { ...own, publicAddrs }) }
    })
    assert.deepEqual(after.store.get('mon_sync', 'temp_newer_monmap'), monMapBytes(monmap))
  })
})
