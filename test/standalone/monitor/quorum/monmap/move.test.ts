/** Monitors whose machines have got other addresses while they were down. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { memoizeByValue } from '#base/memo.ts'
import { type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { replaceMon } from '#ceph/map/mon-map/edit.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { monStatusJson } from '#monitor/operator/status/mon-status.ts'
import { MOVED_MARKER } from '#monitor/quorum/monmap/move.ts'
import { newProbe } from '#monitor/quorum/probe/probe.ts'
import { previousAddrs, colocatedPreviousAddrs } from '#service/monmap/moved.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { addrsOf, monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { variantIf } from '#tools/harness/variant.ts'

const ALL = [0, 1, 2]
const SEEDS = [1, 2, 3, 4, 5]
const DAY_MS = 86_400_000
const oldAddrsOf = (index: number): EntityAddrvec => addrsOf(10 + index)

const stopped = (seed: number): SimulatedQuorum =>
  new SimulatedQuorum({ size: 3, seed, hosts: ALL, haveMoved: true, writeMsMax: [4, 4, 4] })

const formed = (seed: number): SimulatedQuorum => {
  const quorum = stopped(seed)
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...ALL))
  quorum.ask(0, { prefix: 'config-key set', key: 'kept', val: 'yes' })
  quorum.wait(5000)
  return quorum
}

/** The quorum whose stores are moved. */
const original = memoizeByValue(formed)

/** Returns what starts a monitor of a stopped quorum with a store in which `moved` are where nobody listens any more. */
const afterMove = (quorum: SimulatedQuorum, moved: readonly number[]): ((index: number) => void) => {
  const { mons, now } = original(quorum.random.pick(SEEDS))
  const stores = mons.map(({ state: { store, monmap } }) => {
    const old = moved.reduce((map, i) => {
      const mon = expectDefined(map.mons.get(quorum.mon(i).name), 'a monitor')
      return replaceMon(map, { ...mon, publicAddrs: oldAddrsOf(i) })
    }, monmap)
    return store.apply(transactionOf([put('monmap', String(old.epoch), monMapBytes(old))]))
  })
  quorum.wait(now - quorum.now)
  return (index) => quorum.start(index, stores[index])
}

const placesAt = (quorum: SimulatedQuorum, index: number): readonly string[] =>
  [...quorum.mon(index).state.services.monmap.map.mons.values()].map((mon) => printAddrvec(mon.publicAddrs))

const HERE = ALL.map((i) => printAddrvec(addrsOf(i)))

const hasArrived = (quorum: SimulatedQuorum): boolean =>
  quorum.isQuorum(...ALL) && ALL.every((i) => placesAt(quorum, i).join() === HERE.join())

/** The question of a monitor called `name` at the address of index `at`, which says that it has moved there. */
const claim = (quorum: SimulatedQuorum, to: number, name: string, at: number): void => {
  const [mon, connection] = [quorum.mon(to), 900_000 + at]
  const message = { ...newProbe(FSID, name, mon.state.monmap.minMonRelease), monmapBytes: MOVED_MARKER }
  if (!mon.state.sessions.has(connection))
    quorum.happen(mon, { _tag: 'ConnectionReady', connection, peer: monPeer(at) })
  quorum.happen(mon, {
    _tag: 'MessageReceived',
    connection,
    message,
    raw: encodeMessage(message, { tid: 0n }),
  })
}

describe('monitors that have moved', () => {
  for (const moved of [ALL, [0, 1], [1, 2], [0], [2]])
    for (const seed of SEEDS)
      it(`commit their addresses and serve within five seconds: ${moved.join()}, seed ${seed}${variantIf(seed > 1)}`, () => {
        const quorum = stopped(seed)
        ALL.forEach(afterMove(quorum, moved))
        quorum.until(() => hasArrived(quorum), 5000)
        assert.equal(quorum.ask(2, { prefix: 'config-key get', key: 'kept' }).data, 'yes')
        assert.deepEqual(
          quorum.mons.map(({ exited }) => exited),
          [undefined, undefined, undefined],
        )
      })

  it('need a majority, and admit the last monitor when it starts', () => {
    const quorum = stopped(1)
    const start = afterMove(quorum, ALL)
    start(1)
    quorum.wait(30_000)
    assert.equal(quorum.mon(1).state.phase, 'probing')
    start(2)
    quorum.until(() => quorum.isQuorum(1, 2) && placesAt(quorum, 1)[2] === HERE[2], 10_000)
    assert.equal(placesAt(quorum, 1)[0], printAddrvec(oldAddrsOf(0)))
    start(0)
    quorum.until(() => hasArrived(quorum), 10_000)
  })

  it('complete the move although all lose power at any moment of it', () => {
    for (let ms = 0; ms < 200; ms += 5) {
      const quorum = stopped(ms)
      ALL.forEach(afterMove(quorum, ALL))
      quorum.wait(ms)
      for (const i of ALL) quorum.crash(i)
      quorum.startAll()
      quorum.until(() => hasArrived(quorum), 30_000, `the move, ${ms} ms after its start`)
    }
  })

  it('still listen at their former addresses for 30 days', () => {
    const quorum = stopped(2)
    ALL.forEach(afterMove(quorum, [0, 1]))
    quorum.until(() => hasArrived(quorum))
    const { store, monmap } = quorum.mon(2).state
    const after = (days: number): string =>
      printAddrvec(previousAddrs(store, monmap, quorum.now + days * DAY_MS))
    assert.equal(after(29), printAddrvec([...oldAddrsOf(0), ...oldAddrsOf(1)]))
    assert.equal(after(31), printAddrvec([]))
  })

  it("do not bind each other's former ports on a shared machine, so that each can move back", () => {
    const quorum = stopped(2)
    ALL.forEach(afterMove(quorum, [0, 1]))
    quorum.until(() => hasArrived(quorum))
    const { store, config } = quorum.mon(0).state
    assert.equal(
      printAddrvec(colocatedPreviousAddrs(store, config.name, quorum.now)),
      printAddrvec([...oldAddrsOf(1), ...addrsOf(2)]),
    )
    assert.deepEqual(colocatedPreviousAddrs(store, 'new', quorum.now), [])
  })

  it('listen nowhere else, whatever a client writes into their record', () => {
    const quorum = formed(2)
    const until = '2999-01-01T00:00:00Z'
    for (const val of [
      '{',
      JSON.stringify({ until, monmaps: [1, 7, -1, 0.5], osds: [5], addrs: ['v2:127.0.0.1:22'] }),
    ]) {
      quorum.ask(0, { prefix: 'config-key set', key: 'monclave/moved', val })
      quorum.wait(10_000)
      const { store, monmap } = quorum.mon(0).state
      assert.deepEqual(previousAddrs(store, monmap, quorum.now), [])
    }
  })
})

describe('a copy of a monitor that claims to have moved', () => {
  it('does not replace the original, which is in the quorum', () => {
    const quorum = formed(3)
    const { epoch } = quorum.mon(0).state.quorum
    for (const to of ALL) claim(quorum, to, 'c', 20)
    quorum.wait(120_000)
    assert.ok(hasArrived(quorum))
    assert.equal(quorum.mon(0).state.quorum.epoch, epoch)
    assert.match(quorum.describe(), /two monitors are called mon\.c/)
  })

  it('does not switch the pre-vote off, and is forgotten after a minute', () => {
    const quorum = formed(3)
    const preVoteOff = (): unknown =>
      monStatusJson(quorum.mon(0).state, { now: 0, steadyMs: 0 })['pre_vote_off']
    for (const to of ALL) claim(quorum, to, 'c', 20)
    quorum.wait(1000)
    assert.deepEqual([quorum.mon(0).state.addrChanges.size, preVoteOff()], [1, undefined])
    quorum.wait(65_000)
    assert.equal(quorum.mon(0).state.addrChanges.size, 0)
  })

  it('differs from a real move, during which `mon_status` says why the pre-vote is off', () => {
    const quorum = stopped(4)
    afterMove(quorum, ALL)(0)
    const status = monStatusJson(quorum.mon(0).state, { now: 0, steadyMs: 0 })
    assert.equal(status['pre_vote_off'], 'the new address of mon.a is not committed yet')
  })

  it('keeps the original from moving, until the copy has been silent for a minute', () => {
    const quorum = stopped(4)
    const start = afterMove(quorum, ALL)
    start(0)
    claim(quorum, 0, 'b', 20)
    start(1)
    for (let i = 0; i < 10; i++) {
      quorum.wait(2000)
      claim(quorum, 0, 'b', 20)
    }
    assert.deepEqual(quorum.mon(0).state.quorum.ranks, [])
    quorum.until(() => quorum.isQuorum(0, 1), 90_000)
  })
})
