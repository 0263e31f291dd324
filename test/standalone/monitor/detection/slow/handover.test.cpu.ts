/** The members' stores are rolled back, while a monitor that is left out has their last writes. */
import assert from 'node:assert/strict'
import { isWithdrawn } from '../../../../../src/monitor/detection/peer/access.ts'
import { HANDOVER_TIMEOUT_MS } from '../../../../../src/monitor/quorum/admission/handover.ts'
import type { StoreView } from '../../../../../src/store/view.ts'
import type { SimulatedQuorum } from '../../../../../tools/harness/simulated/simulated-quorum.ts'
import { cut, health } from '../link/scenario.ts'
import { commandMs, newQuorum, writes } from './load.ts'

const SHORT_LOG = { paxos_min: '10', paxos_trim_min: '5', mon_sync_max_payload_keys: '20' }
const SET = { prefix: 'config-key set', key: 'other', val: 'v' }

interface Scene {
  readonly quorum: SimulatedQuorum
  /** The earlier stores of the members, which are the first monitors. */
  readonly stores: readonly StoreView[]
}

/** The last `followers` monitors get slow disks. They then fetch a key that the members commit after their `stores` were taken. */
const withFollowers = ({
  size = 3,
  followers = 1,
  options = {},
  writeMs = 1,
  hasAcceptedValue = true,
} = {}): Scene => {
  const quorum = newQuorum(size, { options })
  quorum.startAll()
  quorum.wait(6000)
  const [members, slow] = [quorum.mons.slice(0, -followers), quorum.mons.slice(-followers)]
  for (const { disk } of slow) disk.syncMs = 1500
  writes(quorum, 1, { forMs: 20_000, until: () => slow.every(({ state }) => isWithdrawn(state)) })
  quorum.wait(2000)
  // A commit is synced only with the next write.
  const stores = members.map(({ disk, state }) => (hasAcceptedValue ? disk.synced : state.store))
  writes(quorum, 1, { forMs: writeMs })
  assert.equal(quorum.ask(1, { prefix: 'config-key set', key: 'last', val: 'kept' }).code, 0)
  quorum.until(() =>
    slow.every(({ state }) => isWithdrawn(state) && state.store.has('mon_config_key', 'last')),
  )
  return { quorum, stores }
}

const rollBack = ({ quorum, stores }: Scene, downMs = 0): void => {
  for (const index of stores.keys()) quorum.crash(index)
  quorum.wait(downMs)
  for (const [index, store] of stores.entries()) quorum.start(index, store)
}

const lastValue = (quorum: SimulatedQuorum): string =>
  quorum.ask(1, { prefix: 'config-key get', key: 'last' }).data
const count = ({ log }: SimulatedQuorum, text: string): number =>
  log.filter((line) => line.includes(text)).length

/** Milliseconds until a write has succeeded. A full sync closes the sessions, so the client connects when there is a quorum. */
const firstWriteMs = (quorum: SimulatedQuorum): number => {
  const startMs = quorum.now
  quorum.until(() => quorum.mon(1).state.paxos.mode.endsWith('.active'))
  return quorum.now - startMs + commandMs(quorum, 1, SET)
}

const assertKept = (quorum: SimulatedQuorum, msMax = 12_000): void => {
  const ms = firstWriteMs(quorum)
  assert.equal(lastValue(quorum), 'kept', quorum.describe())
  assert.ok(ms < msMax, `${ms} ms\n${quorum.describe()}`)
}

/** The simulated quorum checks that a version has one value, which no longer holds once the members go on without the follower's. */
const assertGoesOn = (quorum: SimulatedQuorum, msMax: number): void => {
  quorum.agreement.chosen.clear()
  const ms = firstWriteMs(quorum)
  assert.ok(ms < msMax, `${ms} ms\n${quorum.describe()}`)
  assert.equal(lastValue(quorum), '')
}

describe('members whose stores are rolled back', () => {
  for (const downMs of [0, 5000])
    it(`fetch the follower's values if they restart after ${downMs} ms`, () => {
      const scene = withFollowers()
      rollBack(scene, downMs)
      assertKept(scene.quorum)
      scene.quorum.wait(6000)
      assert.doesNotMatch(health(scene.quorum, 1), /MON_SPLIT|MON_HISTORY_DIFFERS/)
    })

  it('fetch them from a monitor that has restarted too, and votes too late', () => {
    const scene = withFollowers()
    scene.quorum.wait(4000)
    scene.quorum.crash(2)
    rollBack(scene)
    scene.quorum.start(2)
    scene.quorum.mon(2).disk.syncMs = 1500
    assertKept(scene.quorum, 20_000)
  })

  for (const [size, followers, cuts] of [
    [3, 1, '02'],
    [3, 1, '12'],
    [5, 2, '03 04 13 14 23'],
    [5, 1, '04 14 24'],
  ] as const)
    it(`fetch them from ${followers} of ${size} monitors, with the links ${cuts} cut`, () => {
      const scene = withFollowers({ size, followers })
      cut(scene.quorum, cuts)
      rollBack(scene)
      assertKept(scene.quorum, 20_000)
    })

  it('sync their whole stores if the follower has trimmed the values', () => {
    const scene = withFollowers({ options: SHORT_LOG, writeMs: 3000 })
    rollBack(scene)
    assertKept(scene.quorum)
    assert.equal(count(scene.quorum, 'store sync (full)'), 2)
  })

  for (const [fault, options] of [
    ['crash', { mon_sync_max_payload_keys: '1' }],
    ['stop', SHORT_LOG],
  ] as const)
    it(`go on if a ${fault} of the follower interrupts their ${fault === 'stop' ? 'full' : 'recent'} sync`, () => {
      const scene = withFollowers({ options, writeMs: 3000, hasAcceptedValue: false })
      const { quorum } = scene
      rollBack(scene)
      quorum.until(() => quorum.mons.some(({ state }) => state.sync.requester?.mode === 'copying'))
      quorum[fault](2)
      assertGoesOn(quorum, HANDOVER_TIMEOUT_MS + 5000)
    })

  it('keep one store, but wait for the follower, if an interrupted full sync has erased an accepted value', () => {
    const scene = withFollowers({ options: SHORT_LOG, writeMs: 3000 })
    const { quorum } = scene
    rollBack(scene)
    quorum.untilMark('a full sync erases the store')
    quorum.crash(2)
    quorum.wait(HANDOVER_TIMEOUT_MS + 5000)
    assert.equal(count(quorum, 'store sync (full)'), 1)
    assert.match(quorum.mon(0).state.admission.blocked?.message ?? '', /mon.b abstains .* Waiting for mon.c/)
    quorum.start(2)
    assertKept(quorum)
  })

  it('give up once if its disk hangs, and refuse its history afterwards', () => {
    const scene = withFollowers()
    const { quorum } = scene
    quorum.mon(2).disk.syncMs = Infinity
    quorum.wait(3000)
    rollBack(scene)
    quorum.wait(HANDOVER_TIMEOUT_MS - 1000)
    assert.equal(quorum.leader(), undefined)
    assertGoesOn(quorum, 5000)
    assert.equal(count(quorum, 'they count as lost'), 2)
    quorum.mon(2).disk.syncMs = 1500
    quorum.wait(15_000)
    assert.match(health(quorum, 1), /mon.c at .* has another history/)
  })

  it('do not wait for a monitor with another history', () => {
    const scene = withFollowers({ writeMs: 3000 })
    const { quorum } = scene
    quorum.wait(4000)
    quorum.crash(2)
    rollBack(scene)
    assertGoesOn(quorum, 6000)
    for (const index of [0, 1]) quorum.crash(index)
    quorum.startAll()
    assertGoesOn(quorum, 5000)
  })
})

describe('members whose stores are intact', () => {
  it('do not wait for a value that a former leader has only accepted', () => {
    const quorum = newQuorum(3)
    quorum.startAll()
    quorum.wait(6000)
    quorum.mon(0).disk.syncMs = Infinity
    writes(quorum, 1, { forMs: 5000 })
    assert.ok(isWithdrawn(quorum.mon(0).state))
    assert.equal(count(quorum, 'another monitor has committed'), 0)
  })
})
