/**
 * Checks the trace lines in which a store changes outside Paxos: it is synced from another monitor, or emptied before a full sync.
 *
 * A StoreReplaced line gives the last version of the synced store; a StoreDropped line means that everything except the promises was
 * deleted. Both changes are on disk before the monitor sends anything after them.
 *
 * Source: ceph src/mon/Monitor.cc sync_start, handle_sync_chunk, sync_finish; src/monitor/commit/sync.
 */
import { put, putU64, type Op } from '#ceph/store/transaction.ts'
import type { LineResult } from '#conformance/trace/walk.ts'
import { loadPaxos, PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { projectPaxos } from '#consensus/paxos/trace.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { dropOps } from '#monitor/commit/sync/drop.ts'
import { itemAt, withItem, withWrite, type TracedMonitor, type TracedPaxos } from './traced.ts'
import { unify, type Names, type Comparison } from './unify.ts'

const compareStates = (
  names: Names,
  ...pairs: readonly (readonly [path: string, model: TracedMonitor['state'], trace: unknown])[]
): Comparison =>
  pairs.reduce<Comparison>(
    (comparison, [path, model, trace]) => unify(comparison, path, projectPaxos(model), trace),
    {
      names,
      problems: [],
      fieldCount: 0,
    },
  )

/**
 * Returns the monitor with `ops` applied to its store. The process uses the new store at once, and the store is on disk before any later
 * message is sent.
 */
const withStore = (monitor: TracedMonitor, ops: readonly Op[]): TracedMonitor => {
  const written = withWrite(monitor, ops, true)
  return { ...written, state: loadPaxos(written.view) }
}

const resultOf = (
  world: TracedPaxos,
  node: number,
  syncedMonitor: TracedMonitor,
  { names, problems, fieldCount }: Comparison,
): LineResult<TracedPaxos> =>
  problems.length > 0
    ? { _tag: 'Rejects', reason: problems.join('; ') }
    : {
        _tag: 'Fits',
        worlds: [{ ...world, nodes: withItem(world.nodes, node, syncedMonitor), names }],
        fieldCount,
      }

/** Applies a StoreReplaced line. Another monitor must have committed all versions of the synced store. */
export const applyStoreReplaced = (
  world: TracedPaxos,
  line: TraceLine,
  node: number,
): LineResult<TracedPaxos> => {
  const monitor = itemAt(world.nodes, node)
  const last = Number(line.after['lastCommitted'])
  const hasProvider = world.nodes.some(
    ({ state }, other) => other !== node && state.stored.lastCommitted >= last,
  )
  const newest = world.log.get(last)
  if (!hasProvider || newest === undefined || last < monitor.state.stored.lastCommitted)
    return { _tag: 'Rejects', reason: 'no other monitor has such a store' }
  const values = world.log.getRange(Number(newest.first), last, true)
  const syncedMonitor = withStore(monitor, [
    ...dropOps(monitor.state.stored),
    ...values.map(([v, { value }]) => put(PAXOS_PREFIX, String(v), value)),
    putU64(PAXOS_PREFIX, 'first_committed', newest.first),
    putU64(PAXOS_PREFIX, 'last_committed', BigInt(last)),
  ])
  const comparison = compareStates(
    world.names,
    ['before', monitor.state, line.before],
    ['after', syncedMonitor.state, line.after],
  )
  return resultOf(world, node, syncedMonitor, comparison)
}

/**
 * Applies a StoreDropped line. The model's store is already empty when an earlier sync was interrupted; the line's
 * `before` then shows the partially synced store, which the model does not track, and is not compared.
 */
export const applyStoreDropped = (
  world: TracedPaxos,
  line: TraceLine,
  node: number,
): LineResult<TracedPaxos> => {
  const monitor = itemAt(world.nodes, node)
  const syncedMonitor = withStore(monitor, dropOps(monitor.state.stored))
  const isEmpty = monitor.state.stored.lastCommitted === 0n && monitor.state.stored.accepted === undefined
  const before = isEmpty ? [] : [['before', monitor.state, line.before] as const]
  return resultOf(
    world,
    node,
    syncedMonitor,
    compareStates(world.names, ...before, ['after', syncedMonitor.state, line.after]),
  )
}
