/** Monitors that work only part of the time. */
import assert from 'node:assert/strict'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { commandMs, electionsDuring, isWhole, newQuorum, settled } from '../slow/load.ts'
import { assertStays, describeQuorum, health, metric, monStatus, write } from './scenario.ts'

/** Delays a third of the messages to these monitors by one retransmission. */
const losePackets = (quorum: SimulatedQuorum, ...lossy: readonly number[]): void => {
  quorum.delayMs = (_, to) => (lossy.includes(to) && quorum.random.chance(0.3) ? 200 : 0)
}

/** Lets each monitor run in a share of the time slices, while a client writes. */
const starve = (quorum: SimulatedQuorum, ms: number, share: number): void => {
  const client = quorum.client(1)
  for (let atMs = 0; atMs < ms; atMs += 50) {
    for (const { index } of quorum.mons)
      if (quorum.random.chance(share)) quorum.resume(index)
      else quorum.stop(index)
    if (atMs % 1000 === 0) client.setKey('k', String(atMs))
    quorum.wait(50)
  }
}

const secondsUntilWhole = (quorum: SimulatedQuorum): number => {
  const startMs = quorum.now
  quorum.until(() => isWhole(quorum), 100_000)
  return Math.floor((quorum.now - startMs) / 1000)
}

const FAULTS = {
  'is cut off': (quorum, index, ms) => {
    quorum.partition(index)
    quorum.wait(ms)
    quorum.heal()
  },
  pauses: (quorum, index, ms) => {
    quorum.stop(index)
    quorum.wait(ms)
    quorum.resume(index)
  },
} satisfies Record<string, (quorum: SimulatedQuorum, index: number, ms: number) => void>

/** A quorum whose heartbeats are frequent, because a client has just written. */
const active = (quorum: SimulatedQuorum): SimulatedQuorum => {
  write(quorum, 1, 2000)
  return quorum
}

const failoverMs = (quorum: SimulatedQuorum, index: number): number => {
  active(quorum).stop(index)
  return commandMs(quorum, 1, { prefix: 'config-key set', key: 'k', val: 'v' })
}

describe('a monitor', () => {
  for (const [what, fault] of Object.entries(FAULTS))
    for (const [index, name] of [
      [0, 'a'],
      [2, 'c'],
    ] as const)
      it(`of rank ${index} that ${what} for 2 s is lost once, returns at once, and then stays a member`, () => {
        const quorum = settled(newQuorum(3))
        fault(active(quorum), index, 2000)
        assert.deepEqual(quorum.mon(1).state.quorum.ranks, [0, 1, 2].toSpliced(index, 1))
        assert.equal(secondsUntilWhole(quorum), 0)
        quorum.wait(12_000)
        assert.doesNotMatch(health(quorum, 1), /MON_LINK_FAULT/)
        assertStays(quorum, 'a: abc', () => {
          for (let i = 0; i < 4; i++) fault(active(quorum), index, 2000)
          write(quorum, 1, 6000)
        })
        const text = `the process or network of mon.${name} keeps stalling, for up to (2|1.9|2.1) s; its timeout is (4|3.8|4.2) s`
        assert.match(health(quorum, 1), new RegExp(`MON_LINK_FAULT: ${text}\n`))
        const json = `^\\[{"name":"${name}","cause":"silence","longest_ms":\\d{4},"timeout_ms":\\d{4}}]$`
        for (const mon of quorum.mons) {
          assert.match(JSON.stringify(monStatus(quorum, mon.index)['stalls']), new RegExp(json))
          assert.equal(metric(quorum, mon.index, 'link_fault'), `${name} 1`)
        }
        const ms = failoverMs(quorum, index)
        assert.ok(ms > 3700 && ms < 5000, `${ms} ms`)
      })

  it('has its short timeout again after monclave_probation_max', () => {
    const quorum = settled(newQuorum(3, { options: { monclave_probation_max: '30' } }))
    for (let i = 0; i < 2; i++) FAULTS.pauses(active(quorum), 0, 3000)
    quorum.wait(20_000)
    assert.match(health(quorum, 1), /mon.a keeps stalling/)
    quorum.wait(20_000)
    assert.doesNotMatch(health(quorum, 1), /MON_LINK_FAULT/)
    assert.equal(monStatus(quorum, 1)['stalls'], undefined)
    assert.ok(failoverMs(quorum, 0) < 1500)
  })

  for (const ms of [5500, 60_000])
    it(`that was cut off for ${ms} ms, which is too long for a vote, keeps its short timeout`, () => {
      const quorum = settled(newQuorum(3))
      FAULTS['is cut off'](active(quorum), 2, ms)
      assert.equal(secondsUntilWhole(quorum), 0)
      assert.ok(failoverMs(quorum, 2) < 1500)
    })

  for (const size of [3, 5])
    for (const stalled of [[0], [0, 1], [1, 0, 1, 0]])
      it(`of ${size} that has never stalled keeps its short timeout after rank ${stalled.join()} was cut off`, () => {
        const quorum = settled(newQuorum(size))
        for (const [turn, index] of stalled.entries()) {
          FAULTS['is cut off'](active(quorum), index, 4000 - 500 * turn)
          secondsUntilWhole(quorum)
        }
        assert.doesNotMatch(JSON.stringify(monStatus(active(quorum), 1)['stalls']), /"c"/)
        const ms = failoverMs(quorum, 2)
        assert.ok(ms < 1500, `${ms} ms`)
      })

  it('keeps its short timeout after its link to the leader has stalled', () => {
    const quorum = settled(newQuorum(3))
    active(quorum).cutPair(0, 2)
    quorum.wait(4000)
    quorum.heal()
    secondsUntilWhole(quorum)
    const ms = failoverMs(quorum, 2)
    assert.ok(ms < 1800, `${ms} ms`)
  })

  for (const stalled of [1, 2])
    it(`is replaced quickly although the one of rank ${stalled} has been cut off, and has seen it stall`, () => {
      const quorum = settled(newQuorum(3))
      FAULTS['is cut off'](active(quorum), stalled, 8000)
      secondsUntilWhole(quorum)
      assert.ok(failoverMs(quorum, 0) < 2100)
    })

  it('that keeps restarting returns at once each time, and keeps its short timeout', () => {
    const quorum = settled(newQuorum(3))
    for (let i = 0; i < 8; i++) {
      active(quorum).crash(0)
      quorum.wait(1500)
      quorum.start(0)
      quorum.until(() => describeQuorum(quorum) === 'a: abc', 150)
    }
    assert.ok(failoverMs(quorum, 0) < 1500)
  })
})

describe('a candidate that has just started', () => {
  for (const [syncMs, expected, withinMs] of [
    [2000, 'a: abc', 10_000],
    [Infinity, 'a: ab', 5100],
  ] as const)
    it(`forms the quorum ${expected} within ${withinMs} ms if the fsyncs of mon.c take ${syncMs} ms`, () => {
      const quorum = settled(newQuorum(3))
      quorum.mon(2).disk.syncMs = syncMs
      for (const index of [0, 1]) quorum.crash(index)
      for (const index of [0, 1]) quorum.start(index)
      quorum.until(() => quorum.mon(0).state.phase === 'leader', withinMs)
      assert.equal(describeQuorum(quorum), expected)
    })

  it('waits for a silent monitor only until its timeout', () => {
    const quorum = settled(newQuorum(3))
    quorum.stop(2)
    quorum.crash(0)
    quorum.start(0)
    quorum.until(() => quorum.mon(0).state.phase === 'leader', 1500)
  })
})

describe('the failure detector', () => {
  it('names a link that keeps stalling, and neither of its monitors', () => {
    const quorum = settled(newQuorum(3))
    const flap = (): void => {
      active(quorum).cutPair(0, 2)
      quorum.wait(3000)
      quorum.heal()
      write(quorum, 1, 6000)
    }
    flap()
    assert.equal(electionsDuring(quorum, flap), 0)
    assert.match(
      health(quorum, 1),
      /MON_LINK_FAULT: the link between mon.a and mon.c keeps stalling, [^;]*; its timeout is [56][\d.]* s\n/,
    )
  })

  for (const lossy of [[0], [2], [0, 1, 2]])
    it(`leaves out nobody if messages to rank ${lossy.join()} are retransmitted, nor when that ends`, () => {
      const quorum = settled(newQuorum(3))
      assertStays(quorum, 'a: abc', () => {
        losePackets(quorum, ...lossy)
        write(quorum, 1, 30_000)
        losePackets(quorum)
        write(quorum, 1, 10_000)
      })
    })

  it('leaves out none of three monitors that are all short of CPU time', () => {
    const quorum = settled(newQuorum(3))
    assertStays(quorum, 'a: abc', () => starve(quorum, 5000, 0.4))
    assertStays(quorum, 'a: abc', () => starve(quorum, 60_000, 0.15))
  })

  it('replaces a leader that hangs as a shortage of CPU time ends, although its last heartbeat allowed for long pauses', () => {
    const quorum = settled(newQuorum(3))
    starve(quorum, 5000, 0.4)
    starve(quorum, 5000, 0.1)
    quorum.stop(0)
    for (const index of [1, 2]) quorum.resume(index)
    quorum.until(() => quorum.isQuorum(1, 2), 4000)
  })

  it('gives a flapping monitor that is needed a longer timeout, instead of repeating elections', () => {
    const quorum = settled(newQuorum(3))
    quorum.crash(0)
    const flap = (times: number) => (): void => {
      for (let i = 0; i < times; i++) {
        quorum.stop(2)
        quorum.wait(2000)
        quorum.resume(2)
        write(quorum, 1, 2000)
      }
    }
    flap(1)()
    assertStays(quorum, 'b: bc', flap(10))
  })
})
