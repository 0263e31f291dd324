/** Which monitor leads under each strategy: whole monitors with real scores, on simulated connections. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { totalScore } from '#monitor/quorum/election/connection-tracker.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const SEEDS = [1, 2]
/** Long enough for several elections, leases and pings. */
const LONG_MS = 60_000

const ask = (quorum: SimulatedQuorum, command: string, fields: Readonly<Record<string, string>>): void => {
  const { code } = quorum.ask(2, { prefix: command, ...fields })
  assert.equal(code, 0, `${command}: ${code}`)
}

// With Ceph's timers.
const OPTIONS = { monclave_strict_lease: 'false' }

const formed = (size: number, seed: number, strategy: string): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed, options: OPTIONS })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  ask(quorum, 'mon set election_strategy', { strategy })
  quorum.wait(10_000)
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  return quorum
}

const leaderOf = (quorum: SimulatedQuorum): number | undefined => quorum.leader()?.index

/**
 * All monitors form one quorum under one of `leaders`, and keep it. The scores of equals differ in the sixth digit, so any
 * of them may lead.
 */
const settlesUnder = (quorum: SimulatedQuorum, ...leaders: readonly number[]): void => {
  const isWhole = (): boolean => quorum.isQuorum(...quorum.mons.keys())
  quorum.until(() => isWhole() && leaders.includes(leaderOf(quorum) ?? -1), LONG_MS)
  const leader = expectDefined(leaderOf(quorum), 'a leader')
  const isSettled = (): boolean => isWhole() && leaderOf(quorum) === leader
  const { epoch } = quorum.mon(leader).state.election
  quorum.wait(LONG_MS)
  assert.ok(isSettled(), quorum.describe())
  assert.equal(quorum.mon(leader).state.election.epoch, epoch, quorum.describe())
}

describe('an election by connectivity', () => {
  it('is won by a monitor that stays leader while all monitors reach each other', () => {
    for (const seed of SEEDS) settlesUnder(formed(3, seed, 'connectivity'), 0, 1, 2)
  })

  it('is not won by a monitor that half of the others cannot reach, and all monitors join the quorum', () => {
    for (const seed of SEEDS) {
      const three = formed(3, seed, 'connectivity')
      three.cutPair(0, 1)
      settlesUnder(three, 2)
    }
    const five = formed(5, 1, 'connectivity')
    five.cutPair(0, 1)
    five.cutPair(0, 2)
    settlesUnder(five, 3, 4)
  })

  it('does not start when the network recovers, and scores still reflect the failed connections', () => {
    const quorum = formed(3, 4, 'connectivity')
    quorum.cutPair(0, 1)
    settlesUnder(quorum, 2)
    const { epoch } = quorum.mon(2).state.election
    quorum.heal()
    settlesUnder(quorum, 2)
    assert.equal(quorum.mon(2).state.election.epoch, epoch)
    const own = quorum.mon(2).state.tracker
    assert.ok(totalScore(own, 0) < totalScore(own, 2) && totalScore(own, 0) > 1.9)
  })

  it('completes while connections fail and recover, and afterwards', () => {
    const quorum = formed(5, 2, 'connectivity')
    for (let round = 0; round < 5; round++) {
      for (const [one, other] of [
        [0, 2],
        [0, 3],
        [1, 2],
        [1, 3],
      ] as const)
        quorum.cutPair(one, other)
      quorum.until(() => quorum.isQuorum(0, 1, 2, 3, 4) && leaderOf(quorum) === 4, LONG_MS)
      quorum.heal()
      quorum.wait(3000)
    }
    quorum.until(() => quorum.isQuorum(0, 1, 2, 3, 4), LONG_MS)
  })
})

describe('a monitor that may not lead', () => {
  it('does not lead until a command allows it again', () => {
    for (const strategy of ['disallow', 'connectivity']) {
      // With `connectivity` any allowed monitor may lead; with the other strategy, the one with the lowest rank leads.
      const anyOf = (...allowed: readonly number[]): readonly number[] =>
        strategy === 'connectivity' ? allowed : allowed.slice(0, 1)
      const quorum = formed(3, 5, strategy)
      ask(quorum, 'mon add disallowed_leader', { name: 'a' })
      settlesUnder(quorum, ...anyOf(1, 2))
      ask(quorum, 'mon add disallowed_leader', { name: 'b' })
      settlesUnder(quorum, 2)
      assert.equal(quorum.ask(0, { prefix: 'mon add disallowed_leader', name: 'c' }).code, -22)
      ask(quorum, 'mon rm disallowed_leader', { name: 'a' })
      settlesUnder(quorum, ...anyOf(0, 2))
    }
  })
})
