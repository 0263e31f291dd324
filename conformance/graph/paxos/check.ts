/**
 * Checks the Paxos lines of real traces against the production handlers.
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
import { toCheck } from '#conformance/trace/verdict.ts'
import { walk } from '#conformance/trace/walk.ts'
import { paxosMachine } from '#consensus/paxos/machine.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { paxosTransitions } from '#toolkit/report/chart.ts'
import type { Check } from '#toolkit/report/verdict.ts'
import { PAXOS_ACTIONS, paxosAdapter } from './adapter.ts'
import { trimsOf } from './trims.ts'

export class PaxosCheck {
  private totals: Totals = NO_TOTALS
  private readonly problems: string[] = []
  private readonly transitions = new Set<string>()
  private outOfModelCount = 0

  /** Checks the lines of one run, and `copies` corrupted copies of each kind. `names` are the monitors in rank order. */
  checkTrace(
    title: string,
    perNode: readonly (readonly TraceLine[])[],
    names: readonly string[],
    copies: number,
    seed: number,
  ): Check {
    const rankOf = new Map(names.map((name, at) => [name, at]))
    const adapter = paxosAdapter(rankOf, trimsOf(perNode))
    const report = walk(adapter, perNode)
    const check = toCheck('paxos', report, perNode)
    if (report.verdict !== 'conforms') {
      if (report.verdict === 'outOfModel') this.outOfModelCount++
      this.problems.push(`${title} ${report.verdict}\n${report.explanation.join('\n')}`)
      return check
    }
    for (const { machine, before, action, after } of report.taken)
      if (machine === 'paxos')
        this.transitions.add(`${String(before['mode'])} -${action}-> ${String(after['mode'])}`)
    this.totals = withTrace(this.totals, report, checkCorruptions(adapter, perNode, copies, seed))
    return check
  }

  /** Summarizes all checked runs. They pass only if they have taken at least `arrowsMin` transitions of the statechart. */
  outcome(title: string, arrowsMin = 1): Outcome {
    const chart = [...paxosTransitions(paxosMachine)]
    const unseen = chart.filter((transition) => !this.transitions.has(transition)).sort()
    const problems = [...this.problems, ...tooFewTransitions(chart.length - unseen.length, arrowsMin)]
    return {
      isGood: problems.length === 0 && isCorruptionDetected(this.totals),
      lacksEvidence: this.outOfModelCount > 0 && this.outOfModelCount === this.problems.length,
      text: [
        title,
        totalsText(this.totals, PAXOS_ACTIONS),
        `  transitions of the statechart seen: ${chart.length - unseen.length} of ${chart.length}`,
        ...unseen.map((transition) => `    not seen: ${transition}`),
        ...problems,
      ].join('\n'),
      problems: [...problems, ...undetectedCorruptions(this.totals)],
    }
  }
}
