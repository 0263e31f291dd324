/** Lets TLC judge the steps and effects of real monitors, window by window, in memory that does not grow with their number. */
import * as E from 'fp-ts/lib/Either.js'
import type { Entry, Streams } from './entry.ts'
import { windowsOf } from './order.ts'
import { FIRST_STATES, runWindows, type WindowResult } from './tlc.ts'
import { type Counts, NO_COUNTS, type Window } from './translate.ts'

/** About 300 commits of three monitors. */
const WINDOW_LINES = 10_000

export interface Judgement {
  readonly verdict: 'conforms' | 'violates' | 'notChecked'
  /** What was compared, or why `line` is refused, or what is missing. */
  readonly text: string
  /** The first entry that is refused. */
  readonly line?: Entry
  /** Up to the end of the last window that TLC was given. */
  readonly counts: Readonly<Counts>
  readonly stateCount: number
}

interface JudgeOptions {
  readonly windowLines?: number
  /** Called after each window that conforms. */
  readonly onWindow?: (counts: Readonly<Counts>) => void
}

const notChecked = (text: string, counts = NO_COUNTS): Judgement => ({
  verdict: 'notChecked',
  text,
  counts,
  stateCount: 0,
})

const NO_STEPS = notChecked('the traces have no steps')

const judgementOf = (
  { lines, counts }: Window,
  result: WindowResult | undefined,
  stateCount: number,
): Judgement => {
  if (result?._tag === 'Ended') {
    const names =
      counts.effects > 0
        ? (['steps', 'fsyncs', 'messages', 'commits', 'writes', 'reads'] as const)
        : (['steps', 'commits'] as const)
    const text = names.map((name) => `${counts[name]} ${name}`).join(', ')
    return counts.steps === 0 ? NO_STEPS : { verdict: 'conforms', text, counts, stateCount }
  }
  const line = result && lines[result.at]?.of
  return result === undefined || line === undefined
    ? notChecked('TLC has neither taken nor refused a line', counts)
    : { verdict: 'violates', text: result.reason, line, counts, stateCount }
}

export const judge = async (
  streams: Streams,
  { windowLines = WINDOW_LINES, onWindow }: JudgeOptions = {},
): Promise<Judgement> => {
  let [states, judgement] = [FIRST_STATES, NO_STEPS]
  for await (const window of windowsOf(streams, windowLines)) {
    const run = await runWindows([window], states)
    if (E.isLeft(run)) return notChecked(run.left, judgement.counts)
    const result = run.right.results.get(0)
    judgement = judgementOf(window, result, judgement.stateCount + run.right.stateCount)
    if (result?._tag !== 'Ended') break
    states = result.states
    onWindow?.(window.counts)
  }
  return judgement
}

/** Judges short traces in one run of TLC: first an original, then copies of it, each from the first line in which it differs. */
export const judgeCopies = async (copies: Iterable<Streams>): Promise<readonly Judgement[]> => {
  const windows: Window[] = []
  for (const streams of copies) for await (const window of windowsOf(streams, Infinity)) windows.push(window)
  const run = await runWindows(windows, FIRST_STATES)
  return windows.map((window, at) =>
    E.isLeft(run)
      ? notChecked(run.left)
      : judgementOf(window, run.right.results.get(at), run.right.stateCount),
  )
}

/** The text of a judgement, after the monitor, number and action of the entry that is refused. */
export const judgementText = ({ line, text }: Judgement): string =>
  line === undefined ? text : `mon.${line.node}, ${line.action}${'n' in line ? ` #${line.n}` : ''}: ${text}`
