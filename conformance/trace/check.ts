/**
 * Checks that corrupted copies of a trace are rejected, and sums up the results of many traces.
 */
import { expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { Random } from '#tools/harness/random.ts'
import { corrupt, CORRUPTION_KINDS, type CorruptionKind } from './corrupt.ts'
import { whyStillValid } from './still-valid.ts'
import { walk, type Adapter, type WalkReport } from './walk.ts'

/** The result of checking corrupted copies. */
export interface CorruptionReport {
  readonly copyCount: ReadonlyMap<CorruptionKind, number>
  /** Descriptions of the copies that the checker accepted because they are still valid traces, with the reason. */
  readonly stillValid: readonly string[]
  /** Descriptions of the copies whose corruption the checker did not detect. */
  readonly undetected: readonly string[]
}

/** Checks `copies` corrupted copies of each kind, and lists those that the checker accepts. */
export const checkCorruptions = <World>(
  adapter: Adapter<World>,
  perNode: readonly (readonly TraceLine[])[],
  copies: number,
  seed: number,
): CorruptionReport => {
  const random = new Random(seed)
  const copyCount = new Map<CorruptionKind, number>()
  const undetected: string[] = []
  const stillValid: string[] = []
  for (const kind of CORRUPTION_KINDS)
    for (let attempt = 0; attempt < copies; attempt++) {
      const corruption = corrupt(perNode, kind, adapter.machine, random)
      if (corruption === null) continue
      copyCount.set(kind, (copyCount.get(kind) ?? 0) + 1)
      if (walk(adapter, corruption.perNode).verdict !== 'conforms') continue
      const reason = whyStillValid(
        corruption,
        expectDefined(perNode[corruption.node], 'the lines of a monitor'),
      )
      if (reason === null) undetected.push(corruption.what)
      else stillValid.push(`${corruption.what}: ${reason}`)
    }
  return { copyCount, stillValid, undetected }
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
  readonly stillValid: readonly string[]
  readonly undetected: readonly string[]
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
  stillValid: [],
  undetected: [],
  walkMs: 0,
}

const sumOfCounts = <Key>(
  left: ReadonlyMap<Key, number>,
  right: ReadonlyMap<Key, number>,
): ReadonlyMap<Key, number> => {
  const sum = new Map(left)
  for (const [key, count] of right) sum.set(key, (sum.get(key) ?? 0) + count)
  return sum
}

/** Returns the totals with one more trace added. */
export const withTrace = (totals: Totals, report: WalkReport, corruptions: CorruptionReport): Totals => ({
  traceCount: totals.traceCount + 1,
  lineCount: totals.lineCount + report.lineCount,
  fieldCount: totals.fieldCount + report.fieldCount,
  actionCount: sumOfCounts(totals.actionCount, report.actionCount),
  candidatesMax: Math.max(totals.candidatesMax, report.candidatesMax),
  candidatesMedianMax: Math.max(totals.candidatesMedianMax, report.candidatesMedian),
  corruptionCount: sumOfCounts(totals.corruptionCount, corruptions.copyCount),
  stillValid: [...totals.stillValid, ...corruptions.stillValid],
  undetected: [...totals.undetected, ...corruptions.undetected],
  walkMs: totals.walkMs + report.elapsedMs,
})

/** How many of 10,000 corrupted copies may be accepted without one of the reasons in still-valid.ts. */
const UNDETECTED_PER_10000_MAX = 100

/** The result of checking many traces. */
export interface Outcome {
  readonly isGood: boolean
  /** It is not good only because something could not be checked. */
  readonly lacksEvidence?: boolean
  readonly text: string
  /** Why it is not good, without the statistics of `text`. */
  readonly problems?: readonly string[]
}

const corruptionCountOf = (totals: Totals): number =>
  [...totals.corruptionCount.values()].reduce((sum, count) => sum + count, 0)

/** Whether enough corrupted copies were rejected. */
export const isCorruptionDetected = (totals: Totals): boolean =>
  totals.undetected.length * 10_000 <= corruptionCountOf(totals) * UNDETECTED_PER_10000_MAX

export const undetectedCorruptions = ({ undetected }: Totals): readonly string[] =>
  undetected.map((what) => `not noticed: ${what}`)

/** Reports a problem when the traces cover too few statechart transitions, because such traces prove little. */
export const tooFewTransitions = (count: number, min: number): readonly string[] =>
  count < min ? [`only ${count} transitions of the statechart were seen, and ${min} are required`] : []

const formatCounts = (counts: ReadonlyMap<string, number>): readonly string[] =>
  [...counts]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, count]) => `    ${name.padEnd(20)}${String(count).padStart(8)}`)

/** Formats the totals, one statistic per line; `actions` are all actions of the model. */
export const totalsText = (totals: Totals, actions: readonly string[]): string => {
  const unseenActions = actions.filter((action) => !totals.actionCount.has(action))
  const corruptions = corruptionCountOf(totals)
  return [
    `  ${totals.traceCount} traces, ${totals.lineCount} events, ${totals.fieldCount} fields compared with the production handlers, ${Math.round((totals.lineCount * 1000) / Math.max(1, totals.walkMs))} events/s`,
    `  candidate states: median ${totals.candidatesMedianMax}, at most ${totals.candidatesMax}`,
    `  events checked by action:`,
    ...formatCounts(totals.actionCount),
    `  actions seen: ${actions.length - unseenActions.length} of ${actions.length}${unseenActions.length === 0 ? '' : `, never ${unseenActions.join(', ')}`}`,
    `  damaged copies: ${corruptions - totals.undetected.length - totals.stillValid.length} of ${corruptions} rejected`,
    ...formatCounts(totals.corruptionCount),
    ...totals.stillValid.map((what) => `    still a trace: ${what}`),
    ...undetectedCorruptions(totals).map((text) => `    ${text}`),
  ].join('\n')
}
