import assert from 'node:assert/strict'
import type { QuorumGap } from '#daemon/watch/page-data.ts'
import { WatchedQuorum } from './watched-quorum.ts'

/** An idle quorum is heard every three seconds, so a gap may begin this long before its fault. */
const IDLE_MS = 3100

/** The longest gap on a monitor's page, after it has polled the others. */
const longestGap = (quorum: WatchedQuorum, index: number): QuorumGap => {
  quorum.poller(index).poll()
  const lengthOf = ({ lastHeard }: QuorumGap): number => lastHeard?.gapMs ?? -1
  return quorum.view(index).gaps.toSorted((a, b) => lengthOf(b) - lengthOf(a))[0] ?? assert.fail('no gap')
}

/** Asserts that a gap begins with the last message before a fault, and ends when the fault's effect does. */
const assertSpans = ({ lastHeard, againMs }: QuorumGap, faultMs: number, endMs: number): void => {
  assert.ok(lastHeard !== null)
  const told = JSON.stringify({ lastHeard, againMs, faultMs, endMs })
  assert.ok(lastHeard.atMs <= faultMs + 10 && lastHeard.atMs > faultMs - IDLE_MS, told)
  assert.ok(Math.abs(againMs - endMs) < 500, told)
  assert.ok(Math.abs(lastHeard.gapMs - (againMs - lastHeard.atMs)) < 2, told)
}

/** Waits for a quorum, and returns when it has formed. */
const formed = (quorum: WatchedQuorum, ...members: readonly number[]): number => {
  const epoch = Math.max(...quorum.mons.map(({ state }) => state.quorum.epoch))
  quorum.until(() => quorum.isQuorum(...members) && quorum.mon(members[0]!).state.quorum.epoch > epoch)
  return quorum.now
}

for (const [timers, options] of [
  ['fast failover', {}],
  ['Ceph’s timers', { monclave_strict_lease: 'false' }],
] as const)
  describe(`the times without a quorum that a monitor lists, with ${timers}`, () => {
    it('are only its start in an idle quorum', () => {
      for (const size of [1, 3]) {
        const quorum = new WatchedQuorum(size, options)
        const before = quorum.mons.map(({ index }) => quorum.view(index).gaps)
        quorum.wait(60_000)
        for (const { index, name } of quorum.mons) {
          const { gaps } = quorum.view(index)
          assert.deepEqual(gaps, before[index])
          assert.deepEqual([gaps.at(-1)?.lastHeard, gaps.at(-1)?.why], [null, `mon.${name} has started`])
        }
      }
    })

    it('name the next quorum, and why the last has ended', () => {
      const quorum = new WatchedQuorum(3, options)
      const faultMs = quorum.now
      quorum.crash(0)
      const endMs = formed(quorum, 1, 2)
      for (const index of [1, 2]) {
        const gap = longestGap(quorum, index)
        assert.deepEqual([gap.leader, gap.members], ['b', ['b', 'c']])
        assert.match(gap.why, /mon\.a refuses connections|mon\.[bc] called an election|LeaseTimeout/)
        assertSpans(gap, faultMs, endMs)
      }
    })

    it('do not include the pause of another monitor', () => {
      const quorum = new WatchedQuorum(3, options)
      const pausedMs = quorum.now
      quorum.stop(2)
      quorum.wait(60_000)
      quorum.crash(0)
      quorum.crash(1)
      quorum.resume(2)
      quorum.start(0)
      const endMs = formed(quorum, 0, 2)
      const own = longestGap(quorum, 2)
      assert.equal(own.why, 'mon.c has hung')
      assertSpans(own, pausedMs, endMs)
      const { lastHeard, why } = longestGap(quorum, 0)
      assert.deepEqual([lastHeard, why], [null, 'mon.a has started'])
    })

    it('cover the whole pause of both peons, on all three pages', () => {
      const quorum = new WatchedQuorum(3, options)
      const faultMs = quorum.now
      for (const index of [1, 2]) quorum.stop(index)
      quorum.wait(22_500)
      for (const index of [1, 2]) quorum.resume(index)
      const endMs = formed(quorum, 0, 1, 2)
      for (const index of [0, 1, 2]) assertSpans(longestGap(quorum, index), faultMs, endMs)
    })

    it('include the time that it took to notice a paused leader', () => {
      const quorum = new WatchedQuorum(3, options)
      const faultMs = quorum.now
      quorum.stop(0)
      const endMs = formed(quorum, 1, 2)
      for (const index of [1, 2]) assertSpans(longestGap(quorum, index), faultMs, endMs)
    })

    it('are whole on a survivor that is paused while the others start again', () => {
      const quorum = new WatchedQuorum(3, options)
      const faultMs = quorum.now
      for (const index of [0, 1]) quorum.crash(index)
      quorum.wait(15_000)
      quorum.stop(2)
      for (const index of [0, 1]) quorum.start(index)
      formed(quorum, 0, 1)
      quorum.resume(2)
      const endMs = formed(quorum, 0, 1, 2)
      assertSpans(longestGap(quorum, 2), faultMs, endMs)
      assert.equal(quorum.view(0).gaps.at(-1)?.lastHeard, null)
    })

    it('include the pause of a lone monitor, and give its restart no length', () => {
      const quorum = new WatchedQuorum(1, options)
      const faultMs = quorum.now
      quorum.stop(0)
      quorum.wait(12_700)
      quorum.resume(0)
      assertSpans(longestGap(quorum, 0), faultMs, quorum.now)
      assert.equal(quorum.view(0).health?.status, 'HEALTH_OK')
      quorum.crash(0)
      quorum.wait(8000)
      quorum.start(0)
      quorum.wait(1000)
      assert.equal(longestGap(quorum, 0).lastHeard, null)
    })
  })

describe('a pause that the quorum outlasts', () => {
  it('is listed by the paused monitor once it hears its quorum again', () => {
    const quorum = new WatchedQuorum(3, { monclave_strict_lease: 'false' })
    const [faultMs, { epoch }] = [quorum.now, quorum.mon(2).state.quorum]
    quorum.stop(2)
    quorum.wait(4000)
    quorum.resume(2)
    assert.equal(quorum.view(2).health, null)
    quorum.wait(6000)
    assert.deepEqual([quorum.mon(2).state.quorum.epoch, quorum.view(2).health?.status], [epoch, 'HEALTH_OK'])
    assertSpans(longestGap(quorum, 2), faultMs, faultMs + 4000)
  })
})
