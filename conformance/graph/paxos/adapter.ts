/**
 * The Paxos adapter for the trace checker (trace/walk.ts): the production handlers replay a trace, with placeholders for the values.
 *
 * The election's lines are used as well. A `Restart` means a new process, whose store is what the old one left on disk. A
 * won or lost election gives the quorum with which Paxos may start. Messages are in order on each connection; messages from an
 * epoch other than the receiver's are dropped before Paxos sees them. A "world" is the state of the model cluster.
 *
 * Each line must also keep the rules for monmaps and abstention, in membership/rules.ts.
 *
 * Before the check, trims.ts finds the proposed values that are trim transactions, from the versions that each value's commit deleted.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { rank } from '#base/brand.ts'
import type { Adapter, LineResult } from '#conformance/trace/walk.ts'
import type { PaxosStep } from '#consensus/paxos/effect.ts'
import { messageEvent, type PaxosEvent } from '#consensus/paxos/event.ts'
import { PAXOS_OPTIONS, paxosLog } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { toTraceArgs, toTraceOutputs, projectPaxos, valueFingerprint } from '#consensus/paxos/trace.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { indexesByRank, UNTRACED } from '#consensus/trace/ranks.ts'
import {
  DAMAGE_NOT_TRACED,
  isTermStart,
  lacksEvidence,
  membershipAfter,
  startsDamaged,
} from '../membership/rules.ts'
import { NOW_MS, localEvent, TIMER_OF } from './event.ts'
import { paxosNext } from './next.ts'
import { applyStoreDropped, applyStoreReplaced } from './store-sync.ts'
import {
  contradictsLog,
  itemAt,
  awaitedCount,
  initialTracedPaxos,
  logWith,
  nextValueNumber,
  worldsAfterRestart,
  withItem,
  withDurable,
  withValue,
  withWrite,
  type ElectionResult,
  type TracedMonitor,
  type TracedPaxos,
} from './traced.ts'
import { isTrim, NO_TRIMS, type Trims } from './trims.ts'
import { matchNames, unify, type Comparison } from './unify.ts'
import { proposedValue } from './value.ts'

/** Every action that a trace of Paxos can hold. */
export const PAXOS_ACTIONS: readonly string[] = [
  'LeaderInit',
  'PeonInit',
  'Restart',
  'Shutdown',
  'Propose',
  'BeginWritten',
  'CommitWritten',
  'RefreshDone',
  'HandleCollect',
  'HandleLast',
  'HandleBegin',
  'HandleAccept',
  'HandleCommit',
  'HandleLease',
  'HandleLeaseAck',
  'CollectTimeout',
  'AcceptTimeout',
  'LeaseAckTimeout',
  'LeaseRenewTimeout',
  'LeaseTimeout',
  'StoreReplaced',
  'StoreDropped',
]

const ELECTED_MODES: readonly unknown[] = ['leader', 'peon']

/** Applies an election line, which may give the quorum with which Paxos starts. */
const applyElectionLine = (world: TracedPaxos, line: TraceLine, node: number): LineResult<TracedPaxos> => {
  const { mode, epoch, leader, quorum } = line.after
  const elected: ElectionResult | null = ELECTED_MODES.includes(mode) ? { mode, epoch, leader, quorum } : null
  const nodes = withItem(world.nodes, node, { ...itemAt(world.nodes, node), elected })
  return { _tag: 'Fits', worlds: [{ ...world, nodes }], fieldCount: 0 }
}

interface StepInput {
  readonly world: TracedPaxos
  readonly event: PaxosEvent
}

const senderOf = (world: TracedPaxos, { args }: TraceLine, node: number): number =>
  itemAt(world.nodes, node).indexes[Number(args['from'])] ?? UNTRACED

/** Takes the received message off its queue. Messages of other epochs before it were dropped before Paxos saw them. */
const inputsForReceive = (world: TracedPaxos, line: TraceLine, node: number): readonly StepInput[] => {
  const from = senderOf(world, line, node)
  const queue = world.net[from]?.[node] ?? []
  const termEpoch = itemAt(world.nodes, node).state.term.epoch
  const index = queue.findIndex(({ message }) => message.epoch === termEpoch)
  const sent = queue[index]
  if (sent === undefined) return []
  const event = messageEvent(rank(Number(line.args['from'])), sent.message, Buffer.alloc(0), NOW_MS)
  if (event._tag !== line.action) return []
  const net = withItem(world.net, from, withItem(itemAt(world.net, from), node, queue.slice(index + 1)))
  const nodes = withItem(world.nodes, from, withDurable(itemAt(world.nodes, from), sent.writeCount))
  return [{ world: { ...world, net, nodes }, event }]
}

const isEqual = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right)

/** Whether the term that the line begins equals the result of the monitor's last election. */
const isElected = ({ elected }: TracedMonitor, { action, args }: TraceLine): boolean => {
  const { epoch, leader, quorum } = args
  return isEqual(elected, { mode: action === 'LeaderInit' ? 'leader' : 'peon', epoch, leader, quorum })
}

const inputsForProposal = (world: TracedPaxos, line: TraceLine, trims: Trims): readonly StepInput[] => {
  const name = String(line.args['value'])
  const old = world.values.get(world.names.modelOf.get(name) ?? '')
  const value = old ?? proposedValue(nextValueNumber(world), trims.get(name))
  const worldWithValue = old === undefined ? withValue(world, valueFingerprint(value), value) : world
  const names = matchNames(worldWithValue.names, valueFingerprint(value), name)
  return names === null
    ? []
    : [{ world: { ...worldWithValue, names }, event: { _tag: 'Propose', value, now: NOW_MS } }]
}

const possibleInputs = (
  world: TracedPaxos,
  line: TraceLine,
  node: number,
  trims: Trims,
): readonly StepInput[] => {
  const { action, args } = line
  if (action === 'Propose') return inputsForProposal(world, line, trims)
  if (action.startsWith('Handle')) return inputsForReceive(world, line, node)
  const monitor = itemAt(world.nodes, node)
  if (isTermStart(line) && !isElected(monitor, line)) return []
  const event = localEvent(action, args, monitor.state, monitor.indexes.indexOf(node), monitor.indexes.length)
  if (event === undefined) return []
  if (action !== 'BeginWritten') return [{ world, event }]
  return [
    {
      world: { ...world, nodes: withItem(world.nodes, node, withDurable(monitor, awaitedCount(monitor))) },
      event,
    },
  ]
}

/** The cluster state after a step: the step's writes are queued, and its messages are in flight. */
const worldAfter = (world: TracedPaxos, node: number, [state, effects]: PaxosStep): TracedPaxos => {
  const hasTimedOut = effects.some((effect) => effect._tag === 'CallBootstrap' && effect.reason in TIMER_OF)
  let monitor: TracedMonitor = { ...itemAt(world.nodes, node), state, hasTimedOut }
  let queues = itemAt(world.net, node)
  for (const effect of effects)
    if (effect._tag === 'Store') monitor = withWrite(monitor, effect.ops, effect.durable)
    else if (effect._tag === 'Send') {
      const sent = { message: effect.message, writeCount: awaitedCount(monitor) }
      const to = monitor.indexes[effect.to] ?? UNTRACED
      if (to !== UNTRACED) queues = withItem(queues, to, [...itemAt(queues, to), sent])
    }
  const nodes = withItem(world.nodes, node, monitor)
  return { ...world, nodes, net: withItem(world.net, node, queues), log: logWith(world.log, monitor) }
}

const replay = ({ world, event }: StepInput, line: TraceLine, node: number): LineResult<TracedPaxos> => {
  const monitor = itemAt(world.nodes, node)
  if (monitor.hasTimedOut === true && monitor.state.mode !== 'electing' && event._tag !== 'Restart')
    return { _tag: 'Rejects', reason: 'only Restart can follow a timeout' }
  const context = { log: paxosLog(monitor.view), options: PAXOS_OPTIONS }
  const stepResult = E.tryCatch(() => stepPaxos(monitor.state, event, context), String)
  if (E.isLeft(stepResult)) return { _tag: 'Rejects', reason: stepResult.left }
  const paxosStep = stepResult.right
  const initialComparison: Comparison = { names: world.names, problems: [], fieldCount: 0 }
  const { names, problems, fieldCount } = [
    ['args', toTraceArgs(event), line.args] as const,
    ['before', projectPaxos(monitor.state), line.before] as const,
    ['out', paxosStep[1].flatMap(toTraceOutputs), line.out] as const,
    ['after', projectPaxos(paxosStep[0]), line.after] as const,
  ].reduce((comparison, [path, model, trace]) => unify(comparison, path, model, trace), initialComparison)
  if (problems.length > 0) return { _tag: 'Rejects', reason: problems.join('; ') }
  const next = worldAfter(world, node, paxosStep)
  return contradictsLog(next.log, itemAt(next.nodes, node))
    ? { _tag: 'Rejects', reason: 'another value has been committed for this version' }
    : { _tag: 'Fits', worlds: [{ ...next, names }], fieldCount }
}

// The text omits the matched value names: all candidate states have taken the same proposals, so they have the same names.
const textOf = ({ nodes, net, membership }: TracedPaxos): string =>
  [
    ...nodes.map(
      ({ state, writes, durableCount, elected }) =>
        `${JSON.stringify(projectPaxos(state))} ${durableCount}/${writes.length} writes ${JSON.stringify(elected)}`,
    ),
    `needs ${[...membership.members].map(([name, { needs }]) => `${name} ${needs}`).join()}`,
    ...net.flatMap((queues, from) =>
      queues.flatMap((queue, to) =>
        queue.map(
          ({ message }) =>
            `${from}>${to} ${JSON.stringify(toTraceArgs(messageEvent(rank(from), message, Buffer.alloc(0), NOW_MS)))}`,
        ),
      ),
    ),
  ].join('\n')

/** Explains why the line's event cannot occur in this cluster state. */
const whyImpossible = (world: TracedPaxos, line: TraceLine, node: number): string => {
  const { state, elected } = itemAt(world.nodes, node)
  if (line.action in TIMER_OF) return `no such timer runs in ${state.mode}`
  if (isTermStart(line))
    return `the term ${JSON.stringify(line.args)} does not match the result of the monitor's last election: ${JSON.stringify(elected)}`
  const from = Number(line.args['from'])
  const queue = world.net[senderOf(world, line, node)]?.[node] ?? []
  const [next] = queue.filter(({ message }) => message.epoch === state.term.epoch)
  return next === undefined
    ? `no message of epoch ${state.term.epoch} is under way from rank ${from}`
    : `the oldest message under way from rank ${from} is ${messageEvent(rank(from), next.message, Buffer.alloc(0), NOW_MS)._tag}`
}

/** The worlds that any of the results leads to; the first result if there are none. */
const anyOf = (results: readonly LineResult<TracedPaxos>[]): LineResult<TracedPaxos> => {
  const fits = results.filter((result) => result._tag === 'Fits')
  return fits[0] === undefined
    ? itemAt(results, 0)
    : { ...fits[0], worlds: fits.flatMap(({ worlds }) => worlds) }
}

const applyLine = (
  before: TracedPaxos,
  line: TraceLine,
  node: number,
  trims: Trims,
): LineResult<TracedPaxos> => {
  const membership = membershipAfter(before.membership, line, itemAt(before.nodes, node).state.stored)
  if (E.isLeft(membership)) return { _tag: 'Rejects', reason: membership.left }
  const world = { ...before, membership: membership.right }
  if (line.machine === 'election') return applyElectionLine(world, line, node)
  if (!PAXOS_ACTIONS.includes(line.action))
    return { _tag: 'OutOfModel', reason: `no action is called ${line.action}` }
  if (line.action === 'StoreReplaced') return applyStoreReplaced(world, line, node)
  if (line.action === 'StoreDropped') return applyStoreDropped(world, line, node)
  if (isTrim(line) && trims.size === 0)
    return {
      _tag: 'OutOfModel',
      reason: "versions are trimmed, but no leader's trace shows which proposals trimmed them",
    }
  const inputs = E.tryCatch(() => possibleInputs(world, line, node, trims), String)
  if (E.isLeft(inputs)) return { _tag: 'Rejects', reason: inputs.left }
  return inputs.right.length === 0
    ? { _tag: 'Rejects', reason: whyImpossible(world, line, node) }
    : anyOf(inputs.right.map((input) => replay(input, line, node)))
}

/** Checked without the handlers, which would agree with themselves. */
const acceptsWithoutSync = ({ out }: TraceLine): boolean => {
  const at = out.findIndex(({ kind }) => kind === 'ACCEPT')
  return at >= 0 && !out.slice(0, at).some(({ durable }) => durable === true)
}

/**
 * Creates the adapter for Paxos. `rankOf` numbers the monitors, and gives their ranks in lines without a monmap; `trims` are the trims in
 * the lines that will be checked.
 */
export const paxosAdapter = (
  rankOf: ReadonlyMap<string, number>,
  trims = NO_TRIMS,
): Adapter<TracedPaxos> => ({
  machine: 'paxos',
  initial: initialTracedPaxos(rankOf.size),
  textOf,
  successors: (world, line) =>
    paxosNext(world, expectDefined(rankOf.get(line.node), `the rank of mon.${line.node}`)),
  accept: (world, line) => {
    const node = expectDefined(rankOf.get(line.node), `the rank of mon.${line.node}`)
    if (startsDamaged(line)) return { _tag: 'OutOfModel', reason: DAMAGE_NOT_TRACED }
    if (lacksEvidence(world.membership, line))
      return { _tag: 'OutOfModel', reason: 'the line lacks the field store or monmap' }
    if (acceptsWithoutSync(line))
      return {
        _tag: 'Rejects',
        reason: 'it sends ACCEPT, but has not asked for an fsync before (durable is false, not true)',
      }
    if (line.machine === 'election' && line.action === 'Restart')
      return anyOf(
        worldsAfterRestart(world, node, line.store?.isEmpty === true).map((restarted) =>
          applyLine(restarted, line, node, trims),
        ),
      )
    if (!isTermStart(line)) return applyLine(world, line, node, trims)
    const monitor = { ...itemAt(world.nodes, node), indexes: indexesByRank(line, rankOf) }
    return applyLine({ ...world, nodes: withItem(world.nodes, node, monitor) }, line, node, trims)
  },
})
