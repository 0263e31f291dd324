import assert from 'node:assert/strict'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import { withOnlyMons } from '#ceph/map/mon-map/edit.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { type Op, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { beginTermOp } from '#monitor/quorum/admission/history.ts'
import { newMonMapOps } from '#monitor/quorum/monmap/injected-monmap.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { crashedStore, injected, recreated } from '#tools/harness/simulated/store-fault.ts'
import { A, assertNoQuorum, B, C, D, E, form, founded, linesWith, read, write } from './scenario.ts'

const THREE = { a: A, b: B, c: C }

const withOps = (store: StoreView, ops: readonly Op[]): StoreView => store.apply(transactionOf(ops))
const monmapOf = (quorum: SimulatedQuorum, index: number): MonMap => quorum.mon(index).state.monmap
const storedMonmapsAt = (quorum: SimulatedQuorum, index: number): unknown => [
  ...quorum.mon(index).state.store.range('monmap'),
]
const healthAt = (quorum: SimulatedQuorum, index: number): string =>
  quorum.ask(index, { prefix: 'health', detail: 'detail' }).data

/** Stops the monitor, and returns its store with a monmap of `places`. */
const injectedAt = (quorum: SimulatedQuorum, index: number, places: Record<string, number>): StoreView =>
  injected(crashedStore(quorum, index), monmapOf(quorum, index), places)

const allowForks = ({ mons, agreement }: SimulatedQuorum): void =>
  mons.forEach(({ name }) => agreement.exempt.add(name))

const written = (founders: number, settings = {}): SimulatedQuorum => {
  const quorum = founded(founders, settings)
  write(quorum, A, 'old')
  return quorum
}

describe('the current monmap, injected into one member', () => {
  it('is followed by the next change, which survives restarts', () => {
    const quorum = written(3)
    quorum.start(C, injectedAt(quorum, C, THREE))
    form(quorum, A, B, C)
    assert.equal(quorum.ask(A, { prefix: 'mon rm', name: 'b' }).code, 0)
    form(quorum, A, C).crash(C)
    form(quorum, A, C)
    assert.deepEqual(
      [monmapOf(quorum, C).epoch, monmapOf(quorum, C).ranks, quorum.mon(B).up],
      [3, ['a', 'c'], false],
    )
  })

  it('reaches the store of a monitor that returns only after a later change', () => {
    const quorum = written(3, { options: { paxos_max_join_drift: '1000' } })
    quorum.crash(B)
    quorum.start(C, injectedAt(quorum, C, THREE))
    form(quorum, A, C).ask(A, { prefix: 'mon set election_strategy', strategy: 'disallow' })
    form(form(quorum, A, C), A, B, C)
    for (const index of [A, B]) assert.deepEqual(storedMonmapsAt(quorum, index), storedMonmapsAt(quorum, C))
  })

  it('gives way to a change that the others have committed with the same epoch', () => {
    const quorum = written(3, { followsMonmap: true })
    const store = injectedAt(quorum, C, THREE)
    form(quorum, A, B).start(D, recreated(monmapOf(quorum, A)))
    form(quorum, A, B, D).start(C, store)
    assert.deepEqual(monmapOf(form(quorum, A, B, C, D), C).ranks, ['a', 'b', 'c', 'd'])
    assert.deepEqual(storedMonmapsAt(quorum, C), storedMonmapsAt(quorum, A))
    assert.deepEqual(linesWith(quorum, 'another history'), [])
  })

  it('does not undo a change of the same epoch that leaves the voters as they are', () => {
    const quorum = written(3, { options: { paxos_max_join_drift: '1000' } })
    const store = injectedAt(quorum, A, THREE)
    form(quorum, B, C).ask(B, { prefix: 'mon set-weight', name: 'b', weight: 7 })
    form(quorum, B, C).start(A, store)
    write(form(quorum, A, B, C), A, 'new')
    for (const index of [A, B, C]) assert.equal(monmapOf(quorum, index).mons.get('b')?.weight, 7)
  })

  it('leaves stores that form a quorum, where version 0.2 has committed a change under its epoch', () => {
    const quorum = written(3)
    const before = monmapOf(quorum, A)
    quorum.ask(A, { prefix: 'mon rm', name: 'b' })
    write(form(quorum, A, C), A, 'new')
    const latest = newMonMapOps(before, 2n).filter(({ key }) => key === 'latest')
    quorum.crash(A)
    quorum.start(C, withOps(crashedStore(quorum, C), latest))
    assert.equal(read(form(quorum, A, C), C), 'new')
    assert.deepEqual([monmapOf(quorum, C).epoch, monmapOf(quorum, C).ranks], [2, ['a', 'c']])
  })
})

describe('a survivor with an injected monmap', () => {
  /** mon.a has missed a write, and continues alone. */
  const survived = (): SimulatedQuorum => {
    const quorum = written(3)
    quorum.crash(A)
    write(form(quorum, B, C), B, 'missed')
    for (const index of [B, C]) quorum.crash(index)
    allowForks(quorum)
    quorum.start(A, injectedAt(quorum, A, { a: A }))
    write(form(quorum, A), A, 'alone')
    return quorum
  }

  for (const [how, delayMs] of [
    ['before they find each other', 0],
    ['although its reply arrives after they have formed a quorum', 1500],
  ] as const)
    it(`makes the removed monitors exit ${how}`, () => {
      const quorum = survived()
      quorum.delayMs = (from) => (from === A ? delayMs : 0)
      for (const index of [B, C]) quorum.start(index)
      quorum.until(() => !quorum.mon(B).up && !quorum.mon(C).up)
      assert.equal(read(quorum, A), 'alone')
      assert.deepEqual(linesWith(quorum, 'monclave recover'), [])
    })

  it('does not end a quorum that has been serving without it, and both report the other', () => {
    const quorum = survived()
    quorum.partition(A)
    for (const index of [B, C]) quorum.start(index)
    quorum.wait(30_000)
    quorum.heal()
    quorum.wait(30_000)
    assert.equal(read(quorum, B), 'missed')
    for (const index of [A, B]) assert.match(healthAt(quorum, index), /MON_HISTORY_DIFFERS/)
  })

  for (const [what, runMs, isUp] of [
    ['exits', 0, false],
    ['continues after an election', 20_000, true],
  ] as const)
    it(`reports a second quorum that ${what}, until the operator clears that`, () => {
      const quorum = written(3)
      allowForks(quorum)
      for (const index of [B, C]) quorum.crash(index)
      quorum.start(A, injectedAt(quorum, A, { a: A }))
      form(quorum, A).partition(A)
      write(form(quorum, B, C), B, 'new')
      quorum.wait(runMs)
      quorum.crash(C)
      form(quorum, B, C).heal()
      quorum.wait(1000)
      assert.equal(
        quorum.waitFor(() => !quorum.mon(B).up, 1000),
        !isUp,
      )
      for (const index of [B, C]) quorum.crash(index)
      quorum.wait(6000)
      quorum.crash(A)
      form(quorum, A).wait(20_000)
      assert.match(healthAt(quorum, A), /MON_SPLIT: two quorums.*\n.*config-key rm monclave\/split\/[bc]/)
      for (const name of ['b', 'c']) quorum.ask(A, { prefix: 'config-key rm', key: `monclave/split/${name}` })
      quorum.wait(6000)
      assert.doesNotMatch(healthAt(quorum, A), /MON_SPLIT/)
    })

  it('does not end the quorum of monitors that have kept running, also through an election', () => {
    const quorum = written(5)
    allowForks(quorum)
    const store = injectedAt(quorum, E, { e: E })
    write(form(quorum, A, B, C, D), A, 'new')
    quorum.start(E, store)
    quorum.wait(10_000)
    quorum.crash(A)
    quorum.wait(20_000)
    assert.equal(read(quorum, B), 'new')
    assert.match(healthAt(quorum, B), /MON_HISTORY_DIFFERS: mon\.e/)
  })

  it('keeps its monmap if its recovery commits a change that it had accepted', () => {
    const quorum = written(2)
    const addr = quorum.mon(C).addrs.map(printAddr)[0]
    quorum.mon(B).writeMsMax = 60_000
    quorum.client(A).command({ prefix: 'mon add', name: 'c', addr })
    const hasAccepted = (): boolean =>
      quorum
        .mon(A)
        .state.paxos.stored.accepted?.value.includes(monMapBytes(monmapOf(quorum, A)).subarray(6, 22)) ===
      true
    quorum.until(() => hasAccepted() && quorum.mon(A).state.writes.length === 0)
    quorum.crash(B)
    quorum.start(A, injectedAt(quorum, A, { a: A }))
    form(quorum, A).crash(A)
    assert.deepEqual([monmapOf(form(quorum, A), A).epoch, monmapOf(quorum, A).ranks], [3, ['a']])
  })
})

describe('an injected monmap that adds monitors', () => {
  for (const [what, founders, places, running] of [
    ['two to one, of which one starts', 1, THREE, [A, B]],
    ['four to one', 1, { ...THREE, d: D, e: E }, [A, B, C, D, E]],
    ['two in place of a lost majority', 3, { a: A, d: D, e: E }, [A, D, E]],
  ] as const)
    it(`gets a quorum with ${what}`, () => {
      const quorum = written(founders)
      const monmap = monmapOf(quorum, A)
      for (const { index } of quorum.mons) quorum.crash(index)
      // The second injection corrects nothing, as when an operator repeats a step.
      quorum.start(A, injected(injectedAt(quorum, A, places), monmap, places))
      for (const index of running.slice(1)) quorum.start(index, recreated(monmapOf(quorum, A)))
      assert.equal(read(form(quorum, ...running), running[1]), 'old')
    })

  it('needs the usual number of intact members once it has had a quorum', () => {
    const quorum = written(1)
    quorum.start(A, injectedAt(quorum, A, THREE))
    for (const index of [B, C]) quorum.start(index, recreated(monmapOf(quorum, A)))
    form(quorum, A, B, C).crash(A)
    write(form(quorum, B, C), B, 'new')
    for (const index of [B, C]) quorum.crash(index)
    quorum.start(A)
    quorum.start(B, recreated(monmapOf(quorum, A)))
    assertNoQuorum(quorum)
  })

  it('waits for a monitor that it has kept, and that may have a write which the survivor lacks', () => {
    const quorum = written(3)
    quorum.crash(A)
    write(form(quorum, B, C), B, 'new')
    for (const index of [B, C]) quorum.crash(index)
    quorum.start(A, injectedAt(quorum, A, { a: A, c: C, d: D }))
    quorum.start(D, recreated(monmapOf(quorum, A)))
    assertNoQuorum(quorum)
    assert.equal(read(form(quorum, A, C, D), D), 'new')
  })
})

describe('a monmap that is injected into a new monitor', () => {
  const FOUR = { ...THREE, d: D }

  for (const [how, prepare] of [
    ['once', (store: StoreView) => store],
    ['twice', (store: StoreView, monmap: MonMap) => injected(store, monmap, FOUR)],
    [
      'by version 0.2, which then marks it as a member,',
      (store: StoreView) => withOps(store, [putU64('monitor', 'joined', 1n)]),
    ],
  ] as const)
    it(`${how} is only its initial monmap`, () => {
      const quorum = written(3, { followsMonmap: true })
      const monmap = monmapOf(quorum, A)
      quorum.start(D, prepare(injected(recreated(monmap), monmap, FOUR), monmap))
      assert.equal(read(form(quorum, A, B, C, D), D), 'old')
      assert.deepEqual(linesWith(quorum, 'another history'), [])
    })

  it('creates no second cluster with another new monitor', () => {
    const quorum = written(1)
    const [monmap, store] = [monmapOf(quorum, A), injectedAt(quorum, A, THREE)]
    for (const index of [B, C]) quorum.start(index, injected(recreated(monmap), monmap, THREE))
    assertNoQuorum(quorum, 20_000)
    quorum.start(A, store)
    assert.equal(read(form(quorum, A, B, C), B), 'old')
  })
})

describe('a refusal', () => {
  it('shows in health although only the monitor outside the quorum sees a difference', () => {
    const quorum = written(3, { hosts: [A, B, C, D, E] })
    const store = injectedAt(quorum, C, { c: C, d: D, e: E })
    const unchanged = crashedStore(quorum, C)
    for (const index of [A, B]) quorum.crash(index)
    for (const index of [D, E]) quorum.start(index, store)
    form(quorum, D, E).start(C, unchanged)
    quorum.wait(30_000)
    assert.match(healthAt(quorum, D), /mon\.c at .* does not accept the monmap of this cluster/)
  })

  it('shows in health although only a peon hears the refused monitor', () => {
    const quorum = written(3)
    const monmap = withOnlyMons(monmapOf(quorum, A), ['c'])
    const store = crashedStore(quorum, C)
    const otherHistory = beginTermOp(store, 1n, {})
    const diverged = withOps(store, [
      otherHistory,
      putU64('paxos', 'last_committed', store.u64('paxos', 'last_committed') + 1n),
    ])
    allowForks(form(quorum, A, B, C))
    quorum.start(D, injected(diverged, monmap, { c: C, d: D }))
    quorum.wait(30_000)
    assert.match(healthAt(quorum, A), /mon\.c reports: mon\.d at .* has another history/)
  })
})

describe('a monitor that abstains', () => {
  for (const [reached, advice] of [
    [[], /mon\.a, mon\.b, mon\.d, mon\.e, which may have a quorum/],
    [[E], /A quorum with mon\.e is running/],
  ] as const)
    it(`does not advise \`recover\` while the majority is healthy, and it reaches ${reached.length} of them`, () => {
      const quorum = written(5)
      // Without the pre-vote, mon.a remains the leader although it does not reach mon.c.
      quorum.mon(B).isCurrentVersion = false
      for (const index of [B, C]) quorum.crash(index)
      for (const index of [A, B, D, E])
        if (!reached.some((other) => other === index)) quorum.cutPair(C, index)
      form(quorum, A, B, D, E).start(C, recreated(monmapOf(quorum, A)))
      quorum.wait(30_000)
      assert.match(quorum.mon(C).state.admission.blocked?.message ?? '', advice)
      assert.deepEqual(linesWith(quorum, 'monclave recover'), [])
    })
})
