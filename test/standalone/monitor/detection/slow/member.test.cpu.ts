/** Members that make every commit slower, but do not stall. */
import assert from 'node:assert/strict'
import { monStatusJson } from '#monitor/operator/status/mon-status.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertStays, health, metric } from '../link/scenario.ts'
import { newQuorum, settled, writes } from './load.ts'

/** Stops a monitor for `ms` at a time, while a client writes to mon.b. */
const pause = (quorum: SimulatedQuorum, index: number, ms: number, forMs: number): void => {
  const client = quorum.client(1)
  for (const endMs = quorum.now + forMs; quorum.now < endMs;) {
    quorum.stop(index)
    client.setKey('k', String(quorum.now))
    quorum.wait(ms)
    quorum.resume(index)
    quorum.wait(70)
  }
}

for (const [what, index, name] of [
  ['leader', 0, 'a'],
  ['peon', 2, 'c'],
] as const)
  describe(`a ${what} stays a member without an election`, () => {
    for (const [syncMs, added] of [
      [200, '200'],
      [950, '(900|1000)'],
    ] as const)
      it(`if its fsyncs take ${syncMs} ms, and health names its disk until they are fast again`, () => {
        const quorum = settled(newQuorum(3))
        assertStays(quorum, 'a: abc', () => {
          quorum.mon(index).disk.syncMs = syncMs
          writes(quorum, 1, { forMs: 12_000, pauseMs: 300 })
          const detail = `mon.${name} adds about ${added} ms to each commit: its fsyncs are slow`
          assert.match(
            health(quorum, 1),
            new RegExp(`MON_DISK_SLOW: mon ${name} has a slow disk\n *${detail}\n`),
          )
          assert.equal(metric(quorum, 0, 'disk_slow'), `${name} 1`)
          quorum.mon(index).disk.syncMs = 0
          writes(quorum, 1, { forMs: 20_000, pauseMs: 700 })
          assert.doesNotMatch(health(quorum, 1), /MON_DISK_SLOW/)
        })
      })

    it('if it keeps pausing for 900 ms, and health names its process', () => {
      const quorum = settled(newQuorum(3))
      assertStays(quorum, 'a: abc', () => pause(quorum, index, 900, 20_000))
      if (what === 'peon')
        assert.match(health(quorum, 1), /MON_LINK_FAULT: mon.c adds about \d+ ms [^;]*its process[^;]*$/)
    })

    it('if its round trips rise by 900 ms', () => {
      const quorum = settled(newQuorum(3))
      quorum.delayMs = (from, to) => (from === index || to === index ? 450 : 0)
      assertStays(quorum, 'a: abc', () => writes(quorum, 1, { forMs: 15_000, pauseMs: 300 }))
      if (what === 'peon')
        assert.match(health(quorum, 1), /MON_LINK_FAULT: mon.c adds about 900 ms .*its link/)
    })
  })

describe('health names', () => {
  it('a slow member only until nothing has been committed for a minute', () => {
    const quorum = settled(newQuorum(3))
    quorum.mon(2).disk.syncMs = 200
    writes(quorum, 1, { forMs: 10_000, pauseMs: 700 })
    quorum.wait(50_000)
    assert.equal(metric(quorum, 0, 'disk_slow'), 'c 1')
    quorum.wait(30_000)
    assert.doesNotMatch(health(quorum, 1), /MON_DISK_SLOW/)
  })

  it('none of three members whose fsyncs all take 300 ms', () => {
    const quorum = settled(newQuorum(3))
    for (const { disk } of quorum.mons) disk.syncMs = 300
    assertStays(quorum, 'a: abc', () => writes(quorum, 1, { forMs: 20_000, pauseMs: 0 }))
    assert.doesNotMatch(health(quorum, 1), /MON_DISK_SLOW|MON_LINK_FAULT/)
  })

  it('no member that has always been 200 ms away, but mon_status reports what it adds', () => {
    const quorum = newQuorum(3)
    quorum.delayMs = (from, to) => (from === 2 || to === 2 ? 100 : 0)
    assertStays(settled(quorum), 'a: abc', () => writes(quorum, 1, { forMs: 20_000 }))
    const { commit_delays: delays } = monStatusJson(quorum.mon(0).state, { now: 0, steadyMs: 0 })
    assert.match(JSON.stringify(delays), /"name":"b","added_ms":0},{"name":"c","added_ms":(19|20)\d}/)
    assert.doesNotMatch(health(quorum, 1), /MON_LINK_FAULT/)
  })
})
