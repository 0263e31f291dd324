/**
 * Checks the election lines of simulated and real traces against the production handlers, and cross-checks every step within the
 * model's bounds against TLC's state graph.
 */
import {
  checkCorruptions,
  isCorruptionDetected,
  NO_TOTALS,
  tooFewTransitions,
  totalsText,
  undetectedCorruptions,
  withTrace,
  type Outcome,
  type Totals,
} from '#conformance/trace/check.ts'
import { toCheck, type CheckedTrace } from '#conformance/trace/verdict.ts'
import { walk, type Adapter } from '#conformance/trace/walk.ts'
import { electionMachine } from '#consensus/election/machine.ts'
import { parseTraceLines, type TraceLine } from '#consensus/trace/line.ts'
import { electionTransitions } from '#toolkit/report/chart.ts'
import type { Check } from '#toolkit/report/verdict.ts'
import type { TextGraph } from '../graph.ts'
import { electionAdapter, ELECTION_ACTIONS, electionLines } from './adapter.ts'
import { graphChecker } from './graph-check.ts'
import { type Ranks, ranksOf } from './ranks.ts'
import { NAMES, simulate } from './simulate.ts'
import type { TracedWorld } from './untraced.ts'
import type { ElectionWorld, WorldBounds } from './world.ts'
import * as E from 'fp-ts/lib/Either.js'

/** The bounds of the TLC graph that is used for the cross-check. */
export const GRAPH_BOUNDS: WorldBounds = { size: 3, maxEpoch: 4, maxQueue: 2, maxWrites: 1, maxFaults: 1 }

const SIZE = 3
/** Whether the transition includes steps that are not traced. TLC's graph has no edge for such a transition. */
const hasUntracedSteps = (
  before: ElectionWorld,
  line: TraceLine,
  after: ElectionWorld,
  node: number,
): boolean => {
  if (line.action === 'Restart') return before.mon[node]?.mode !== 'down'
  const from = Number(line.args['from'])
  if (Number.isNaN(from)) return line.action === 'Shutdown'
  const dequeuedCount = (before.net[from]?.[node]?.length ?? 0) - (after.net[from]?.[node]?.length ?? 0)
  return dequeuedCount !== 1
}

/** The statechart transition of each trace line, as `mode -action-> mode`. */
const modeTransitionsOf = (perNode: readonly (readonly TraceLine[])[]): readonly string[] =>
  perNode.flatMap((lines) =>
    lines.map(
      ({ before, action, after }) => `${String(before['mode'])} -${action}-> ${String(after['mode'])}`,
    ),
  )

export class ElectionCheck {
  private totals: Totals = NO_TOTALS
  private readonly problems: string[] = []
  private readonly transitions = new Set<string>()
  private readonly graphCheck: ReturnType<typeof graphChecker> | null
  private hiddenCount = 0
  /** Steps under a monmap that TLC's graph does not have. */
  private otherRanksCount = 0
  /** The first simulated run that does not conform. */
  failure: CheckedTrace | undefined

  /** `graph` is TLC's state graph, or null when it is not available. */
  constructor(graph: TextGraph | null) {
    this.graphCheck = graph === null ? null : graphChecker(graph, GRAPH_BOUNDS)
  }

  /** Checks the lines of one run, and `copies` corrupted copies of each kind. `names` are the monitors in rank order. */
  checkTrace(
    title: string,
    perNode: readonly (readonly TraceLine[])[],
    names: readonly string[],
    copies: number,
    seed: number,
  ): Check {
    const rankOf = new Map(names.map((name, at) => [name, at]))
    const baseAdapter = electionAdapter(rankOf)
    const adapter: Adapter<TracedWorld> = {
      ...baseAdapter,
      onEdge: (before, line, after) => this.checkEdge(before.world, line, after.world, ranksOf(line, rankOf)),
    }
    const lines = perNode.map((nodeLines) => electionLines(nodeLines, rankOf))
    const report = walk(adapter, lines)
    const check = toCheck('election', report, perNode)
    if (report.verdict !== 'conforms') {
      this.problems.push(`${title} ${report.verdict}\n${report.explanation.join('\n')}`)
      return check
    }
    for (const transition of modeTransitionsOf(lines)) this.transitions.add(transition)
    this.totals = withTrace(this.totals, report, checkCorruptions(baseAdapter, lines, copies, seed))
    return check
  }

  /** Checks a simulated run. */
  checkSimulatedRun(seed: number, moveCount: number, copies: number): void {
    const { files } = simulate(seed, SIZE, moveCount)
    const perNode: (readonly TraceLine[])[] = []
    for (const text of files.values()) {
      const lines = parseTraceLines(text)
      if (E.isLeft(lines)) {
        this.problems.push(`seed ${seed}: ${lines.left}`)
        return
      }
      perNode.push(lines.right)
    }
    const [title, names] = [`simulated run of seed ${seed}`, NAMES.slice(0, SIZE)]
    const check = this.checkTrace(title, perNode, names, copies, seed)
    if (check.verdict !== 'conforms') this.failure ??= { title, names, perNode, checks: [check] }
  }

  private checkEdge(
    before: ElectionWorld,
    line: TraceLine,
    after: ElectionWorld,
    { node, indexes }: Ranks,
  ): void {
    if (before.mon.length !== SIZE || indexes.join() !== [...before.mon.keys()].join()) this.otherRanksCount++
    else if (hasUntracedSteps(before, line, after, node) || line.action === 'LoseMessage') this.hiddenCount++
    else this.graphCheck?.step(before, line.action, after)
  }

  /** Summarizes all checked runs. They pass only if they have taken at least `arrowsMin` transitions of the statechart. */
  outcome(title: string, arrowsMin = 1): Outcome {
    const graphResult = this.graphCheck?.result()
    const chart = [...electionTransitions(electionMachine)]
    const unseen = chart.filter((transition) => !this.transitions.has(transition)).sort()
    const problems = [...this.problems, ...tooFewTransitions(chart.length - unseen.length, arrowsMin)]
    if (graphResult?.matchedCount === 0 && this.otherRanksCount === 0)
      problems.push("no step was found in the model checker's graph")
    const text = [
      title,
      totalsText(this.totals, ELECTION_ACTIONS),
      `  transitions of the statechart seen: ${chart.length - unseen.length} of ${chart.length}`,
      ...unseen.map((transition) => `    not seen: ${transition}`),
      ...(graphResult === undefined
        ? ['  no cross-check: the model checker was not run']
        : [
            `  cross-check: ${graphResult.matchedCount} steps are edges of the model checker's graph (${graphResult.edgeCount} different), ` +
              `${graphResult.missingEdges.length} are not, ${graphResult.outOfBoundsCount + this.otherRanksCount} lie beyond its bounds, ${this.hiddenCount} have unseen parts`,
            ...graphResult.missingEdges.slice(0, 1),
          ]),
      ...problems,
    ].join('\n')
    return {
      isGood:
        problems.length === 0 &&
        isCorruptionDetected(this.totals) &&
        (graphResult?.missingEdges.length ?? 0) === 0,
      text,
      problems: [...problems, ...(graphResult?.missingEdges ?? []), ...undetectedCorruptions(this.totals)],
    }
  }
}
