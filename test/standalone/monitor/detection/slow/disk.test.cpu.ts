/** Monitors whose disks take seconds for an fsync, or hang. */
import assert from 'node:assert/strict'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertStays, monStatus } from '../link/scenario.ts'
import { electionsDuring, isWhole, newQuorum, settled, writes } from './load.ts'

const health = (quorum: SimulatedQuorum): string => quorum.ask(1, { prefix: 'health', detail: 'detail' }).data
const members = (quorum: SimulatedQuorum): readonly number[] => quorum.mon(1).state.quorum.ranks

describe('a slow disk', () => {
  for (const [what, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const) {
    it(`that hangs delays writes for at most 2.5 s; the ${what} is reported, and rejoins when its disk answers`, () => {
      const quorum = settled(newQuorum(3))
      const { name, disk } = quorum.mon(index)
      const client = quorum.client(index)
      disk.syncMs = Infinity
      // Health follows with the next tick.
      const delayed = writes(quorum, 1, { forMs: 8000 }).filter((ms) => ms > 100)
      assert.ok(delayed.reduce((sum, ms) => sum + ms) <= 2500, `writes took ${delayed.join()} ms`)
      assert.match(health(quorum), new RegExp(`MON_DISK_SLOW.*\\n *the disk of mon.${name} hangs`))
      assert.match(JSON.stringify(monStatus(quorum, index)['left_out']), /hangs/)
      assert.match(client.closed ?? '', /disk/)
      let probes = 0
      quorum.watchers.push({ sent: (_, message) => void (probes += Number(message._tag === 'MMonProbe')) })
      assert.equal(
        electionsDuring(quorum, () => quorum.wait(120_000)),
        0,
      )
      assert.ok(quorum.mon(index).state.writes.length < 10, 'writes do not pile up')
      disk.syncMs = 0
      quorum.until(() => isWhole(quorum), 1000)
      // The members probe it with each tick. Its own probes, every 2 s, and their replies would add 240.
      assert.ok(probes < 150, `${probes} probes`)
      quorum.wait(6000)
      assert.doesNotMatch(health(quorum), /MON_DISK_SLOW/)
    })

    it(`with fsyncs of 7 s, which are too long for a vote, costs one failover; the ${what} is reported`, () => {
      const quorum = settled(newQuorum(3))
      quorum.mon(index).disk.syncMs = 7000
      writes(quorum, 1, { forMs: 3000 })
      assertStays(quorum, index === 0 ? 'b: bc' : 'a: ab', () =>
        assert.ok(Math.max(...writes(quorum, 1, { forMs: 30_000, pauseMs: 300 })) < 1100),
      )
      assert.match(health(quorum), /MON_DISK_SLOW/)
    })

    for (const syncMs of [1200, 2000])
      it(`with fsyncs of ${syncMs} ms keeps the ${what} in the quorum after its first stall, and is reported`, () => {
        const quorum = settled(newQuorum(3))
        const { name, disk } = quorum.mon(index)
        disk.syncMs = syncMs
        writes(quorum, 1, { forMs: 10 * syncMs })
        assertStays(quorum, 'a: abc', () => writes(quorum, 1, { forMs: 30_000 }))
        const text = `mon.${name} keeps stalling, for up to ${syncMs / 1000} s; its timeout is ${syncMs / 500} s`
        assert.match(health(quorum), new RegExp(`MON_DISK_SLOW.*\\n *the disk of ${text}`))
      })
  }

  it('does not keep its monitor from voting in an election that another monitor has caused', () => {
    const quorum = settled(newQuorum(5))
    quorum.mon(2).disk.syncMs = 2000
    writes(quorum, 1, { forMs: 20_000 })
    const elections = electionsDuring(quorum, () => {
      quorum.crash(4)
      writes(quorum, 1, { forMs: 15_000 })
    })
    assert.deepEqual([elections, members(quorum)], [1, [0, 1, 2, 3]])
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

  it('lets a restarted monitor copy the recent values and join', () => {
    const quorum = settled(newQuorum(3))
    quorum.crash(2)
    writes(quorum, 1, { forMs: 3000 })
    quorum.start(2)
    quorum.mon(2).disk.syncMs = 1500
    writes(quorum, 1, { forMs: 60_000, until: () => isWhole(quorum) })
    assertStays(quorum, 'a: abc', () => writes(quorum, 1, { forMs: 20_000 }))
  })

  it('does not abort a full store sync, whose last sync is long on any disk', () => {
    const quorum = settled(newQuorum(3, { options: { paxos_min: '10', paxos_trim_min: '5' } }))
    quorum.crash(2)
    writes(quorum, 1, { forMs: 4000 })
    quorum.start(2)
    quorum.mon(2).disk.syncMs = 3000
    quorum.until(() => quorum.log.some((line) => line.includes('store sync finished')), 20_000)
    assert.doesNotMatch(quorum.log.join('\n'), /the disk hangs/)
    quorum.mon(2).disk.syncMs = 0
    quorum.until(() => isWhole(quorum), 8000)
    assert.equal(quorum.log.filter((line) => line.includes('store sync (full)')).length, 1)
  })

  it('that stalls again and again causes no further elections', () => {
    const quorum = settled(newQuorum(3))
    const stall = (times: number) => (): void => {
      for (let i = 0; i < times; i++) {
        quorum.mon(2).disk.syncMs = Infinity
        quorum.client(1).setKey('k', String(quorum.now))
        quorum.wait(4000)
        quorum.mon(2).disk.syncMs = 0
        writes(quorum, 1, { forMs: 12_000, pauseMs: 1000 })
      }
    }
    stall(1)()
    assertStays(quorum, 'a: abc', stall(6))
  })

  it('is not diagnosed after a pause of the whole machine', () => {
    const quorum = settled(newQuorum(3))
    quorum.client(0).setKey('a', 'b')
    quorum.until(() => quorum.mon(2).state.writes.length > 0)
    quorum.stop(2)
    quorum.wait(5000)
    quorum.resume(2)
    quorum.wait(5000)
    assert.deepEqual(quorum.mon(2).state.peers.disk.stalls, [])
  })
})
