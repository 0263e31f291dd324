/**
 * The trace checker. It walks a trace through a model's state space, and tracks the candidates: all states in which the cluster can be. A
 * state of the whole cluster is called a world. A line is one event of one monitor, and is taken when the model accepts it.
 *
 * The lines of each process are in order. Between processes, any order is valid in which every message is received after
 * it was sent, so no clock is needed. Handlers of different monitors affect each other only through messages. So taking a
 * line that fits never prevents another from fitting, and the walk never backtracks. A line that fits only if messages
 * were lost is taken only when no other monitor's next line fits without that assumption.
 *
 * Verdicts: `conforms`; `violates`, with the lines accepted so far and what each monitor could have done instead; `outOfModel`,
 * when the trace has a step that the model does not cover. `outOfModel` never counts as a pass.
 */
import { expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Successor } from '#toolkit/report/page-data.ts'

/** The result of applying a line to a world: the worlds to which the line leads, or why the line is impossible. */
export type LineResult<World> =
  | { readonly _tag: 'Fits'; readonly worlds: readonly World[]; readonly fieldCount: number }
  | { readonly _tag: 'Rejects'; readonly reason: string }
  | { readonly _tag: 'OutOfModel'; readonly reason: string }

/** The interface through which the checker uses the model of one state machine, the election or Paxos. */
export interface Adapter<World> {
  /** The machine whose actions are counted; the walk may also include lines of the other machine. */
  readonly machine: TraceLine['machine']
  readonly initial: World
  /** A canonical text: two worlds have equal texts exactly when they are equal. */
  readonly textOf: (world: World) => string
  /** Applies a line to a world. With `mayAssumeLoss`, the model may assume that earlier messages were lost, which no trace shows. */
  readonly accept: (world: World, line: TraceLine, mayAssumeLoss: boolean) => LineResult<World>
  /** The steps that the line's monitor could take in this world instead of the rejected `line`. */
  readonly successors: (world: World, line: TraceLine) => readonly Successor[]
  /** Called, in order, for each transition that an accepted line causes from a candidate world. */
  readonly onEdge?: (before: World, line: TraceLine, after: World) => void
}

/** A monitor's next line and why it was rejected, at the point where the check stopped. */
export interface RejectedLine {
  readonly line: TraceLine
  readonly reason: string
  readonly successors: readonly Successor[]
}

export interface WalkReport {
  readonly verdict: 'conforms' | 'violates' | 'outOfModel'
  /** For a violation: the last lines taken, then each monitor's next line with the reason why it was rejected. */
  readonly explanation: readonly string[]
  /** The rejected lines; empty when all lines were taken. The call is expensive, so use it only to display the result. */
  readonly rejected: () => readonly RejectedLine[]
  /** The number of taken lines of the adapter's state machine. */
  readonly lineCount: number
  /** The number of fields that were compared between the trace and the model. */
  readonly fieldCount: number
  readonly actionCount: ReadonlyMap<string, number>
  readonly candidatesMax: number
  readonly candidatesMedian: number
  readonly elapsedMs: number
  /** The lines that were taken, of all machines, in an order in which they can have happened. */
  readonly taken: readonly TraceLine[]
}

const SHOWN_LINES_MAX = 8
const SHOWN_STATE_LINES_MAX = 20
const SHOWN_CHARS_MAX = 400

/** A short description of a line: its event, the fields of the state that it changed, and its output. */
export const lineText = ({ node, n, action, args, before, after, out }: TraceLine): string => {
  const [oldText, newText] = [before, after].map((fields) => (name: string) => JSON.stringify(fields[name]))
  const changed = Object.keys(after)
    .filter((name) => oldText?.(name) !== newText?.(name))
    .map((name) => `${name} ${oldText?.(name) ?? ''} -> ${newText?.(name) ?? ''}`)
  const sent = out.map((item) => JSON.stringify(item))
  return [
    `${node}#${n} ${action} ${JSON.stringify(args)}`,
    changed.length === 0 ? 'changes nothing' : changed.join(', '),
    ...(sent.length === 0 ? [] : [`out ${sent.join(' ')}`]),
  ].join(' | ')
}

const median = (counts: ReadonlyMap<number, number>): number => {
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0)
  let seen = 0
  for (const [size, count] of [...counts].sort(([a], [b]) => a - b)) {
    seen += count
    if (seen * 2 >= total) return size
  }
  return 0
}

type Step<World> =
  | { readonly _tag: 'Taken'; readonly candidates: readonly World[]; readonly fieldCount: number }
  | { readonly _tag: 'Rejected'; readonly reason: string }
  | { readonly _tag: 'OutOfModel'; readonly reason: string }

/** Removes duplicate worlds. In the usual case of a single world, no canonical text is computed. */
const removeDuplicates = <World>({ textOf }: Adapter<World>, worlds: readonly World[]): readonly World[] =>
  worlds.length <= 1 ? worlds : [...new Map(worlds.map((world) => [textOf(world), world])).values()]

const takeLine = <World>(
  adapter: Adapter<World>,
  candidates: readonly World[],
  line: TraceLine,
  mayAssumeLoss: boolean,
): Step<World> => {
  const next: World[] = []
  let reason = 'no candidate'
  let fieldCount = 0
  for (const world of candidates) {
    const result = adapter.accept(world, line, mayAssumeLoss)
    if (result._tag === 'OutOfModel') return { _tag: 'OutOfModel', reason: result.reason }
    if (result._tag === 'Rejects') reason = result.reason
    else {
      fieldCount = result.fieldCount
      for (const successor of result.worlds) {
        adapter.onEdge?.(world, line, successor)
        next.push(successor)
      }
    }
  }
  return next.length === 0
    ? { _tag: 'Rejected', reason }
    : { _tag: 'Taken', candidates: removeDuplicates(adapter, next), fieldCount }
}

/**
 * Walks the lines of several processes.
 *
 * Pre: `perNode[i]` are the lines of one monitor in its order.
 */
export const walk = <World>(
  adapter: Adapter<World>,
  perNode: readonly (readonly TraceLine[])[],
): WalkReport => {
  const startedMs = performance.now()
  let candidates: readonly World[] = [adapter.initial]
  const positions = perNode.map(() => 0)
  const taken: TraceLine[] = []
  const actionCount = new Map<string, number>()
  const candidateCountHistogram = new Map<number, number>([[1, 1]])
  let fieldCount = 0
  /** The reason why each monitor's next line was rejected since the last line was taken. */
  let reasons = new Map<TraceLine, string>()
  const total = perNode.reduce((sum, lines) => sum + lines.length, 0)

  const report = (verdict: WalkReport['verdict'], explanation: readonly string[]): WalkReport => ({
    verdict,
    explanation,
    rejected: () =>
      [...reasons].map(([line, reason]) => ({
        line,
        reason,
        successors: candidates.slice(0, 1).flatMap((world) => adapter.successors(world, line)),
      })),
    lineCount: taken.filter(({ machine }) => machine === adapter.machine).length,
    fieldCount,
    actionCount,
    candidatesMax: Math.max(...candidateCountHistogram.keys()),
    candidatesMedian: median(candidateCountHistogram),
    elapsedMs: performance.now() - startedMs,
    taken,
  })
  const explainFailure = (): readonly string[] => [
    `after ${taken.length} of ${total} lines, the last of which are`,
    ...taken.slice(-SHOWN_LINES_MAX).map((line) => `  ${lineText(line)}`),
    `the model is in ${candidates.length} state(s), such as`,
    ...candidates.slice(0, 1).flatMap((world) =>
      adapter
        .textOf(world)
        .split('\n')
        .slice(0, SHOWN_STATE_LINES_MAX)
        .map((part) => `  ${part.slice(0, SHOWN_CHARS_MAX)}`),
    ),
    'and no next line fits:',
    ...[...reasons].map(([line, reason]) => `  ${lineText(line)}\n    ${reason}`),
  ]

  const advance = (node: number, mayAssumeLoss: boolean): 'taken' | 'notTaken' | 'outOfModel' => {
    const line = perNode[node]?.[positions[node] ?? 0]
    if (line === undefined) return 'notTaken'
    const step = takeLine(adapter, candidates, line, mayAssumeLoss)
    if (step._tag !== 'Taken') {
      // For the verdict `outOfModel`, only the line that the model does not cover is reported.
      if (step._tag === 'OutOfModel') reasons.clear()
      reasons.set(line, step.reason)
      return step._tag === 'Rejected' ? 'notTaken' : 'outOfModel'
    }
    candidates = step.candidates
    fieldCount += step.fieldCount
    positions[node] = expectDefined(positions[node], 'a position') + 1
    taken.push(line)
    if (line.machine === adapter.machine)
      actionCount.set(line.action, (actionCount.get(line.action) ?? 0) + 1)
    candidateCountHistogram.set(candidates.length, (candidateCountHistogram.get(candidates.length) ?? 0) + 1)
    return 'taken'
  }

  while (taken.length < total) {
    reasons = new Map()
    let hasAdvanced = false
    for (const mayAssumeLoss of [false, true]) {
      for (let node = 0; node < perNode.length && !hasAdvanced; node++) {
        const outcome = advance(node, mayAssumeLoss)
        if (outcome === 'outOfModel') return report('outOfModel', explainFailure())
        hasAdvanced = outcome === 'taken'
      }
      if (hasAdvanced) break
    }
    if (!hasAdvanced) return report('violates', explainFailure())
  }
  reasons = new Map()
  return report('conforms', [])
}
