import assert from 'node:assert/strict'
import { putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import {
  beginTermOp,
  compareHistories,
  HISTORY_KEY,
  readHistory,
  TERMS_MAX,
} from '#monitor/quorum/admission/history.ts'
import { REFUSED_PEERS_MAX } from '#monitor/quorum/admission/refusal.ts'
import { storeInfoOf } from '#monitor/quorum/admission/store-info.ts'
import { newProbe } from '#monitor/quorum/probe/probe.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { crashedStore, injected, recreated } from '#tools/harness/simulated/store-fault.ts'
import { A, B, C, D, E, form, founded, linesWith, read, TRIMMING, write } from './scenario.ts'

/** Commits one version in each of these terms; 0 continues the last term. */
const withTerms = (store: StoreView, ...ids: readonly number[]): StoreView =>
  ids.reduce(
    (before, id) =>
      before.apply(
        transactionOf([
          ...(id === 0 ? [] : [beginTermOp(before, BigInt(id), {})]),
          putU64('paxos', 'last_committed', before.u64('paxos', 'last_committed') + 1n),
        ]),
      ),
    store,
  )

const logOf = (store: StoreView) => ({
  version: store.u64('paxos', 'last_committed'),
  history: readHistory(store),
})

const compare = (a: readonly number[], b: readonly number[]): string => {
  const [one, other] = [logOf(withTerms(StoreView.empty, ...a)), logOf(withTerms(StoreView.empty, ...b))]
  assert.equal(compareHistories(one, other), compareHistories(other, one))
  return compareHistories(one, other)
}

describe('two histories', () => {
  it('are the same if one is an earlier state of the other', () => {
    for (const earlier of [[], [0], [0, 1], [0, 1, 0], [0, 1, 0, 2]])
      assert.equal(compare(earlier, [0, 1, 0, 2, 0]), 'same')
  })

  it('differ if their last common version belongs to different terms', () => {
    for (const other of [[0, 0], [3], [0, 1, 0, 0], [0, 1, 3], [0, 1, 0, 3, 0, 0]])
      assert.equal(compare(other, [0, 1, 0, 2, 0]), 'different')
  })

  it('are compared over TERMS_MAX terms, and beyond that only by their first term', () => {
    const later = (count: number): number[] => Array.from({ length: count }, (_, i) => 10 + i)
    assert.equal(compare([1, 2], [1, ...later(TERMS_MAX)]), 'different')
    assert.equal(compare([1, 2], [1, ...later(TERMS_MAX + 1)]), 'unknown')
    assert.equal(compare([2], [1, ...later(TERMS_MAX + 1)]), 'different')
  })
})

const healthAt = (quorum: SimulatedQuorum, index: number): string =>
  quorum.ask(index, { prefix: 'health', detail: 'detail' }).data

const allowForks = ({ mons, agreement }: SimulatedQuorum): void =>
  mons.forEach(({ name }) => agreement.exempt.add(name))

/** Only mon.a has the write `lost`; mon.b was rolled back, and has continued with mon.c. */
const rolledBack = (lostCount: number, laterCount: number): SimulatedQuorum => {
  const quorum = founded(3, { options: TRIMMING, hosts: [A, B, C] })
  const snapshot = crashedStore(quorum, B)
  quorum.crash(C)
  write(form(quorum, A, B), A, 'lost', lostCount)
  for (const index of [A, B]) quorum.crash(index)
  allowForks(quorum)
  quorum.start(B, snapshot)
  write(form(quorum, B, C), B, 'later', laterCount)
  return quorum
}

describe('a monitor with another history', () => {
  for (const [where, lostCount, laterCount] of [
    ['level with', 3, 3],
    ['far ahead of', 40, 3],
    ['far behind', 3, 40],
  ] as const)
    it(`that is ${where} the quorum is refused and named, causes no election, and keeps its store`, () => {
      const quorum = rolledBack(lostCount, laterCount)
      const { epoch } = quorum.mon(B).state.quorum
      const before = [...crashedStore(quorum, A).range('paxos')]
      quorum.start(A)
      quorum.wait(120_000)
      assert.deepEqual([quorum.mon(B).state.quorum.epoch, read(quorum, C)], [epoch, 'later'])
      assert.match(healthAt(quorum, B), /\[ERR\] MON_HISTORY_DIFFERS: mon\.a has another history/)
      assert.equal(linesWith(quorum, 'mon.b mon.a at').length, 1)
      assert.deepEqual(quorum.mon(A).state.admission.blocked?.refused, ['b', 'c'])
      assert.deepEqual([...crashedStore(quorum, A).range('paxos')], before)
      quorum.start(A, recreated(quorum.mon(B).state.monmap))
      form(quorum, A, B, C).wait(10_000)
      assert.doesNotMatch(healthAt(quorum, A), /MON_HISTORY_DIFFERS/)
    })

  it('is not in one quorum with the other side, although the leader is behind both', () => {
    const quorum = founded(3, { options: { paxos_max_join_drift: '1000' } })
    const [snapshot, behind] = [crashedStore(quorum, A), crashedStore(quorum, C)]
    write(form(quorum, A, B), A, 'one')
    for (const index of [A, B]) quorum.crash(index)
    allowForks(quorum)
    quorum.start(A, snapshot)
    quorum.start(C, behind)
    write(form(quorum, A, C), A, 'other')
    for (const index of [A, C]) quorum.crash(index)
    quorum.start(A, snapshot)
    for (const index of [B, C]) quorum.start(index)
    assert.equal(
      quorum.waitFor(() => quorum.mon(A).state.quorum.ranks.length === 3, 60_000),
      false,
    )
    assert.match(healthAt(quorum, A), /MON_HISTORY_DIFFERS/)
  })

  it('is remembered until REFUSED_PEERS_MAX others have been refused', () => {
    const quorum = founded(1)
    const { state } = quorum.mon(A)
    const storeInfo = { ...storeInfoOf(state), history: readHistory(withTerms(StoreView.empty, 1)) }
    const oldest = Array.from({ length: REFUSED_PEERS_MAX + 1 }, (_, i) => {
      quorum.client(A, monPeer(10 + i)).send({ ...newProbe(state.config.fsid, `clone${i}`, 0), storeInfo })
      quorum.wait(50)
      return [...quorum.mon(A).state.admission.refused.values()][0]?.name
    })
    assert.deepEqual(oldest.slice(-2), ['clone0', 'clone1'])
  })

  it('does not keep the others from a quorum by having one with monitors that they do not know', () => {
    const quorum = founded(3)
    const store = injected(crashedStore(quorum, C), quorum.mon(C).state.monmap, { c: C, d: D })
    allowForks(quorum)
    // After this change, the injected monmap is no newer than theirs, and so does not remove them.
    quorum.ask(A, { prefix: 'mon set-weight', name: 'a', weight: 1 })
    write(form(quorum, A, B), A, 'original')
    for (const index of [A, B]) quorum.crash(index)
    for (const index of [C, D]) quorum.start(index, store)
    form(quorum, C, D).start(A)
    quorum.wait(5000)
    quorum.start(B)
    quorum.until(() => quorum.mon(A).state.areServicesActive)
    assert.equal(read(quorum, A), 'original')
  })

  it('provides no store to a new monitor', () => {
    const quorum = rolledBack(40, 3)
    quorum.start(A)
    quorum.wait(1000)
    quorum.delayMs = (from, to) => (to === D && from !== A ? 100 : 0)
    quorum.start(D, recreated(quorum.mon(B).state.monmap))
    assert.equal(read(form(quorum, B, C, D), D), 'later')
  })
})

describe('a clone with its own monmap', () => {
  const withClone = (
    hosts: readonly number[],
    earlierVersions: readonly number[],
    kept = {},
  ): SimulatedQuorum => {
    const quorum = new SimulatedQuorum({ size: 5, founders: 3, seed: 1, hosts })
    for (const index of earlierVersions) quorum.mon(index).isCurrentVersion = false
    write(form(quorum, A, B, C), A, 'original')
    for (const index of [A, B]) quorum.crash(index)
    const store = injected(crashedStore(quorum, C), quorum.mon(C).state.monmap, { d: D, e: E, ...kept })
    allowForks(quorum)
    quorum.start(C)
    quorum.start(D, store)
    quorum.wait(10_000)
    quorum.start(E, store)
    write(form(quorum, D, E), D, 'clone', 15)
    quorum.wait(30_000)
    for (const index of [A, B]) quorum.start(index)
    quorum.wait(30_000)
    return quorum
  }

  for (const [when, hosts, earlierVersions, kept] of [
    ['that have it in their mon_host', [A, B, C, D, E], []],
    ['of which it still lists one', [], [], { c: C }],
    ['if it runs an earlier version', [A, B, C], [D, E]],
    ['that compare no histories', [A, B, C], [A, B, C]],
  ] as const)
    it(`does not change idle originals ${when}`, () => {
      const quorum = withClone(hosts, earlierVersions, kept)
      assert.deepEqual(quorum.mon(C).state.monmap.ranks, ['a', 'b', 'c'])
      assert.deepEqual([read(quorum, C), read(quorum, D)], ['original', 'clone'])
    })
})

describe('the survivors of a lost majority', () => {
  for (const indices of [[A], [A, B]])
    it(`form a quorum when ${indices.length} of the two get a new monmap, and accept new monitors`, () => {
      const quorum = founded(5)
      write(quorum, A, 'new')
      const { monmap } = quorum.mon(A).state
      for (const { index } of quorum.mons) quorum.crash(index)
      for (const index of indices)
        quorum.start(
          index,
          injected(
            crashedStore(quorum, index),
            { ...monmap, lastChanged: { sec: index, nsec: 0 } },
            { a: A, b: B },
          ),
        )
      form(quorum, A, B).start(C, recreated(quorum.mon(A).state.monmap))
      assert.equal(read(form(quorum, A, B, C), C), 'new')
    })
})

describe('the history', () => {
  it('is written once for each quorum, not for each write', () => {
    const quorum = founded(3)
    const records = (): number =>
      [...quorum.agreement.chosen.values()].filter((value) => value.includes(HISTORY_KEY)).length
    const before = records()
    write(quorum, A, 'old', 10)
    assert.equal(records(), before)
    quorum.crash(C)
    write(quorum, A, 'new', 10)
    assert.equal(records(), before + 1)
  })
})
