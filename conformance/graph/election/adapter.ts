/**
 * The election's adapter for the trace checker (trace/walk.ts): finds the cluster states (worlds) to which a trace line can lead.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { Adapter, LineResult } from '#conformance/trace/walk.ts'
import type { ElectionState } from '#consensus/election/state.ts'
import { electionStep } from '#consensus/election/step.ts'
import { toTraceArgs, toTraceOutputs, projectElection } from '#consensus/election/trace.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { UNTRACED } from '#consensus/trace/ranks.ts'
import type { Successor } from '#toolkit/report/page-data.ts'
import { DAMAGE_NOT_TRACED, startsDamaged } from '../membership/rules.ts'
import { indexedStep, rankedEvent, type Ranks, ranksOf } from './ranks.ts'
import { worldText } from './text.ts'
import {
  jsonText,
  isReceive,
  startsOfProcess,
  startsWithMessageAtHead,
  tracedScores,
  unsettledAfter,
  withLostMessages,
  withMonmap,
  withSenderScores,
  worldsAfterCrash,
  type TracedWorld,
} from './untraced.ts'
import {
  applyMove,
  eventOf,
  initialWorld,
  movesOf,
  type ElectionMove,
  type ElectionStep,
  type ElectionWorld,
} from './world.ts'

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

const moveOf = (line: TraceLine, { node, from, own }: Ranks): ElectionMove => {
  const { action, args } = line
  const scores = tracedScores(args, own.size)
  if (isReceive(action)) return { action, node, from, scores }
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
    return `no write of epoch ${jsonText(line.args['epoch'])} is under way${head?.kind === 'write' ? `, but one of ${head.epoch}` : ''}`
  if (line.action === 'ElectionTimeout' && mode !== 'candidate' && mode !== 'deferring')
    return `no timer runs in mode ${mode}`
  return null
}

/** Handles a message that the monitor refused before its election saw it: the model treats it as lost. */
const replayRefusedMessage = (
  world: ElectionWorld,
  line: TraceLine,
  { node, from }: Ranks,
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
        worlds: [withLostMessages(world, from, node, 1)],
        fieldCount: comparisons.reduce((sum, [, count]) => sum + count, 0),
      }
}

/** Runs the handlers on the line's event in this world, and compares the result with the line. */
const replayLine = (
  world: ElectionWorld,
  line: TraceLine,
  ranks: Ranks,
  step: ElectionStep,
): LineResult<ElectionWorld> => {
  const { node } = ranks
  const rejectionReason = whyImpossible(world, line, node)
  if (rejectionReason !== null) return { _tag: 'Rejects', reason: rejectionReason }
  const state = expectDefined(world.mon[node], 'a monitor')
  if (line.action === 'LoseMessage') return replayRefusedMessage(world, line, ranks, state)
  const move = moveOf(line, ranks)
  const stepResult = E.tryCatch(() => {
    const event = rankedEvent(eventOf(world, move), ranks)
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
        worlds:
          line.action === 'Shutdown'
            ? worldsAfterCrash(world, node)
            : [applyMove(world, move, indexedStep(step, ranks))],
        fieldCount: comparisons.reduce((sum, [, count]) => sum + count, 0),
      }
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
      const rankAndSize = ranksOf(line, rankOf).own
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

/** Why a line is outside the model; null when it is inside. */
const whyOutOfModel = (line: TraceLine, { from, own: { size } }: Ranks): string | null => {
  if (!ELECTION_ACTIONS.includes(line.action)) return `no action is called ${line.action}`
  if (from === UNTRACED) return `the trace of rank ${jsonText(line.args['from'])} is missing`
  if (startsDamaged(line)) return DAMAGE_NOT_TRACED
  if (line.monmap === undefined && line.after['mode'] !== 'down' && line.after['size'] !== size)
    return `the monmap has ${jsonText(line.after['size'])} monitors, the model ${size}`
  return null
}

/** The steps that a monitor can take in this world: its local actions, and receiving the next message from each peer. */
const successors = (
  world: ElectionWorld,
  line: TraceLine,
  ranks: Ranks,
  step: ElectionStep,
): readonly Successor[] => {
  const { node, indexes, own } = ranks
  const state = expectDefined(world.mon[node], 'a monitor')
  const steps = movesOf(world, [tracedScores(line.args, own.size)])
    .filter((move) => move.node === node && move.action !== 'LoseConnection')
    .filter((move) => !('from' in move) || indexes.includes(move.from))
    .map((move): Successor => {
      const event = rankedEvent(eventOf(world, move), ranks)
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
 * The adapter for the election; `rankOf` numbers the monitors, and gives their ranks in lines without a monmap.
 *
 * The state space is that of the production handlers, without bounds. Within bounds it equals TLC's state graph,
 * node for node and edge for edge (test/java/conformance/graph/election.test.cpu.ts).
 */
export const electionAdapter = (
  rankOf: ReadonlyMap<string, number>,
  step: ElectionStep = electionStep,
): Adapter<TracedWorld> => {
  const size = rankOf.size
  return {
    machine: 'election',
    initial: { world: initialWorld(size), unsettled: new Map(), started: new Map() },
    textOf: ({ world, unsettled }) => `${worldText(world)}\nunsettled ${jsonText([...unsettled].sort())}`,
    successors: ({ world }, line) => successors(world, line, ranksOf(line, rankOf), step),
    accept: (before, line, mayAssumeLoss) => {
      const ranks = ranksOf(line, rankOf)
      const reason = whyOutOfModel(line, ranks)
      if (reason !== null) return { _tag: 'OutOfModel', reason }
      const traced = withMonmap(before, line, ranks)
      const starts =
        line.action === 'Restart'
          ? startsOfProcess(traced.world, line, ranks.node)
          : startsWithMessageAtHead(traced, line, ranks, mayAssumeLoss)
      if (starts.length === 0)
        return { _tag: 'Rejects', reason: 'no such message is in flight, or others are queued ahead of it' }
      const reasons: string[] = []
      const worlds: TracedWorld[] = []
      let fieldCount = 0
      for (const { world, consumed } of starts) {
        const result = replayLine(withSenderScores(traced, world, line, ranks), line, ranks, step)
        if (result._tag !== 'Fits') reasons.push(result.reason)
        else {
          fieldCount = result.fieldCount
          const unsettled = unsettledAfter(traced, line, ranks, consumed)
          worlds.push(...result.worlds.map((next) => ({ ...traced, world: next, unsettled })))
        }
      }
      return worlds.length > 0
        ? { _tag: 'Fits', worlds, fieldCount }
        : { _tag: 'Rejects', reason: reasons.join('; or ') }
    },
  }
}
