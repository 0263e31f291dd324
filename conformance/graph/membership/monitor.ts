/** One monitor for the comparison with spec/MonMembership.tla: a production state with its store, on which single handlers are run. */
import { expectDefined } from '#base/assert.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { NO_CHANGES, withChanges } from '#ceph/store/changes.ts'
import { put, putU64, transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { loadPaxos } from '#consensus/paxos/state.ts'
import { reloadPaxos } from '#monitor/commit/paxos.ts'
import { refreshServices } from '#monitor/commit/refresh.ts'
import type { MonitorState, Owner } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { beginTermOp } from '#monitor/quorum/admission/history.ts'
import { NO_QUORUM } from '#monitor/quorum/quorum.ts'
import { start } from '#monitor/start.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { monitorOf } from '#tools/harness/simulated/simulated-mon.ts'
import { addrsOf, monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'
import { valueNumberOp } from '../paxos/value.ts'
import { valueNumber } from './value.ts'

export const STAMP = stampAt(Date.UTC(2027, 0))

const NAMES = ['a', 'b', 'c', 'd', 'e']
/** A peer's connection has the number of that peer. */
const CONNECTIONS = new Map(NAMES.map((_, m) => [m, { ...monPeer(m), resets: 0 }]))

const nameOf = (m: number): string => expectDefined(NAMES[m], `monitor ${m}`)
export const indexOf = ({ config }: MonitorState): number => NAMES.indexOf(config.name)
export const membersOf = ({ ranks }: MonMap): readonly number[] => ranks.map((name) => NAMES.indexOf(name))

/** The founders' monmap has epoch 0, as in a store that has committed nothing; the specification counts from 1. */
export const monmapOf = (epoch: number, members: readonly number[]): MonMap => ({
  ...initialMonMap(
    FSID,
    members.map((m) => monInfo(nameOf(m), addrsOf(m))),
    UTIME_ZERO,
  ),
  epoch,
})

/** The value with which a leader commits `monmap`, which may be the current one. */
export const valueOf = ({ store, quorum }: MonitorState, monmap: MonMap): Buffer =>
  transactionBytes(
    transactionOf([
      valueNumberOp(valueNumber(quorum.epoch, membersOf(monmap))),
      beginTermOp(store, BigInt(quorum.epoch), {}),
      put('monmap', String(monmap.epoch), monMapBytes(monmap)),
      putU64('monmap', 'last_committed', BigInt(monmap.epoch)),
    ]),
  )

export const outside = (state: MonitorState): MonitorState => ({
  ...state,
  phase: 'probing',
  quorum: NO_QUORUM,
  paxos: loadPaxos(state.store),
})

export type Handler = (turn: Turn<Owner>) => void

/** Runs a handler, and returns the state and the messages. Of its tasks, those that reload the store or end the quorum are run too. */
export const run = (
  state: MonitorState,
  handler: Handler,
): { state: MonitorState; sent: readonly Message[] } => {
  const turn = new Turn<Owner>(state, STAMP)
  handler(turn)
  for (let task = turn.nextTask(); task !== undefined; task = turn.nextTask())
    if (task._tag === 'StoreChanged') reloadPaxos(turn, task.action)
    else if (task._tag === 'Refresh') refresh(turn)
    else if (task._tag === 'Bootstrap') turn.update(outside(turn.state))
  const sent = turn.effects.flatMap((effect) =>
    effect._tag === 'Send' || effect._tag === 'SendToMon' ? [effect.message] : [],
  )
  return { state: { ...turn.state, writes: [] }, sent }
}

const MONMAP_CHANGED = withChanges(NO_CHANGES, [putU64('monmap', 'last_committed', 0n)])

/** Reloads the monmap, the only service that the values change. */
export const refresh: Handler = (turn) => {
  turn.update({ unread: MONMAP_CHANGED })
  refreshServices(turn, { _tag: 'Refresh', then: undefined })
}

/** Starts a process on `store`, with a connection to every peer. */
export const started = (m: number, store: StoreView): MonitorState => {
  const state = monitorOf(nameOf(m), m, store, { startedMs: STAMP.now })
  return run({ ...state, monConnections: CONNECTIONS, hasEverJoined: true, hasAdoptedMonmap: true }, start)
    .state
}

/** Caches a function of monitors' states: most cluster states share their monitors with others. */
export const memoized = <Result>(
  compute: (first: MonitorState, second: MonitorState) => Result,
): ((first: MonitorState, second?: MonitorState) => Result) => {
  const cache = new WeakMap<MonitorState, WeakMap<MonitorState, readonly [Result]>>()
  return (first, second = first) => {
    const results = cache.get(first) ?? new WeakMap<MonitorState, readonly [Result]>()
    const result = results.get(second) ?? [compute(first, second)]
    cache.set(first, results.set(second, result))
    return result[0]
  }
}
