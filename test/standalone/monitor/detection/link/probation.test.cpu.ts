/** Monitors that work only part of the time. */
import assert from 'node:assert/strict'
import type { SimulatedQuorum } from '../../../../../tools/harness/simulated/simulated-quorum.ts'
import { isWhole, newQuorum, settled } from '../slow/load.ts'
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

const cutOff = (quorum: SimulatedQuorum): void => {
  quorum.partition(2)
  write(quorum, 1, 3000)
  quorum.heal()
}

const restart = (quorum: SimulatedQuorum): void => {
  write(quorum, 1, 2000)
  quorum.crash(0)
  quorum.wait(500)
  quorum.start(0)
}

describe('probation', () => {
  for (const [what, fault, expected] of [
    ['is cut off', cutOff, [0, 16, 64]],
    ['restarts', restart, [0, 0, 8, 32]],
  ] as const)
    it(`of a monitor that ${what} again and again lasts ${expected.join(', ')} s`, () => {
      const quorum = settled(newQuorum(3))
      const seconds = expected.map(() => {
        fault(quorum)
        return secondsUntilWhole(quorum)
      })
      assert.deepEqual(seconds, expected)
      assert.equal(describeQuorum(quorum), 'a: abc')
    })

  it('does not follow ordinary restarts', () => {
    const quorum = settled(newQuorum(3))
    for (let i = 0; i < 4; i++) {
      restart(quorum)
      quorum.until(() => describeQuorum(quorum) === 'a: abc', 150)
      quorum.wait(15_000)
    }
  })

  it('keeps a crash loop out of the quorum, until the operator ends it', () => {
    const quorum = settled(newQuorum(3))
    for (let i = 0; i < 3; i++) restart(quorum)
    assertStays(quorum, 'b: bc', () => {
      for (let i = 0; i < 10; i++) restart(quorum)
    })
    assert.match(health(quorum, 1), /MON_LINK_FAULT: mon.a is on probation: it keeps restarting\n/)
    quorum.ask(1, { prefix: 'config set', who: 'mon', name: 'monclave_probation_max', value: '0' })
    assert.equal(secondsUntilWhole(quorum), 0)
  })

  it('shows its remaining time at every monitor, and in a metric', () => {
    const quorum = settled(newQuorum(3))
    cutOff(quorum)
    secondsUntilWhole(quorum)
    cutOff(quorum)
    quorum.wait(6500)
    for (const { index } of quorum.mons) {
      const { probations } = monStatus(quorum, index)
      assert.match(JSON.stringify(probations), /^\[{"name":"c","cause":"outages","remaining_ms":9\d{3}}]$/)
      assert.equal(metric(quorum, index, 'probation_remaining_seconds'), 'c 10')
    }
    assert.equal(secondsUntilWhole(quorum), 9)
    assert.equal(monStatus(quorum, 2)['probations'], undefined)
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
    flap(4)()
    assertStays(quorum, 'b: bc', flap(10))
  })
})
