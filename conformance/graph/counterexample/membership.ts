/**
 * Replays the actions of spec/MonMembership.tla on complete simulated monitors, which check the invariant OneValue after each step.
 * Only the monitors in an action's parameters can reach each other. Paxos rounds and syncs run to their end, so a bug that needs a fault
 * in the middle of one has its own test in test/standalone/monitor/quorum/admission/.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { asInt, asItems, asRecord, byRank, formatValue, type TlaValue } from '#conformance/tlc/tla-value.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import {
  crashedStore,
  damaged,
  forcedToSync,
  injected,
  recreated,
} from '#tools/harness/simulated/store-fault.ts'
import { constantsOf } from './file.ts'
import { type Adapter, replayActions } from './replay.ts'

const MACHINES = [0, 1, 2, 3, 4]
const SETTLE_MS = 30_000
const KEY = 'proposed-key'

/** Whether new monitors are added by `mon add`, or by their own MMonJoin. */
type Addition = 'command' | 'join'

const propose = (
  quorum: SimulatedQuorum,
  how: Addition,
  leader: number,
  members: readonly number[],
): void => {
  if (!quorum.mon(leader).up) return
  const { monmap, config } = quorum.mon(leader).state
  // While this slow write is in progress, the monmap changes accumulate in the next proposal.
  quorum.mon(leader).writeMsMax = 200
  quorum.client(leader).setKey(KEY, `${quorum.now}`)
  quorum.waitFor(() => quorum.mon(leader).state.paxos.mode === 'leader.updating', SETTLE_MS)
  for (const { index, name, addrs } of quorum.mons) {
    if (members.includes(index) === monmap.mons.has(name)) continue
    if (monmap.mons.has(name)) quorum.client(leader).command({ prefix: 'mon rm', name })
    else if (how === 'command')
      quorum
        .client(leader)
        .command({ prefix: 'mon add', name, addr: printAddr(expectDefined(addrs[0], 'an address')) })
    else
      quorum.client(leader, monPeer(index)).send({
        _tag: 'MMonJoin',
        version: 0n,
        fsid: config.fsid,
        name,
        addrs,
        crushLoc: new Map(),
        forceLoc: false,
      })
  }
  quorum.wait(SETTLE_MS)
}

/** `OneHistoryInQuorum`: all members of a quorum have the values of its leader. */
const assertOneHistory = ({ mons }: SimulatedQuorum): void => {
  for (const { name, state } of mons.filter(({ up, state }) => up && state.phase === 'peon')) {
    const leader = mons.find((mon) => mon.name === state.monmap.ranks[state.quorum.leader])
    for (let version = 1n; version <= state.paxos.stored.lastCommitted; version++)
      assert.deepEqual(
        state.store.get('paxos', `${version}`),
        leader?.state.store.get('paxos', `${version}`),
        `mon.${name} and its leader differ in version ${version}`,
      )
  }
}

/** The outcome of an injection: each monitor uses its stored monmap, and after a restart all that still run are in one quorum. */
const assertOneQuorum = (quorum: SimulatedQuorum): void => {
  const running = (): readonly number[] => quorum.mons.filter(({ up }) => up).map(({ index }) => index)
  for (const index of running()) {
    const { name, state } = quorum.mon(index)
    assert.deepEqual(
      state.services.monmap.map.ranks,
      state.monmap.ranks,
      `mon.${name} does not use its stored monmap`,
    )
    quorum.start(index, crashedStore(quorum, index))
  }
  quorum.until(() => quorum.isQuorum(...running()))
}

const replayWith = (steps: readonly string[], founders: readonly number[], how: Addition): void => {
  // With this option, a monitor that is a few versions behind votes without a store sync.
  const options = { paxos_max_join_drift: '1000' }
  const quorum = new SimulatedQuorum({
    size: MACHINES.length,
    founders: founders.length,
    hosts: MACHINES,
    seed: 1,
    options,
  })
  const connect = (...members: readonly number[]): void => {
    quorum.heal()
    for (const a of MACHINES)
      for (let b = 0; b < a; b++) if (!members.includes(a) || !members.includes(b)) quorum.cutPair(a, b)
    quorum.wait(SETTLE_MS)
  }
  const restart = (index: number, storeOf = (store: StoreView): StoreView => store): void => {
    const store = storeOf(crashedStore(quorum, index))
    connect()
    quorum.start(index, store)
  }
  for (const index of founders) quorum.start(index)
  quorum.wait(SETTLE_MS)
  const firstStores = founders.map((index) => crashedStore(quorum, index))
  const firstStoreOf = (index: number): StoreView => expectDefined(firstStores[index], 'a founder')
  for (const index of founders) quorum.start(index)
  quorum.until(() => quorum.isQuorum(...founders))
  const { exempt } = quorum.agreement
  quorum.onStep = ({ name, state }, before) => {
    if (['leader', 'peon'].includes(state.phase) && state.quorum.epoch === before.quorum.epoch)
      assert.equal(state.monmap.epoch, before.monmap.epoch, `the quorum of mon.${name} outlives its monmap`)
    assert.ok(
      exempt.has(name) || !state.monmap.ranks.some((other) => exempt.has(other)),
      `mon.${name} follows a clone`,
    )
  }
  // These happen by themselves among the monitors that are connected.
  const implied = ['CommitInjected', 'Accept', 'Commit', 'Learn', 'SyncFinish', 'EndAbstention', 'JoinAsNew']
  replayActions(steps, {
    ...Object.fromEntries(implied.map((action) => [action, () => undefined])),
    Elect: connect,
    Propose: (leader, ...members) => propose(quorum, how, leader, members),
    TakeMonmap: (index, from) => {
      restart(index)
      connect(index, from)
    },
    Restart: (index) => restart(index),
    SyncStart: (index) => restart(index, forcedToSync),
    Wipe: (index) => restart(index, () => recreated(quorum.mon(index).state.monmap)),
    Damage: (index) => restart(index, () => damaged(firstStoreOf(index))),
    RollBack: (index) => {
      for (const { name } of quorum.mons) exempt.add(name)
      restart(index, () => firstStoreOf(index))
    },
    Inject: (index, ...members) => {
      const { monmap } = quorum.mon(0).state
      const places = Object.fromEntries(members.map((m) => [quorum.mon(m).name, m]))
      // A survivor may have missed writes.
      if (members.length < founders.length) for (const { name } of quorum.mons) exempt.add(name)
      restart(index, (store) =>
        injected(founders.includes(index) ? store : recreated(monmap), monmap, places),
      )
      for (const m of members) if (!founders.includes(m) && m !== index) quorum.start(m, recreated(monmap))
    },
    Clone: (index) => {
      const { name } = quorum.mon(index)
      exempt.add(name)
      restart(index, () => injected(crashedStore(quorum, 0), quorum.mon(0).state.monmap, { [name]: index }))
      restart(0)
      connect(0, index)
    },
  })
  connect(...MACHINES)
  assertOneHistory(quorum)
  if (steps.some((step) => step.startsWith('Inject'))) assertOneQuorum(quorum)
  assert.ok(
    [...quorum.agreement.chosen.values()].some((value) => value.includes(KEY)),
    'no proposal was committed',
  )
}

export const MEMBERSHIP: Adapter = {
  parameters: (action, before, after) => {
    if (action === 'Elect')
      return asItems(asRecord(asItems(after.get('quorums')).at(-1)).get('members')).map(asInt)
    if (action === 'Inject') {
      const maps = byRank(after.get('injected'))
      const index = maps.findIndex(
        (map, at) => formatValue(map) !== byRank(before.get('injected')).map(formatValue)[at],
      )
      return [index, ...asItems(asRecord(maps[index]).get('members')).map(asInt)]
    }
    const [old, mons] = [byRank(before.get('mon')), byRank(after.get('mon'))]
    const index = mons.findIndex((mon, at) => formatValue(mon) !== old.map(formatValue)[at])
    const value = asRecord(asRecord(asRecord(mons[index]).get('accepted')).get('value'))
    if (action === 'Propose') return [index, ...asItems(value.get('members')).map(asInt)]
    const epochOf = (mon: TlaValue | undefined): number =>
      asInt(asRecord(asRecord(mon).get('map')).get('epoch'))
    return action === 'TakeMonmap'
      ? [index, old.findIndex((mon) => epochOf(mon) === epochOf(mons[index]))]
      : [index]
  },
  replay: ({ steps }, model) => {
    const founders = (constantsOf(model)['Founders']?.match(/\d+/g) ?? []).map(Number)
    replayWith(steps, founders, 'command')
    replayWith(steps, founders, 'join')
  },
}
