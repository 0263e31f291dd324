/** Monitors whose disks take seconds for a sync, or hang. */
import assert from 'node:assert/strict'
import type { SimulatedQuorum } from '../../../../../tools/harness/simulated/simulated-quorum.ts'
import { electionsDuring, isWhole, newQuorum, settled, writes } from './load.ts'
import { isWithdrawn } from '../../../../../src/monitor/detection/peer/access.ts'

const health = (quorum: SimulatedQuorum): string => quorum.ask(1, { prefix: 'health', detail: 'detail' }).data
const members = (quorum: SimulatedQuorum): readonly number[] => quorum.mon(1).state.quorum.ranks

describe('a slow disk', () => {
  for (const syncMs of [1200, 2000, Infinity])
    for (const [what, index] of [
      ['leader', 0],
      ['peon', 2],
    ] as const)
      it(`with syncs of ${syncMs} ms delays writes for at most 3.1 s; the ${what} is reported, and rejoins when its disk recovers`, () => {
        const quorum = settled(newQuorum(3))
        const { name, disk } = quorum.mon(index)
        const client = quorum.client(index)
        disk.syncMs = syncMs
        // Health follows with the next tick.
        const delayed = writes(quorum, 1, { forMs: 8000 }).filter((ms) => ms > 100)
        assert.ok(delayed.reduce((sum, ms) => sum + ms) <= 3100, `writes took ${delayed.join()} ms`)
        assert.match(health(quorum), new RegExp(`MON_DISK_SLOW.*\\n.*mon.${name} has left the quorum`))
        assert.match(quorum.log.join('\n'), new RegExp(`mon.b mon.${name} .*disk`))
        assert.match(client.closed ?? '', /disk/)
        assert.equal(
          electionsDuring(quorum, () => quorum.wait(120_000)),
          0,
        )
        assert.ok(quorum.mon(index).state.writes.length < 10, 'writes do not pile up')
        disk.syncMs = 0
        quorum.until(() => isWhole(quorum), 4000)
        quorum.wait(6000)
        assert.doesNotMatch(health(quorum), /MON_DISK_SLOW/)
      })

  for (const slow of [
    [0, 1, 2],
    [0, 2],
  ])
    it(`in ${slow.length} of three monitors removes none from the quorum, and is reported`, () => {
      const quorum = settled(newQuorum(3))
      for (const index of slow) quorum.mon(index).disk.syncMs = 2000
      assert.equal(
        electionsDuring(quorum, () => writes(quorum, 1, { forMs: 60_000 })),
        0,
        quorum.describe(),
      )
      assert.match(health(quorum), /MON_DISK_SLOW: mons a,(b,)?c have slow disks/)
      assert.equal(
        electionsDuring(quorum, () => quorum.wait(120_000)),
        0,
        quorum.describe(),
      )
    })

  it('in all monitors does not keep them from electing a leader', () => {
    const quorum = settled(newQuorum(3))
    for (const { disk } of quorum.mons) disk.syncMs = 1500
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2), 30_000)
    assert.equal(
      electionsDuring(quorum, () => writes(quorum, 2, { forMs: 20_000 })),
      0,
      quorum.describe(),
    )
  })

  it('in two of five monitors removes both from the quorum', () => {
    const quorum = settled(newQuorum(5))
    for (const index of [0, 3]) quorum.mon(index).disk.syncMs = Infinity
    assert.ok(Math.max(...writes(quorum, 1, { forMs: 4000 })) <= 3000)
    assert.deepEqual(members(quorum), [1, 2, 4])
  })

  for (const [what, fail] of [
    ['one of the others dies', (quorum: SimulatedQuorum) => quorum.crash(2)],
    ['the others cannot reach each other', (quorum: SimulatedQuorum) => quorum.cutPair(1, 2)],
  ] as const)
    it(`is better than no quorum: its monitor rejoins when ${what}`, () => {
      const quorum = settled(newQuorum(3))
      quorum.mon(0).disk.syncMs = 1500
      writes(quorum, 1, { forMs: 5000 })
      assert.deepEqual(members(quorum), [1, 2])
      fail(quorum)
      quorum.until(() => members(quorum).includes(0), 40_000)
      assert.equal(
        electionsDuring(quorum, () => writes(quorum, 1, { forMs: 60_000 })),
        0,
        quorum.describe(),
      )
    })

  it('makes a restarted monitor withdraw, instead of copying the recent values again and again', () => {
    const quorum = settled(newQuorum(3))
    const copies = (): number => quorum.log.filter((line) => line.includes('store sync (')).length
    quorum.crash(2)
    writes(quorum, 1, { forMs: 3000 })
    quorum.start(2)
    quorum.mon(2).disk.syncMs = 3000
    writes(quorum, 1, { forMs: 9000 })
    assert.ok(isWithdrawn(quorum.mon(2).state))
    const before = copies()
    assert.ok(before > 0)
    assert.ok(Math.max(...writes(quorum, 1, { forMs: 8000 })) < 100)
    assert.equal(copies(), before)
    quorum.mon(2).disk.syncMs = 0
    quorum.until(() => isWhole(quorum), 8000)
  })

  it('does not abort a full store sync, whose last sync is long on any disk', () => {
    const quorum = settled(newQuorum(3, { options: { paxos_min: '10', paxos_trim_min: '5' } }))
    quorum.crash(2)
    writes(quorum, 1, { forMs: 4000 })
    quorum.start(2)
    quorum.mon(2).disk.syncMs = 3000
    quorum.until(() => quorum.log.some((line) => line.includes('store sync finished')), 20_000)
    assert.doesNotMatch(quorum.log.join('\n'), /has left the quorum/)
    quorum.mon(2).disk.syncMs = 0
    quorum.until(() => isWhole(quorum), 8000)
    assert.equal(quorum.log.filter((line) => line.includes('store sync (full)')).length, 1)
  })

  it('that is repeatedly slow keeps its monitor out of the quorum, instead of causing elections each time', () => {
    const quorum = settled(newQuorum(3))
    const relapse = (times: number) => (): void => {
      for (let i = 0; i < 2 * times; i++) {
        quorum.mon(2).disk.syncMs = i % 2 === 0 ? Infinity : 0
        writes(quorum, 1, { forMs: i % 2 === 0 ? 4000 : 12_000, pauseMs: 1000 })
      }
    }
    relapse(3)()
    assert.equal(electionsDuring(quorum, relapse(6)), 0, quorum.describe())
  })

  it('is not diagnosed after a single sync of one second, or after a pause of the whole machine', () => {
    const quorum = settled(newQuorum(3))
    quorum.mon(2).disk.syncMs = 1200
    assert.equal(
      electionsDuring(quorum, () => writes(quorum, 1, { forMs: 1, pauseMs: 0 })),
      0,
    )
    quorum.mon(2).disk.syncMs = 0
    quorum.wait(5000)
    quorum.client(0).setKey('a', 'b')
    quorum.until(() => quorum.mon(2).state.writes.length > 0)
    quorum.stop(2)
    quorum.wait(5000)
    quorum.resume(2)
    quorum.wait(5000)
    assert.doesNotMatch(quorum.log.join('\n'), /disk/)
  })
})
