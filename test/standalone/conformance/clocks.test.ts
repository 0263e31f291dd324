import assert from 'node:assert/strict'
import { Clocks } from '#conformance/cli/clocks.ts'
import { tracedTime } from '#consensus/trace/effect.ts'

/** Each round is the leader, the peon, and their clocks at BEGIN, ACCEPT and the commit. */
const clocksOf = (...rounds: (readonly [string, string, number, number, number])[]): Clocks => {
  const clocks = new Clocks()
  for (const [lastCommitted, [leader, peon, ...times]] of rounds.entries())
    for (const [node, action, op, ms] of [
      [peon, 'Send', 'ACCEPT', times[1]],
      [leader, 'Send', 'BEGIN', times[0]],
      [leader, 'Commit', '', times[2]],
    ] as const)
      clocks.add({
        node,
        n: 1,
        action,
        op,
        lastCommitted,
        time: [...tracedTime(ms)],
        wall: [...tracedTime(ms)],
      })
  return clocks
}

describe('the clocks of traced monitors', () => {
  it('are related by the rounds of Paxos, also through another leader', () => {
    const clockOf = clocksOf(['a', 'b', 10, 512, 14], ['b', 'c', 1000, 3, 1006]).relate(25)
    assert.deepEqual(['a', 'b', 'c', 'd'].map(clockOf), [
      { aheadMs: 0, errorMs: 25 },
      { aheadMs: 500, errorMs: 27 },
      { aheadMs: -500, errorMs: 30 },
      { aheadMs: 0, errorMs: Infinity },
    ])
  })

  it('have an error that covers contradicting rounds', () => {
    assert.deepEqual(clocksOf(['a', 'b', 0, 0, 0], ['a', 'b', 10, 1010, 10]).relate(0)('b'), {
      aheadMs: 500,
      errorMs: 500,
    })
    assert.equal(clocksOf(['a', 'b', 0, 0, 0], ['b', 'a', 1010, 10, 1010]).relate(0)('b').errorMs, 1000)
  })

  it('have an error that covers a jump between rounds', () => {
    const clocks = clocksOf(['a', 'b', 0, 0, 0])
    clocks.add({ node: 'b', n: 2, action: 'Sync', time: [1, 0], wall: [61, 0] })
    assert.equal(clocks.relate(0)('b').errorMs, 60_000)
  })
})
