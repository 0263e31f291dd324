/** Members that work, but make every commit slower. */
import assert from 'node:assert/strict'
import { monStatusJson } from '../../../../src/monitor/operator/status/mon-status.ts'
import { assertStays, health } from '../link/scenario.ts'
import { isWhole, newQuorum, settled, writes } from './load.ts'

describe('within ten seconds, a quorum', () => {
  for (const [what, index, expected] of [
    ['leader', 0, 'b: bc'],
    ['peon', 2, 'a: ab'],
  ] as const) {
    for (const syncMs of [100, 300])
      it(`leaves out a ${what} whose syncs take ${syncMs} ms, until they are fast again`, () => {
        const quorum = settled(newQuorum(3))
        quorum.mon(index).disk.syncMs = syncMs
        writes(quorum, 1, { forMs: 10_000, pauseMs: 300 })
        assertStays(quorum, expected, () =>
          assert.ok(Math.max(...writes(quorum, 1, { forMs: 10_000, pauseMs: 700 })) < 30),
        )
        assert.match(health(quorum, 1), /MON_DISK_SLOW/)
        assertStays(quorum, expected, () => {
          quorum.mon(1).disk.syncMs = 400
          writes(quorum, 1, { forMs: 1, pauseMs: 0 })
          quorum.mon(1).disk.syncMs = 0
          quorum.wait(3000)
        })
        quorum.mon(index).disk.syncMs = 0
        quorum.until(() => isWhole(quorum), 4000)
      })

    it(`leaves out a ${what} whose round trips have risen by 200 ms`, () => {
      const quorum = settled(newQuorum(3))
      quorum.delayMs = (from, to) => (from === index || to === index ? 100 : 0)
      writes(quorum, 1, { forMs: 10_000, pauseMs: 300 })
      assertStays(quorum, expected, () => writes(quorum, 1, { forMs: 5000, pauseMs: 700 }))
      assert.match(health(quorum, 1), /MON_LINK_FAULT/)
    })
  }

  it('leaves out a peon that is stopped for 300 ms of every 350', () => {
    const quorum = settled(newQuorum(3))
    const client = quorum.client(1)
    for (let atMs = 0; atMs < 10_000; atMs += 350) {
      quorum.stop(2)
      client.setKey('k', String(atMs))
      quorum.wait(300)
      quorum.resume(2)
      quorum.wait(50)
    }
    assertStays(quorum, 'a: ab', () => quorum.wait(5000))
    assert.match(health(quorum, 1), /mon.c is on probation: it delays commits/)
  })
})

describe('a quorum keeps', () => {
  it('three members whose syncs all take 300 ms', () => {
    const quorum = settled(newQuorum(3))
    for (const { disk } of quorum.mons) disk.syncMs = 300
    assertStays(quorum, 'a: abc', () => writes(quorum, 1, { forMs: 20_000, pauseMs: 0 }))
  })

  it('a member that has always been 200 ms away, and reports what it adds', () => {
    const quorum = newQuorum(3)
    quorum.delayMs = (from, to) => (from === 2 || to === 2 ? 100 : 0)
    assertStays(settled(quorum), 'a: abc', () => writes(quorum, 1, { forMs: 20_000 }))
    const { commit_delays: delays } = monStatusJson(quorum.mon(0).state, { now: 0, steadyMs: 0 })
    assert.match(JSON.stringify(delays), /"name":"b","added_ms":0},{"name":"c","added_ms":(19|20)\d}/)
    assert.doesNotMatch(health(quorum, 1), /MON_LINK_FAULT/)
  })
})
