/**
 * The election's adapter for the trace checker (trace/walk.ts): finds the cluster states (worlds) to which a trace line can lead.
 *
 * Two kinds of steps appear in no trace, and are tried when the next line needs them: the crash of a process before its restart,
 * with or without its pending writes on disk; and the loss of messages on a connection, if one of its ends has crashed since a
 * message last arrived on it.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '../../src/base/assert.ts'
import { toTraceArgs, toTraceOutputs, projectElection } from '../../src/election/trace.ts'
import { equalScores, type Scores } from '../../src/election/scores.ts'
import type { ElectionState } from '../../src/election/state.ts'
import { electionStep } from '../../src/election/step.ts'
import type { Successor } from '../../src/report/page-data.ts'
import { worldText } from './text.ts'
import {
  applyMove,
  eventOf,
  initialWorld,
  movesOf,
  type ElectionMessage,
  type ElectionMove,
  type ElectionStep,
  type ElectionWorld,
} from './world.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import type { Adapter, LineResult } from '../trace/walk.ts'

/** A cluster state, and the connections on which messages may have been lost. */
export interface TracedWorld {
  readonly world: ElectionWorld
  /**
   * Connections `from>to` of which one end has restarted, while no message sent since then has arrived. The value is the
   * number of messages that are still in flight from before the restart.
   */
  readonly unsettled: ReadonlyMap<string, number>
  /** Monitors that have run. Messages to a monitor that has never run stay queued until its first start. */
  readonly started: ReadonlySet<number>
}

/** Every action that a trace of the election can hold. */
export const ELECTION_ACTIONS: readonly string[] = [
  'Restart',
  'Shutdown',
  'EpochPersisted',
  'Bootstrap',
  'StartElection',
  'StandaloneVictory',
  'ReceivePropose',
  'ReceiveAck',
  'ReceiveVictory',
  'ElectionTimeout',
  'LoseMessage',
]

const jsonText = (value: unknown): string => JSON.stringify(value)

/** Compares two objects. Returns a description of each differing field, and the number of compared fields. */
const compareFields = (
  what: string,
  expected: Readonly<Record<string, unknown>>,
  found: Readonly<Record<string, unknown>>,
): readonly [readonly string[], number] => {
  const names = [...new Set([...Object.keys(expected), ...Object.keys(found)])]
  const differing = names.filter((name) => jsonText(expected[name]) !== jsonText(found[name]))
  return [
    differing.map(
      (name) => `${what}.${name} is ${jsonText(found[name])}, the model has ${jsonText(expected[name])}`,
    ),
    names.length,
  ]
}

/** Converts a list to an object keyed by index, so that it can be compared item by item. */
const indexedItems = (items: readonly unknown[]): Readonly<Record<string, unknown>> =>
  Object.fromEntries(items.map((item, index) => [String(index), item]))

/** The possible worlds after `node` crashes: none, some or all of its pending writes are on disk. */
const worldsAfterCrash = (world: ElectionWorld, node: number): readonly ElectionWorld[] => {
  const writes = expectDefined(world.outbox[node], 'an outbox').filter(({ kind }) => kind === 'write').length
  return Array.from({ length: writes + 1 }, (_, done) => applyMove(world, { action: 'Shutdown', node, done }))
}

/** The world after the first `count` messages of a queue were lost. */
const withLostMessages = (world: ElectionWorld, from: number, to: number, count: number): ElectionWorld => ({
  ...world,
  net: world.net.map((queues, a) =>
    a === from ? queues.map((queue, b) => (b === to ? queue.slice(count) : queue)) : queues,
  ),
})

/** The receive action of the message that the line removes from a queue, whether the monitor handled or refused it; otherwise null. */
const receiveActionOf = (line: TraceLine): keyof typeof messageKind | null => {
  const action = line.action === 'LoseMessage' ? String(line.args['of']) : line.action
  return isReceive(action) ? action : null
}

const messageKind = { ReceivePropose: 'propose', ReceiveAck: 'ack', ReceiveVictory: 'victory' } as const
const isReceive = (action: string): action is keyof typeof messageKind => action in messageKind

/** A world in which a line may begin: the current world, or the world after steps that no trace shows. */
interface Start {
  readonly world: ElectionWorld
  /** The number of messages that the line removes from the queue: the received message, and those lost before it. */
  readonly consumed: number
}

/**
 * The starting worlds in which the received message is at the head of its queue. Earlier messages may be lost only on an unsettled
 * connection, and only if `mayAssumeLoss` is set or the head of the queue equals the received message: a repeated proposal equals the
 * original, and either may have arrived.
 */
const startsWithMessageAtHead = (
  { world, unsettled }: TracedWorld,
  line: TraceLine,
  node: number,
  mayAssumeLoss: boolean,
): readonly Start[] => {
  const receive = receiveActionOf(line)
  if (receive === null) return [{ world, consumed: 0 }]
  const from = Number(line.args['from'])
  const kind = messageKind[receive]
  const queue = world.net[from]?.[node] ?? []
  const isReceived = (message: ElectionMessage): boolean =>
    message.kind === kind &&
    message.epoch === line.args['epoch'] &&
    (kind !== 'victory' || jsonText(message.quorum) === jsonText(line.args['quorum']))
  const first = queue.findIndex(isReceived)
  const mayLose = unsettled.has(`${from}>${node}`)
  return queue.flatMap((message, at): readonly Start[] => {
    if (!isReceived(message) || (at > 0 && !(mayLose && (mayAssumeLoss || first === 0)))) return []
    return [{ world: withLostMessages(world, from, node, at), consumed: at + 1 }]
  })
}

/** The connectivity scores that the monitor read. A trace includes them only when they are not all equal. */
const tracedScores = ({ scores }: TraceLine['args'], size: number): Scores =>
  Array.isArray(scores) ? scores.map(Number) : equalScores(size)

const moveOf = (line: TraceLine, node: number, size: number): ElectionMove => {
  const { action, args } = line
  const scores = tracedScores(args, size)
  if (isReceive(action)) return { action, node, from: Number(args['from']), scores }
  if (action === 'StartElection') return { action, node, scores }
  if (action === 'ElectionTimeout')
    return { action, node, hasEverJoined: args['hasEverJoined'] === true, scores }
  if (action === 'Shutdown') return { action, node, done: 0 }
  return { action: action as 'Restart' | 'EpochPersisted' | 'Bootstrap', node }
}

/** Why the line's action is impossible in this world; null when it is possible. */
const whyImpossible = (world: ElectionWorld, line: TraceLine, node: number): string | null => {
  const mode = expectDefined(world.mon[node], 'a monitor').mode
  const head = world.outbox[node]?.[0]
  if (line.action === 'Restart' && line.args['persistedEpoch'] !== world.disk[node])
    return `it reads epoch ${jsonText(line.args['persistedEpoch'])}, its store holds ${world.disk[node] ?? 0}`
  if (line.action !== 'Restart' && mode === 'down') return 'the process is not running'
  if (line.action === 'EpochPersisted' && (head?.kind !== 'write' || head.epoch !== line.args['epoch']))
    return 'no such write is under way'
  if (line.action === 'ElectionTimeout' && mode !== 'candidate' && mode !== 'deferring')
    return `no timer runs in mode ${mode}`
  return null
}

/** Handles a message that the monitor refused before its election saw it: the model treats it as lost. */
const replayRefusedMessage = (
  world: ElectionWorld,
  line: TraceLine,
  node: number,
  state: ElectionState,
): LineResult<ElectionWorld> => {
  const projection = projectElection(state)
  const comparisons = [
    compareFields('before', projection, line.before),
    compareFields('after', projection, line.after),
  ]
  const problems = comparisons.flatMap(([differing]) => differing)
  return problems.length > 0 || line.out.length > 0
    ? { _tag: 'Rejects', reason: problems.join('; ') }
    : {
        _tag: 'Fits',
        worlds: [withLostMessages(world, Number(line.args['from']), node, 1)],
        fieldCount: comparisons.reduce((sum, [, count]) => sum + count, 0),
      }
}

/** Runs the handlers on the line's event in this world, and compares the result with the line. */
const replayLine = (
  world: ElectionWorld,
  line: TraceLine,
  node: number,
  step: ElectionStep,
): LineResult<ElectionWorld> => {
  const rejectionReason = whyImpossible(world, line, node)
  if (rejectionReason !== null) return { _tag: 'Rejects', reason: rejectionReason }
  const state = expectDefined(world.mon[node], 'a monitor')
  if (line.action === 'LoseMessage') return replayRefusedMessage(world, line, node, state)
  const move = moveOf(line, node, world.mon.length)
  const stepResult = E.tryCatch(() => {
    const event = eventOf(world, move)
    return { event, step: step(state, event) }
  }, String)
  if (E.isLeft(stepResult)) return { _tag: 'Rejects', reason: stepResult.left }
  const {
    event,
    step: [next, effects],
  } = stepResult.right
  const comparisons = [
    compareFields('args', toTraceArgs(event), line.args),
    compareFields('before', projectElection(state), line.before),
    compareFields('after', projectElection(next), line.after),
    compareFields('out', indexedItems(effects.flatMap(toTraceOutputs)), indexedItems(line.out)),
  ]
  const problems = comparisons.flatMap(([differing]) => differing)
  return problems.length > 0
    ? { _tag: 'Rejects', reason: problems.join('; ') }
    : {
        _tag: 'Fits',
        worlds: line.action === 'Shutdown' ? worldsAfterCrash(world, node) : [applyMove(world, move, step)],
        fieldCount: comparisons.reduce((sum, [, count]) => sum + count, 0),
      }
}

/** The unsettled connections after a line that took `consumed` messages off its queue. */
const unsettledAfter = (
  { world, unsettled, started }: TracedWorld,
  line: TraceLine,
  node: number,
  consumed: number,
): ReadonlyMap<string, number> => {
  const next = new Map(unsettled)
  if (receiveActionOf(line) !== null) {
    const connection = `${Number(line.args['from'])}>${node}`
    const remainingCount = (next.get(connection) ?? 0) - consumed
    if (remainingCount < 0) next.delete(connection)
    else next.set(connection, remainingCount)
  }
  if (line.action === 'Restart' && started.has(node))
    for (let other = 0; other < world.mon.length; other++) {
      next.set(`${other}>${node}`, world.net[other]?.[node]?.length ?? 0)
      next.set(`${node}>${other}`, world.net[node]?.[other]?.length ?? 0)
    }
  return next
}

/**
 * Selects a monitor's election lines and adapts them to the model.
 *
 * A process sets its rank and the size of the monmap when it begins to probe, not when it starts; in the model they are always set.
 * So both are filled in for a probing monitor, and a Bootstrap that changes nothing else is left out.
 */
export const electionLines = (
  lines: readonly TraceLine[],
  rankOf: ReadonlyMap<string, number>,
): readonly TraceLine[] =>
  lines
    .filter(({ machine }) => machine === 'election')
    .map((line) => {
      const rankAndSize = { rank: rankOf.get(line.node), size: rankOf.size }
      const withRankAndSize = (fields: TraceLine['before']): TraceLine['before'] =>
        fields['mode'] === 'probing' ? { ...fields, ...rankAndSize } : fields
      return {
        ...line,
        args: line.action === 'Restart' ? { ...line.args, ...rankAndSize } : line.args,
        before: withRankAndSize(line.before),
        after:
          line.action === 'Restart' || line.before['mode'] === 'probing'
            ? withRankAndSize(line.after)
            : line.after,
      }
    })
    .filter((line) => line.action !== 'Bootstrap' || jsonText(line.before) !== jsonText(line.after))

/** Why a line is outside the model of `size` monitors; null when it is inside. */
const whyOutOfModel = (line: TraceLine, size: number): string | null => {
  if (!ELECTION_ACTIONS.includes(line.action)) return `no action is called ${line.action}`
  if (line.after['mode'] !== 'down' && line.after['size'] !== size)
    return `the monmap has ${jsonText(line.after['size'])} monitors, the model ${size}`
  return null
}

/** The steps that a monitor can take in this world: its local actions, and receiving the next message from each peer. */
const successors = (
  world: ElectionWorld,
  line: TraceLine,
  node: number,
  step: ElectionStep,
): readonly Successor[] => {
  const state = expectDefined(world.mon[node], 'a monitor')
  const steps = movesOf(world, [tracedScores(line.args, world.mon.length)])
    .filter((move) => move.node === node && move.action !== 'LoseConnection')
    .map((move): Successor => {
      const event = eventOf(world, move)
      const [next, effects] = step(state, event)
      return {
        action: event._tag,
        args: toTraceArgs(event),
        after: projectElection(next),
        out: effects.flatMap(toTraceOutputs),
      }
    })
  // Remove duplicates: crashes that differ only in the writes on disk have the same description.
  return [...new Map(steps.map((successor) => [jsonText(successor), successor])).values()]
}

/**
 * The adapter for the election; `rankOf` gives the rank of each monitor's name.
 *
 * The state space is that of the production handlers, without bounds. Within bounds it equals TLC's state graph,
 * node for node and edge for edge (test/long/election/projection.test.ts).
 */
export const electionAdapter = (
  rankOf: ReadonlyMap<string, number>,
  step: ElectionStep = electionStep,
): Adapter<TracedWorld> => {
  const size = rankOf.size
  return {
    machine: 'election',
    initial: { world: initialWorld(size), unsettled: new Map(), started: new Set() },
    textOf: ({ world, unsettled }) => `${worldText(world)}\nunsettled ${jsonText([...unsettled].sort())}`,
    successors: ({ world }, line) =>
      successors(world, line, expectDefined(rankOf.get(line.node), `the rank of mon.${line.node}`), step),
    accept: (traced, line, mayAssumeLoss) => {
      const reason = whyOutOfModel(line, size)
      if (reason !== null) return { _tag: 'OutOfModel', reason }
      const node = expectDefined(rankOf.get(line.node), `the rank of mon.${line.node}`)
      const isUp = expectDefined(traced.world.mon[node], 'a monitor').mode !== 'down'
      const hasUntracedCrash = line.action === 'Restart' && isUp
      const starts = hasUntracedCrash
        ? worldsAfterCrash(traced.world, node).map((world): Start => ({ world, consumed: 0 }))
        : startsWithMessageAtHead(traced, line, node, mayAssumeLoss)
      if (starts.length === 0)
        return { _tag: 'Rejects', reason: 'no such message is in flight, or others are queued ahead of it' }
      const reasons: string[] = []
      const worlds: TracedWorld[] = []
      let fieldCount = 0
      for (const { world, consumed } of starts) {
        const result = replayLine(world, line, node, step)
        if (result._tag !== 'Fits') reasons.push(result.reason)
        else {
          fieldCount = result.fieldCount
          const unsettled = unsettledAfter(traced, line, node, consumed)
          const startedNodes = new Set(traced.started).add(node)
          worlds.push(...result.worlds.map((next) => ({ world: next, unsettled, started: startedNodes })))
        }
      }
      return worlds.length > 0
        ? { _tag: 'Fits', worlds, fieldCount }
        : { _tag: 'Rejects', reason: reasons.join('; or ') }
    },
  }
}
