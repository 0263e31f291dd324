/** Partial partitions that last. */
import assert from 'node:assert/strict'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { whyPreVoteIsOff } from '#monitor/detection/peer/support.ts'
import { isWhole, newQuorum, settled, writes } from '../slow/load.ts'
import { variantIf } from '#tools/harness/variant.ts'
import { assertStays, cut, describeQuorum, health, STAR, write } from './scenario.ts'

describe('a lasting partial partition', () => {
  for (const [what, size, pairs, expected] of [
    ['between the leader and a peon', 3, '01', 'c: abc'],
    ['between two peons', 3, '12', 'a: abc'],
    ['in which only one monitor reaches the others', 5, STAR, 'e: abcde'],
  ] as const)
    for (const strategy of ['classic', 'connectivity'] as const)
      for (const isNew of [false, true])
        it(`${what} leads to the quorum ${expected} with ${strategy}${isNew ? ', in a new cluster' : ''}${variantIf(isNew)}`, () => {
          const quorum = newQuorum(size, { monmap: { strategy: ELECTION_STRATEGY[strategy] } })
          if (!isNew) settled(quorum)
          cut(quorum, pairs)
          quorum.startAll()
          write(quorum, size - 1, 5000)
          assertStays(quorum, expected, () => assert.ok(write(quorum, 0, 12_000) < 100))
        })

  for (const [name, value] of [
    ['mon_election_timeout', '5'],
    ['mon_lease', '20'],
    ['monclave_strict_lease', 'false'],
  ] as const)
    it(`is overcome although one monitor has ${name} = ${value}`, () => {
      const quorum = newQuorum(3)
      quorum.mon(0).options = { [name]: value }
      cut(settled(quorum), '01')
      write(quorum, 2, 15_000)
      assertStays(quorum, 'c: abc', () => assert.ok(write(quorum, 0, 30_000) < 100))
    })

  it('in one direction pauses writes once, is named by health, and ends with the leader that Ceph would choose', () => {
    const quorum = settled(newQuorum(3))
    quorum.cutWire(0, 2)
    assert.ok(write(quorum, 1, 5000) < 2500)
    assertStays(quorum, 'b: abc', () => assert.ok(write(quorum, 2, 30_000) < 100))
    assert.match(health(quorum, 1), /MON_LINK_FAULT: the link between mon.a and mon.c is down/)
    quorum.heal()
    quorum.until(() => describeQuorum(quorum) === 'a: abc', 2000)
    quorum.wait(15_000)
    assert.deepEqual(
      quorum.mons.map(({ state }) => state.peers.roundsLeft),
      [0, 0, 0],
      'heartbeats slow down',
    )
    assert.doesNotMatch(health(quorum, 1), /MON_LINK_FAULT/)
  })

  it('keeps out a monitor that reaches only a disallowed leader, even after its restart, and moves its clients', () => {
    const monmap = { strategy: ELECTION_STRATEGY.disallow, disallowedLeaders: new Set(['c']) }
    const quorum = settled(newQuorum(3, { monmap }))
    const client = quorum.client(1)
    cut(quorum, '01')
    write(quorum, 2, 4000)
    assert.match(client.closed ?? '', /left out/)
    assertStays(quorum, 'a: ac', () => {
      write(quorum, 2, 15_000)
      quorum.crash(1)
      quorum.start(1)
      assert.ok(write(quorum, 2, 15_000) < 100)
    })
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2), 2000)
  })

  it('lets the only monitor that reaches a majority sync its store, and then lead', () => {
    const quorum = settled(newQuorum(5))
    quorum.crash(4)
    write(quorum, 0, 15_000)
    cut(quorum, STAR)
    quorum.start(4)
    quorum.until(() => describeQuorum(quorum) === 'e: abcde' && isWhole(quorum), 5000)
    assert.match(quorum.log.join('\n'), /mon.e store sync/)
  })

  it('does not slow the quorum for the store sync of a monitor that cannot join it', () => {
    const quorum = settled(newQuorum(5))
    quorum.crash(4)
    write(quorum, 0, 15_000)
    quorum.start(4)
    quorum.until(() => quorum.mon(0).state.sync.lastChunk !== undefined)
    quorum.partition(4)
    quorum.wait(2000)
    assertStays(quorum, 'a: abcd', () => assert.ok(Math.max(...writes(quorum, 0, { forMs: 2000 })) < 100))
  })

  it('beside a monitor without pre-votes is overcome by the connectivity strategy, as in Ceph', () => {
    const quorum = newQuorum(5, { monmap: { strategy: ELECTION_STRATEGY.connectivity } })
    quorum.mon(4).isCurrentVersion = false
    assert.equal(
      whyPreVoteIsOff(settled(quorum).mon(0).state),
      'mon.e is a ceph-mon or an earlier version of Monclave',
    )
    cut(quorum, STAR)
    quorum.until(() => describeQuorum(quorum) === 'e: abcde', 16_000)
    assertStays(quorum, 'e: abcde', () => write(quorum, 4, 12_000))
  })
})
