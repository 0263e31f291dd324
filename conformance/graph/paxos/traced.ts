/**
 * The cluster state (the world) while a Paxos trace is checked: what each monitor has in memory, what it has written and how much of
 * that is known to be on disk, and the messages in flight.
 *
 * After a crash, the store has every write that is known to be durable, and any number of the writes after those. A write
 * is known to be durable when a message that waited for it has arrived, or when the trace shows its completion.
 */
import { expectDefined } from '#base/assert.ts'
import { version, type Version } from '#base/brand.ts'
import { BTree } from '#base/btree.ts'
import { transactionOf, type Op } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import { loadPaxos, PAXOS_PREFIX, type PaxosState } from '#consensus/paxos/state.ts'
import { acceptedTransaction, firstCommittedAfter } from '#consensus/paxos/value.ts'
import { type Membership, NO_MEMBERSHIP } from '../membership/rules.ts'
import { NO_NAMES, withoutName, type Names, type SharedMap } from './unify.ts'

/** The store after a write, and whether later messages wait for that write. */
interface Write {
  readonly view: StoreView
  readonly isDurable: boolean
}

/**
 * How many proposals and trimmed versions are remembered. An older value that appears again, as the accepted value of a
 * monitor that was down, is matched to a new placeholder.
 */
const REMEMBERED_MAX = 20_000

/** The result of an election, from its trace line. */
export interface ElectionResult {
  readonly mode: unknown
  readonly epoch: unknown
  readonly leader: unknown
  readonly quorum: unknown
}

export interface TracedMonitor {
  readonly state: PaxosState
  readonly view: StoreView
  /** The store that is known to be on disk, and the writes after it. */
  readonly base: StoreView
  readonly writes: readonly Write[]
  /** The number of the monitor's writes, across restarts, that precede `writes`. */
  readonly durableCount: number
  readonly elected: ElectionResult | null
  /** For each rank of its last term, the index of that monitor in `nodes`. */
  readonly indexes: readonly number[]
  /** Whether the monitor's last step was a timeout that ends its term. */
  readonly hasTimedOut?: boolean
}

/** A message in flight, and the number of its sender's writes that precede it, up to the last durable write. */
export interface SentMessage {
  readonly message: PaxosMessage
  readonly writeCount: number
}

/** A committed value, and the first committed version of a store after this value is applied. */
export interface ChosenValue {
  readonly value: Buffer
  readonly first: Version
}

export interface TracedPaxos {
  readonly nodes: readonly TracedMonitor[]
  readonly net: readonly (readonly (readonly SentMessage[])[])[]
  readonly names: Names
  /** The placeholder values, by their names in the model. */
  readonly values: SharedMap<string, Buffer>
  /** The names of the placeholder values, by proposal order, starting at 1. */
  readonly proposals: SharedMap<number, string>
  /** The values that any monitor has committed, by version. */
  readonly log: SharedMap<number, ChosenValue>
  readonly membership: Membership
}

/** The item at `index`, which must exist. */
export const itemAt = <A>(items: readonly A[], index: number): A =>
  expectDefined(items[index], `item ${index}`)

/** A copy of the array with one item replaced. */
export const withItem = <A>(items: readonly A[], index: number, item: A): readonly A[] =>
  items.map((old, i) => (i === index ? item : old))

const createMonitor = (view: StoreView, durableCount: number): TracedMonitor => ({
  state: loadPaxos(view),
  view,
  base: view,
  writes: [],
  durableCount,
  elected: null,
  indexes: [],
})

/** The world before any monitor has started. */
export const initialTracedPaxos = (size: number): TracedPaxos => ({
  nodes: Array.from({ length: size }, () => createMonitor(StoreView.empty, 0)),
  net: Array.from({ length: size }, () => Array.from({ length: size }, () => [])),
  names: NO_NAMES,
  values: new BTree(),
  proposals: new BTree(),
  log: new BTree(),
  membership: NO_MEMBERSHIP,
})

/** The monitor after one more write. */
export const withWrite = (monitor: TracedMonitor, ops: readonly Op[], isDurable: boolean): TracedMonitor => {
  const view = monitor.view.apply(transactionOf(ops))
  return { ...monitor, view, writes: [...monitor.writes, { view, isDurable }] }
}

/** The number of writes that must be on disk before a message that is sent now may leave. */
export const awaitedCount = ({ durableCount, writes }: TracedMonitor): number =>
  durableCount + writes.findLastIndex(({ isDurable }) => isDurable) + 1

/** Returns the monitor with its first `count` writes marked as being on disk. */
export const withDurable = (monitor: TracedMonitor, count: number): TracedMonitor => {
  const newDurableCount = count - monitor.durableCount
  if (newDurableCount <= 0) return monitor
  return {
    ...monitor,
    base: itemAt(monitor.writes, newDurableCount - 1).view,
    writes: monitor.writes.slice(newDurableCount),
    durableCount: count,
  }
}

/**
 * The worlds after the process of `node` has died and another has started on its store, or on an empty one. Messages to the dead process
 * are kept: the new process joins only later epochs, and drops them.
 */
export const worldsAfterRestart = (
  world: TracedPaxos,
  node: number,
  isEmpty: boolean,
): readonly TracedPaxos[] => {
  const { base, writes, durableCount } = itemAt(world.nodes, node)
  return (isEmpty ? [StoreView.empty] : [base, ...writes.map(({ view }) => view)]).map((disk) => ({
    ...world,
    nodes: withItem(world.nodes, node, createMonitor(disk, durableCount + writes.length)),
  }))
}

/** The number of the next placeholder value. */
export const nextValueNumber = ({ proposals }: TracedPaxos): number => (proposals.maxKey() ?? 0) + 1

/** The world with one more placeholder value. */
export const withValue = (world: TracedPaxos, name: string, value: Buffer): TracedPaxos => {
  const number = nextValueNumber(world)
  const old = world.proposals.get(number - REMEMBERED_MAX)
  const proposals = world.proposals.with(number, name)
  const values = world.values.with(name, value)
  if (old === undefined) return { ...world, proposals, values }
  proposals.delete(number - REMEMBERED_MAX)
  values.delete(old)
  return { ...world, proposals, values, names: withoutName(world.names, old) }
}

/** `OneValue`: whether another value has been committed for the last version of this monitor. */
export const contradictsLog = (log: TracedPaxos['log'], { state, view }: TracedMonitor): boolean => {
  const last = Number(state.stored.lastCommitted)
  const value = view.get(PAXOS_PREFIX, String(last))
  return value !== undefined && log.get(last)?.value.equals(value) === false
}

/** The log, extended by the versions that only this monitor has committed. */
export const logWith = (log: TracedPaxos['log'], { state, view }: TracedMonitor): TracedPaxos['log'] => {
  const [last, logged] = [Number(state.stored.lastCommitted), log.maxKey() ?? 0]
  if (last <= logged) return log
  const extendedLog = log.clone()
  for (let v = logged + 1; v <= last; v++) {
    const value = expectDefined(view.get(PAXOS_PREFIX, String(v)), `version ${v}, which was just committed`)
    const before = extendedLog.get(v - 1)?.first ?? version(1n)
    extendedLog.set(v, { value, first: firstCommittedAfter(acceptedTransaction(value).ops, before) })
  }
  extendedLog.deleteRange(0, Number(state.stored.firstCommitted) - REMEMBERED_MAX, false)
  return extendedLog
}
