/**
 * Checks that corrupted copies of a trace are rejected, and sums up the results of many traces.
 */
import { corrupt, CORRUPTION_KINDS, type CorruptionKind } from './corrupt.ts'
import { known } from '../../src/base/assert.ts'
import { legality } from './legal-damage.ts'
import { Random } from '../../tools/harness/random.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { walk, type Adapter, type WalkReport } from './walk.ts'

/** The result of checking corrupted copies. */
export interface CorruptionReport {
  readonly madeCount: ReadonlyMap<CorruptionKind, number>
  /** Descriptions of the copies that the checker accepted because they are still valid traces, with the reason. */
  readonly legal: readonly string[]
  /** Descriptions of the copies whose corruption the checker did not detect. */
  readonly survivors: readonly string[]
}

/** Checks `copies` corrupted copies of each kind, and lists those that the checker accepts. */
export const checkCorruptions = <World>(
  adapter: Adapter<World>,
  perNode: readonly (readonly TraceLine[])[],
  copies: number,
  seed: number,
): CorruptionReport => {
  const source = new Random(seed)
  const madeCount = new Map<CorruptionKind, number>()
  const survivors: string[] = []
  const legal: string[] = []
  for (const kind of CORRUPTION_KINDS)
    for (let made = 0; made < copies; made++) {
      const damaged = corrupt(perNode, kind, adapter.machine, source)
      if (damaged === null) continue
      madeCount.set(kind, (madeCount.get(kind) ?? 0) + 1)
      if (walk(adapter, damaged.perNode).verdict !== 'conforms') continue
      const reason = legality(damaged, known(perNode[damaged.node], 'the lines of a monitor'))
      if (reason === null) survivors.push(damaged.what)
      else legal.push(`${damaged.what}: ${reason}`)
    }
  return { madeCount, legal, survivors }
}

/** The sum of several reports, for a summary. */
export interface Totals {
  readonly traceCount: number
  readonly lineCount: number
  readonly fieldCount: number
  readonly actionCount: ReadonlyMap<string, number>
  readonly candidatesMax: number
  readonly candidatesMedianMax: number
  readonly corruptionCount: ReadonlyMap<CorruptionKind, number>
  readonly legal: readonly string[]
  readonly survivors: readonly string[]
  /** The time spent checking the traces, without the corrupted copies. */
  readonly walkMs: number
}

export const NO_TOTALS: Totals = {
  traceCount: 0,
  lineCount: 0,
  fieldCount: 0,
  actionCount: new Map(),
  candidatesMax: 0,
  candidatesMedianMax: 0,
  corruptionCount: new Map(),
  legal: [],
  survivors: [],
  walkMs: 0,
}

const added = <Key>(
  left: ReadonlyMap<Key, number>,
  right: ReadonlyMap<Key, number>,
): ReadonlyMap<Key, number> => {
  const sum = new Map(left)
  for (const [key, count] of right) sum.set(key, (sum.get(key) ?? 0) + count)
  return sum
}

/** Totals with one more trace. */
export const withTrace = (totals: Totals, report: WalkReport, corruptions: CorruptionReport): Totals => ({
  traceCount: totals.traceCount + 1,
  lineCount: totals.lineCount + report.lineCount,
  fieldCount: totals.fieldCount + report.fieldCount,
  actionCount: added(totals.actionCount, report.actionCount),
  candidatesMax: Math.max(totals.candidatesMax, report.candidatesMax),
  candidatesMedianMax: Math.max(totals.candidatesMedianMax, report.candidatesMedian),
  corruptionCount: added(totals.corruptionCount, corruptions.madeCount),
  legal: [...totals.legal, ...corruptions.legal],
  survivors: [...totals.survivors, ...corruptions.survivors],
  walkMs: totals.walkMs + report.elapsedMs,
})

/** How many of 10,000 corrupted copies may be accepted without one of the reasons in legal-damage.ts. */
const SURVIVORS_PER_10000_MAX = 100

/** The result of checking many traces. */
export interface Outcome {
  readonly isGood: boolean
  readonly text: string
}

const corruptionsMade = (totals: Totals): number =>
  [...totals.corruptionCount.values()].reduce((sum, count) => sum + count, 0)

/** Whether enough corrupted copies were rejected. */
export const isNoticed = (totals: Totals): boolean =>
  totals.survivors.length * 10_000 <= corruptionsMade(totals) * SURVIVORS_PER_10000_MAX

/** Reports a problem when the traces cover too few statechart transitions, because such traces prove little. */
export const tooFewArrows = (count: number, min: number): readonly string[] =>
  count < min ? [`only ${count} arrows of the statechart were seen, and ${min} are required`] : []

const table = (counts: ReadonlyMap<string, number>): readonly string[] =>
  [...counts]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, count]) => `    ${name.padEnd(20)}${String(count).padStart(8)}`)

/** The totals as text, one fact per line; `actions` are all actions of the model. */
export const totalsText = (totals: Totals, actions: readonly string[]): string => {
  const never = actions.filter((action) => !totals.actionCount.has(action))
  const corruptions = corruptionsMade(totals)
  return [
    `  ${totals.traceCount} traces, ${totals.lineCount} events, ${totals.fieldCount} fields compared, ${Math.round((totals.lineCount * 1000) / Math.max(1, totals.walkMs))} events/s`,
    `  candidate states: median ${totals.candidatesMedianMax}, at most ${totals.candidatesMax}`,
    `  events checked by action:`,
    ...table(totals.actionCount),
    `  actions seen: ${actions.length - never.length} of ${actions.length}${never.length === 0 ? '' : `, never ${never.join(', ')}`}`,
    `  damaged copies: ${corruptions - totals.survivors.length - totals.legal.length} of ${corruptions} rejected`,
    ...table(totals.corruptionCount),
    ...totals.legal.map((what) => `    still a trace: ${what}`),
    ...totals.survivors.map((what) => `    not noticed: ${what}`),
  ].join('\n')
}
