/**
 * `Next` of spec/MonMembership.tla, without `Clone` and `Inject`, on production monitors. This file is the environment: it chooses who
 * votes and leads, what is proposed, who syncs from whom, and which store fails. term.ts, probe.ts and sync.ts let the code decide the
 * rest.
 *
 * The code decides whether histories agree and enough voters are intact; proposal numbers, recovery and commits; when a monmap is
 * adopted; what a store sync erases and copies; what a restart loads; and when abstention begins and ends.
 *
 * The environment is simpler than a real one. All voters have one monmap, and a value changes one member. A collect phase runs to its
 * end, writes are on disk at once, a restart may find any saved monmap, and only a fault of its provider's store aborts a sync.
 *
 * The code does four things at another moment than the specification, so the comparison adapts them:
 * - It ends the abstention of a store that has lost nothing, because it was always empty or has got its erased versions back.
 * - It delays the end of any other abstention until the action `EndAbstention`.
 * - It lets the peons catch up before `JoinAsNew`.
 * - It ignores the marker of a full sync while the store has no version yet.
 */
import { expectDefined } from '#base/assert.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { abstentionOf, END_ABSTENTION_OP } from '#monitor/quorum/admission/marker.ts'
import { storedMonmap } from '#service/monmap/stored-map.ts'
import { damaged, recreated } from '#tools/harness/simulated/store-fault.ts'
import type { Code } from '../first-difference.ts'
import { indexOf, membersOf, memoized, monmapOf, started } from './monitor.ts'
import { admits, joinAsNew, takeMonmap } from './probe.ts'
import {
  abortSync,
  beginFullSync,
  finishSync,
  stillProviding,
  syncOneValue,
  withoutSyncMarker,
} from './sync.ts'
import { accept, commit, elect, endAbstention, leads, learnFromLeader, propose } from './term.ts'
import { clusterText, detailedText, logText, monitorText, providerOf, withLeaderFirst } from './text.ts'

type Members = readonly number[]

/** The constants of the specification. `quorums` lists all that may form. */
export interface MembershipBounds {
  readonly monitors: Members
  readonly founders: Members
  readonly monmaps: readonly Members[]
  readonly quorums: readonly Members[]
  readonly candidates: Members
  readonly faults: readonly string[]
  readonly maxFaults: number
  readonly maxTerm: number
  readonly maxVersion: number
}

interface World {
  readonly mon: readonly MonitorState[]
  /** The members of each term, beginning with its leader. */
  readonly quorums: readonly Members[]
  /** The text of each committed log, with its monmap. */
  readonly chosen: ReadonlyMap<string, MonMap>
  readonly faults: number
}

type Moves = readonly (readonly [{ readonly action: string }, World])[]

const lengthOf = ({ paxos }: MonitorState): number => Number(paxos.stored.lastCommitted)
const storedEpochOf = ({ store }: MonitorState): number => Number(store.u64('monmap', 'last_committed'))

/**
 * The code abstains in two cases in which the specification does not: with a store that was always empty, and from the version that a
 * sync has erased until the end of a sync or a recovery. Such a marker is erased.
 */
const withoutSurplusMarker = memoized((state): MonitorState => {
  const marker = abstentionOf(state)
  return marker?.reason === 'empty' || (marker?.untilVersion ?? Infinity) <= lengthOf(state)
    ? { ...state, store: state.store.apply(transactionOf([END_ABSTENTION_OP])) }
    : state
})

/** The move that replaces these monitors; none if the code has refused it. A sync ends when its provider has forgotten the cookie. */
const move = (
  action: string,
  world: World,
  changed: MonitorState | readonly MonitorState[] | undefined,
): Moves => {
  if (changed === undefined) return []
  const replaced = world.mon.map((old, m) => [changed].flat().find((state) => indexOf(state) === m) ?? old)
  const hasLostCookie = (state: MonitorState): boolean => {
    const { requester } = state.sync
    const cookie = requester?.mode === 'copying' ? requester.cookie : 0n
    return replaced[providerOf(state)]?.sync.providers.has(cookie) === false
  }
  const mon = replaced.map((state) => withoutSurplusMarker(hasLostCookie(state) ? abortSync(state) : state))
  return [[{ action }, { ...world, mon }]]
}

const elections = (world: World, { quorums, candidates, maxTerm }: MembershipBounds): Moves =>
  (world.quorums.length < maxTerm ? quorums : []).flatMap((members) =>
    members
      .filter((m) => m === Math.min(...members) || candidates.includes(m))
      .flatMap((leader) => {
        const quorum = withLeaderFirst(leader, members)
        const states = quorum.map((m) => expectDefined(world.mon[m], 'a member'))
        return move(
          'Elect',
          { ...world, quorums: [...world.quorums, quorum] },
          elect(states, world.quorums.length + 1),
        )
      }),
  )

const leaderMoves = (world: World, leader: MonitorState, bounds: MembershipBounds): Moves => {
  const monmapInLog = (state: MonitorState): MonMap =>
    storedMonmap(state.store, storedEpochOf(state)) ?? monmapOf(0, bounds.founders)
  const committed = commit(leader)
  if (committed !== undefined)
    return move(
      'Commit',
      { ...world, chosen: new Map(world.chosen).set(logText(committed), monmapInLog(committed)) },
      committed,
    )
  if (leader.paxos.mode !== 'leader.active' || lengthOf(leader) >= bounds.maxVersion) return []
  const old = monmapInLog(leader)
  return bounds.monmaps.flatMap((members) => {
    const changes = bounds.monitors.filter((m) => members.includes(m) !== membersOf(old).includes(m)).length
    return changes > 1 ? [] : move('Propose', world, propose(leader, monmapOf(old.epoch + changes, members)))
  })
}

const restarted = memoized((state) => stillProviding(started(indexOf(state), state.store), state))

/** A restart on the store as it is, and with each monmap that an earlier sync may have saved. */
const restarts = (world: World, state: MonitorState, { founders }: MembershipBounds): Moves => {
  const [first, last] = [storedEpochOf(state), state.monmap.epoch]
  if (first === last && state.sync.requester === undefined) return []
  const seed = transactionOf([put('mkfs', 'monmap', monMapBytes(monmapOf(0, founders)))])
  const hasOnlyAccepted = lengthOf(state) === 0 && state.paxos.stored.accepted !== undefined
  const stopped = hasOnlyAccepted ? withoutSyncMarker({ ...state, store: state.store.apply(seed) }) : state
  const withSaved = (map: MonMap): MonitorState => {
    const ops = ['latest_monmap', 'temp_newer_monmap'].map((key) => put('mon_sync', key, monMapBytes(map)))
    return { ...state, store: stopped.store.apply(transactionOf(ops)) }
  }
  const maps = [monmapOf(0, founders), ...world.chosen.values()].filter(
    ({ epoch }) => first <= epoch && epoch <= last,
  )
  return [stopped, ...maps.map(withSaved)].flatMap((before) => move('Restart', world, restarted(before)))
}

const maySyncFrom = (state: MonitorState, peer: MonitorState): boolean =>
  lengthOf(state) < lengthOf(peer) && admits(state, peer)

const peerMoves = (world: World, state: MonitorState, peer: MonitorState): Moves => [
  ...move('EndAbstention', world, endAbstention(state, peer)),
  ...move('TakeMonmap', world, takeMonmap(state, peer)),
  ...(state === peer ? [] : move('Accept', world, accept(state, peer))),
  ...(providerOf(state) === indexOf(peer) ? move('SyncFinish', world, finishSync(state, peer)) : []),
  ...(state.sync.requester === undefined && maySyncFrom(state, peer)
    ? move('Learn', world, (leads(peer, state) ? learnFromLeader : syncOneValue)(state, peer))
    : []),
]

/** For `JoinAsNew` the code also waits until the peons have the monmap in their logs, so they reply as after their leader's commits. */
const upToDate = (world: World, peon: MonitorState): MonitorState => {
  const leader = world.mon.find((state) => leads(state, peon) && lengthOf(peon) < lengthOf(state))
  return leader === undefined ? peon : upToDate(world, learnFromLeader(peon, leader))
}

/** What a monitor starts as with a new store: as a founder, and when its store is made from the monmap of an existing cluster. */
interface NewMonitor {
  readonly empty: MonitorState
  readonly wiped: MonitorState
}

/** The stores with each prefix of a monitor's log, and without promises. */
const earlierStores = (state: MonitorState, from: MonitorState): readonly StoreView[] => [
  from.store,
  ...(lengthOf(from) < lengthOf(state) ? earlierStores(state, syncOneValue(from, state)) : []),
]

const rolledBack = memoized((state, empty) =>
  earlierStores(state, empty).map((store) => started(indexOf(state), store)),
)
const withDamage = memoized((state, empty) =>
  earlierStores(state, empty)
    .slice(1)
    .map((store) => started(indexOf(state), damaged(store))),
)

const faultMoves = (world: World, state: MonitorState, { empty, wiped }: NewMonitor, kind: string): Moves => {
  const isEmpty = monitorText(state) === monitorText(empty)
  switch (kind) {
    case 'sync':
      return world.mon
        .filter((peer) => maySyncFrom(state, peer))
        .flatMap((peer) => move('SyncStart', world, beginFullSync(state, peer)))
    case 'wipe':
      return isEmpty ? [] : move('Wipe', world, wiped)
    case 'damage':
      return withDamage(state, empty).flatMap((next) => move('Damage', world, next))
    case 'rollback':
      return isEmpty ? [] : rolledBack(state, empty).flatMap((next) => move('RollBack', world, next))
    default:
      throw new Error(`the fault "${kind}" cannot be compared`)
  }
}

export const membershipCode = (bounds: MembershipBounds): Code<World> => {
  const { monitors, founders, maxFaults } = bounds
  const created = monitors.map((m) => ({
    empty: started(m, recreated(monmapOf(0, founders))),
    wiped: started(m, recreated(monmapOf(1, founders))),
  }))
  // Monitors that are alike become one object, so that the results of their handlers are cached.
  const known = new Map<string, MonitorState>()
  const shared = memoized((state) => {
    const text = detailedText(state)
    const first = known.get(text) ?? state
    known.set(text, first)
    return first
  })
  const movesOf = (world: World, state: MonitorState, m: number): Moves => [
    ...(state.phase === 'leader' ? leaderMoves(world, state, bounds) : []),
    ...world.mon.flatMap((peer) => peerMoves(world, state, peer)),
    ...restarts(world, state, bounds),
    ...move(
      'JoinAsNew',
      world,
      joinAsNew(
        state,
        world.mon.map((peer) => (peer === state ? peer : upToDate(world, peer))),
      ),
    ),
    ...(world.faults < maxFaults ? bounds.faults : []).flatMap((kind) =>
      faultMoves({ ...world, faults: world.faults + 1 }, state, expectDefined(created[m], 'a monitor'), kind),
    ),
  ]
  return {
    initial: {
      mon: created.map(({ empty, wiped }, m) => (founders.includes(m) ? empty : wiped)),
      quorums: [],
      chosen: new Map(),
      faults: 0,
    },
    textOf: ({ mon, quorums, chosen, faults }) =>
      clusterText(
        mon.map((state) => monitorText(state)),
        quorums,
        [...chosen.keys()],
        faults,
      ),
    successors: (world) =>
      [...elections(world, bounds), ...world.mon.flatMap((state, m) => movesOf(world, state, m))].map(
        ([action, next]) => [action, { ...next, mon: next.mon.map((state) => shared(state)) }],
      ),
  }
}
