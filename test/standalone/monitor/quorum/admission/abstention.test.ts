import assert from 'node:assert/strict'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { abstains } from '#monitor/quorum/admission/marker.ts'
import { withoutHistory } from '#tools/harness/simulated/earlier-version.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import {
  crashedStore,
  damaged,
  forcedToSync,
  injected,
  recreated,
} from '#tools/harness/simulated/store-fault.ts'
import { variantIf } from '#tools/harness/variant.ts'
import { A, assertNoQuorum, B, C, D, E, form, founded, linesWith, read, TRIMMING, write } from './scenario.ts'

const LOSSES: Readonly<
  Record<string, (quorum: SimulatedQuorum, earlier: StoreView, last: StoreView) => StoreView>
> = {
  "was recreated with the cluster's monmap": (quorum) => recreated(quorum.mon(A).state.monmap),
  "was recreated with the founders' monmap": () => firstStore(['a', 'b', 'c']),
  'has a damaged log': (_, earlier) => damaged(earlier),
  'was forced to sync': (_, _earlier, last) => forcedToSync(last),
}

const add = (quorum: SimulatedQuorum, index: number, ...members: readonly number[]): void => {
  quorum.start(index, recreated(quorum.mon(members[0] ?? A).state.monmap))
  form(quorum, ...members, index)
}

describe('a monitor that has lost an acknowledged write', () => {
  for (const [how, lose] of Object.entries(LOSSES))
    for (const [victim, holder, options] of [
      [B, A, {}],
      [A, B, TRIMMING],
    ] as const)
      it(`forms no quorum with one that has missed it, and rejoins by itself, if rank ${victim} ${how}${variantIf(victim === B)}`, () => {
        const quorum = founded(3, { options })
        write(quorum, A, 'old', 12)
        const earlier = crashedStore(quorum, victim)
        form(quorum, A, B, C).crash(C)
        write(quorum, A, 'new')
        quorum.crash(holder)
        quorum.start(victim, lose(quorum, earlier, crashedStore(quorum, victim)))
        quorum.start(C)
        assertNoQuorum(quorum)
        assert.ok(quorum.mon(victim).state.lease.unknownReadersUntilMs > 0)
        quorum.crash(victim)
        quorum.start(victim)
        assertNoQuorum(quorum)
        for (const index of [victim, C]) {
          const { blocked } = quorum.mon(index).state.admission
          assert.deepEqual(
            [blocked?.awaited, blocked?.abstaining],
            [[quorum.mon(holder).name], [quorum.mon(victim).name]],
          )
        }
        assert.equal(
          linesWith(quorum, 'mon.c no quorum').filter((line) => line.includes('monclave recover')).length,
          1,
        )
        form(quorum, A, B, C).crash(holder)
        assert.equal(read(form(quorum, victim, C), C), 'new')
        assert.equal(quorum.mon(C).state.admission.blocked, undefined)
      })

  it('does not follow a leader of an earlier version that has missed it', () => {
    const quorum = founded(3)
    quorum.crash(A)
    write(quorum, B, 'new')
    for (const index of [B, C]) quorum.crash(index)
    quorum.mon(A).isCurrentVersion = false
    quorum.cutPair(A, C)
    quorum.start(B, recreated(quorum.mon(A).state.monmap))
    for (const index of [A, C]) quorum.start(index)
    quorum.until(() => quorum.mon(B).state.phase === 'electing')
    quorum.crash(C)
    assertNoQuorum(quorum)
    quorum.heal()
    assert.equal(read(form(quorum, A, B, C), A), 'new')
  })

  it('is not elected if an intact monitor that has replied to its probe does not vote', () => {
    const quorum = founded(3)
    quorum.crash(C)
    write(quorum, A, 'new')
    for (const index of [A, B]) quorum.crash(index)
    // Its vote waits for its disk.
    quorum.mon(B).writeMsMax = 60_000
    quorum.start(A, recreated(quorum.mon(A).state.monmap))
    for (const index of [B, C]) quorum.start(index)
    quorum.until(() => quorum.mon(A).state.election.ackedMe.size === 2)
    quorum.crash(B)
    assertNoQuorum(quorum)
  })

  it('needs a member that has the values before their monmap, and syncs them from a removed monitor', () => {
    const quorum = founded(3, { hosts: [A, B, C], options: { paxos_max_join_drift: '1000' } })
    quorum.crash(C)
    write(quorum, A, 'new', 1)
    quorum.client(A).command({ prefix: 'mon rm', name: 'b' })
    quorum.until(() => !quorum.mon(B).up)
    quorum.start(C)
    quorum.until(() => !quorum.mon(C).state.monmap.mons.has('b'))
    quorum.crash(A)
    quorum.start(A, recreated(quorum.mon(C).state.monmap))
    assertNoQuorum(quorum)
    quorum.start(B)
    quorum.until(() => quorum.leader()?.state.areServicesActive === true)
    quorum.wait(10_000)
    assert.equal(read(quorum, C), 'new')
  })

  it('proposes no value under a number that it has used before', () => {
    const quorum = founded(2)
    const earlier = crashedStore(quorum, A)
    const used = form(quorum, A, B).mon(A).state.paxos.stored.acceptedPn
    const numbers = new Set<bigint>()
    quorum.onEffect = (_, effect) => {
      const m = effect._tag === 'SendToMon' ? effect.message : undefined
      if (m?._tag === 'MMonPaxos' && m.op === PAXOS_OP.BEGIN) numbers.add(m.pn)
    }
    quorum.crash(A)
    quorum.start(A, damaged(earlier))
    form(quorum, A, B)
    assert.deepEqual([...numbers], [used + 100n])
  })

  it('does not lead under the monmap that it had as the only founder', () => {
    const quorum = founded(1)
    const earlier = crashedStore(quorum, A)
    add(form(quorum, A), B, A)
    add(quorum, C, A, B)
    write(quorum, A, 'new')
    quorum.crash(A)
    form(quorum, B, C).start(A, damaged(earlier))
    assert.equal(read(form(quorum, A, B, C), A), 'new')
  })

  it('continues alone only after the operator has injected a monmap of one monitor', () => {
    const quorum = founded(1)
    write(quorum, A, 'old')
    quorum.start(A, damaged(crashedStore(quorum, A)))
    assertNoQuorum(quorum)
    assert.match(
      quorum.mon(A).state.admission.blocked?.message ?? '',
      /No other monitor is left.*monclave recover/,
    )
    quorum.start(A, injected(crashedStore(quorum, A), quorum.mon(A).state.monmap, { a: A }))
    assert.equal(read(form(quorum, A), A), 'old')
  })
})

describe('a founder that is added again', () => {
  it('keeps abstaining while the only monmap in its store is the one with which it founded the cluster', () => {
    const quorum = founded(1, { hosts: [A, B], options: { paxos_max_join_drift: '1000' } })
    const { monmap } = quorum.mon(A).state
    add(quorum, B, A)
    add(quorum, C, A, B)
    quorum.client(A).command({ prefix: 'mon rm', name: 'a' })
    form(quorum, B, C).start(A, recreated(monmap))
    quorum.until(() => quorum.mon(B).state.monmap.mons.has('a'))
    for (const index of [B, C]) quorum.crash(index)
    quorum.start(A, crashedStore(quorum, A))
    assertNoQuorum(quorum)
    form(quorum, A, B, C)
  })

  it('does not lead alone, although it is killed after each chunk of its sync', () => {
    const quorum = founded(1, { options: { mon_sync_max_payload_keys: '2' } })
    write(quorum, A, 'old', 12)
    add(quorum, B, A)
    add(quorum, C, A, B)
    quorum.client(A).command({ prefix: 'mon rm', name: 'a' })
    write(form(quorum, B, C), B, 'new', 12)
    const { monmap } = quorum.mon(B).state
    quorum.start(A, recreated(monmap))
    for (let version = 2n; version < 24n; version += 2n) {
      quorum.until(
        () =>
          quorum.mon(A).state.paxos.stored.lastCommitted >= version &&
          quorum.mon(A).state.writes.length === 0,
      )
      quorum.start(A, crashedStore(quorum, A))
      assert.ok(quorum.mon(A).state.monmap.epoch >= monmap.epoch)
    }
    assert.equal(read(form(quorum, A, B, C), A), 'new')
  })
})

describe('where nothing was forgotten, a quorum forms', () => {
  for (const [age, options, count] of [
    ['young', {}, 1],
    ['trimmed', TRIMMING, 20],
  ] as const)
    for (const [late, down, left] of [
      [C, A, B],
      [A, B, C],
    ] as const)
      it(`with the late founder of rank ${late} while another is down, in a ${age} cluster`, () => {
        const quorum = form(new SimulatedQuorum({ size: 3, seed: 1, options }), down, left)
        write(quorum, left, 'new', count)
        quorum.crash(down)
        assert.equal(read(form(quorum, left, late), late), 'new')
      })

  it('with a late founder before the probe timeout, if the leader hangs while that founder catches up', () => {
    const quorum = form(new SimulatedQuorum({ size: 3, seed: 1, options: { mon_probe_timeout: '60' } }), A, B)
    write(quorum, A, 'new')
    quorum.start(C)
    quorum.until(() => quorum.mon(C).state.admission.isAbstainingMember)
    quorum.stop(A)
    quorum.until(() => quorum.isQuorum(B, C), 4000)
    assert.match(quorum.log.join('\n'), /mon.c this monitor no longer abstains: it is a founder/)
  })

  it('with two late founders of five while two others are down', () => {
    const quorum = form(new SimulatedQuorum({ size: 5, seed: 1 }), A, B, C)
    write(quorum, A, 'new')
    for (const index of [A, B]) quorum.crash(index)
    assert.equal(read(form(quorum, C, D, E), E), 'new')
  })

  it('with a late founder of a cluster that an earlier version has created', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    for (const index of [A, B]) quorum.mon(index).isCurrentVersion = false
    write(form(quorum, A, B), A, 'new')
    quorum.crash(A)
    for (const name of ['b', 'c']) quorum.agreement.exempt.add(name)
    quorum.start(B, withoutHistory(crashedStore(quorum, B)))
    assert.equal(read(form(quorum, B, C), C), 'new')
  })

  it('when `mon add` grows one monitor to two', () => {
    const quorum = founded(1, { followsMonmap: true })
    write(quorum, A, 'new')
    quorum.ask(A, { prefix: 'mon add', name: 'b', addr: quorum.mon(B).addrs.map(printAddr)[0] })
    add(quorum, B, A)
    assert.equal(read(quorum, B), 'new')
  })

  it('with a third monitor that has joined by itself, if the leader dies as soon as it is in the monmap', () => {
    const quorum = founded(2)
    write(quorum, A, 'new', 12)
    quorum.start(C, recreated(quorum.mon(A).state.monmap))
    quorum.until(() => quorum.mon(B).state.monmap.mons.has('c'))
    quorum.crash(A)
    assert.equal(read(form(quorum, B, C), C), 'new')
  })

  it('with a monitor that starts only after another was removed and the power has failed', () => {
    for (let seed = 1; seed <= 4; seed++) {
      const quorum = founded(2, { seed, followsMonmap: true })
      quorum.ask(A, { prefix: 'mon add', name: 'c', addr: quorum.mon(C).addrs.map(printAddr)[0] })
      const { monmap } = form(quorum, A, B).mon(A).state
      quorum.client(A).command({ prefix: 'mon rm', name: 'b' })
      quorum.wait(1000)
      quorum.crash(A)
      quorum.start(C, recreated(monmap))
      write(form(quorum, A, C), C, 'new')
    }
  })

  it('with a monitor that needs a full sync while another is down', () => {
    const quorum = founded(3, { options: TRIMMING })
    quorum.crash(C)
    write(quorum, A, 'new', 20)
    quorum.crash(A)
    quorum.start(C)
    quorum.until(() => abstains(quorum.mon(C).state))
    assert.equal(read(form(quorum, B, C), C), 'new')
  })

  for (const members of [[A], [A, B, C]])
    it(`when ${members.length} new monitors are created with the monmap of a former cluster`, () => {
      const { monmap } = founded(members.length).mon(A).state
      const quorum = new SimulatedQuorum({ size: members.length, seed: 1, firstStore: recreated(monmap) })
      for (const index of members.slice(1)) quorum.start(index)
      assertNoQuorum(quorum)
      write(form(quorum, ...members), A, 'new')
    })

  it('at each step of a rolling upgrade, and of the way back', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: TRIMMING })
    for (const mon of quorum.mons) mon.isCurrentVersion = false
    form(quorum, A, B, C)
    for (const isCurrentVersion of [true, false, true])
      for (const index of [C, A, B]) {
        quorum.crash(index)
        quorum.mon(index).isCurrentVersion = isCurrentVersion
        write(quorum, (index + 1) % 3, `${index}`, 12)
        assert.equal(read(form(quorum, A, B, C), index), `${index}`)
      }
  })
})
