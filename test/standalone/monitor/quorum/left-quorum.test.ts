/** What `monclave recover` reads to distinguish the survivor of the last quorum from a monitor that had left before. */
import assert from 'node:assert/strict'
import { erase, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { isWithdrawn } from '#monitor/detection/peer/access.ts'
import { readQuorumLoss } from '#monitor/quorum/lost-majority.ts'
import { acceptedOps } from '#toolkit/backup/recover/recover.ts'
import { type PeerStatus, recoveryRefusal } from '#toolkit/backup/recover/verdict.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a monitor that has lost its quorum', () => {
  it('counts as a survivor of the last quorum, until it learns that the others have formed a new one', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
    const lone = quorum.mon(2)
    quorum.partition(2)
    quorum.until(() => quorum.isQuorum(0, 1) && lone.state.phase === 'probing')
    assert.notEqual(readQuorumLoss(lone.state.store), undefined)
    const { lastCommitted } = lone.state.paxos.stored
    quorum.heal()
    quorum.until(() => readQuorumLoss(lone.state.store) === undefined)
    assert.equal(lone.state.paxos.stored.lastCommitted, lastCommitted)
  })
})

// Titles name the must-fail models of spec/MonRecover.tla.
describe('the survivor of three monitors', () => {
  let quorum: SimulatedQuorum
  const others: readonly PeerStatus[] = ['x', 'y'].map((name) => ({ name, is: 'not running' }))
  const loseAllBut = (index: number): void =>
    [0, 1, 2].filter((other) => other !== index).forEach((other) => quorum.crash(other))
  const verdictOf = (index: number, change = (store: StoreView) => store) => {
    quorum.wait(30_000)
    const left = readQuorumLoss(change(quorum.mon(index).state.store))
    const facts = { name: 'z', version: 1n, osdmapEpoch: 1, osdsEpoch: 0, left, others }
    return {
      confirmedMs: left?.confirmedMs ?? 0,
      refusal: recoveryRefusal(facts, { lost: ['x', 'y'], acceptLoss: false }) ?? 'none',
    }
  }

  beforeEach(() => {
    quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(60_000)
  })

  for (const [role, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const) {
    it(`needs no confirmation as a ${role} that saw the others die`, () => {
      loseAllBut(index)
      assert.equal(verdictOf(index).refusal, 'none')
    })

    it(`needs confirmation if it had withdrawn as a ${role} because its disk hung`, () => {
      quorum.mon(index).disk.syncMs = Infinity
      assert.equal(quorum.ask(1, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
      assert.ok(isWithdrawn(quorum.mon(index).state))
      quorum.wait(20_000)
      loseAllBut(index)
      assert.match(verdictOf(index).refusal, /did not see its last quorum end.*--accept-loss/)
    })

    it(`does not count the time in which it was paused as a ${role} as time in the quorum (LeftEarlier)`, () => {
      const pausedMs = quorum.stampOf(quorum.mon(index)).now
      quorum.suspend(index)
      assert.equal(quorum.ask(1, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
      quorum.wait(10_000)
      loseAllBut(index)
      quorum.resume(index)
      const { confirmedMs, refusal } = verdictOf(index)
      assert.match(refusal, /if it was paused or cut off.*--accept-loss/)
      assert.ok(confirmedMs <= pausedMs)
    })
  }

  it('needs confirmation if it withdrew during an election', () => {
    const { disk } = quorum.mon(2)
    disk.syncMs = 8000
    quorum.crash(0)
    quorum.until(() => readQuorumLoss(quorum.mon(2).state.store) !== undefined)
    quorum.start(0)
    quorum.until(() => isWithdrawn(quorum.mon(2).state) && quorum.isQuorum(0, 1))
    loseAllBut(2)
    assert.match(verdictOf(2).refusal, /did not see its last quorum end/)
  })

  it('needs confirmation if an earlier version has left it out, and recorded that', () => {
    loseAllBut(2)
    const asLeftOut = (store: StoreView): StoreView =>
      store.apply(
        transactionOf([
          putU64('monitor', 'left_quorum_as_follower_at', store.u64('monitor', 'left_quorum_at')),
        ]),
      )
    assert.match(verdictOf(2, asLeftOut).refusal, /had left it out.*may lack those of the .*--accept-loss/)
  })

  it('needs confirmation if its record is from an earlier version, which also wrote one on withdrawal', () => {
    loseAllBut(2)
    const older = transactionOf([erase('monitor', 'left_quorum_involuntarily_at')])
    assert.match(verdictOf(2, (store) => store.apply(older)).refusal, /ran an earlier version.*--accept-loss/)
  })

  it('needs confirmation if its quorum ended before it was brought up to date (NotUpToDate)', () => {
    quorum.crash(2)
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' })
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.paxos.mode === 'peon.recovering')
    loseAllBut(2)
    assert.match(verdictOf(2).refusal, /did not see its last quorum end/)
  })

  it('keeps a value that it has accepted but not committed (AcceptedDropped)', () => {
    quorum.client(0).command({ prefix: 'config-key set', key: 'accepted', val: 'v' })
    quorum.until(() => quorum.mon(2).state.paxos.stored.accepted?.value.includes('accepted') === true)
    assert.ok(acceptedOps(quorum.mon(2).state.store).some(({ key }) => key === 'accepted'))
  })
})
