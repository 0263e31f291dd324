/** Runs TLC with spec/TraceMonProcess.tla on one window, and on corrupted copies of it. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { SPEC } from '../tlc/manifest.ts'
import { runTlc } from '../tlc/tlc.ts'
import { explainRefusal } from './difference.ts'
import { type Tla, tlaSet, tlaString } from './tla.ts'
import type { Window } from './translate.ts'

/** The states after a window's last line, or else the furthest line that was refused. A crash may leave several states. */
export type WindowResult =
  | { readonly _tag: 'Ended'; readonly states: readonly Tla[] }
  | { readonly _tag: 'Refused'; readonly at: number; readonly reason: string }

export const FIRST_STATES: readonly Tla[] = ['FirstState']

const UNLIMITED = 2 ** 31 - 1

/** Each of these is replaced by the definition with the prefix `Trace`. */
const REPLACED = ['NoValue', 'EmptyStore', 'Last', 'Extend', 'Share', 'Observe', 'NewProposalNumber']

const configText = (windows: readonly Window[]): string => `CONSTANTS
  Size = ${Math.max(...windows.map(({ size }) => size))}
  OldestEpoch = ${windows[0]?.oldestEpoch ?? 0}
  WriteIds = ${tlaSet([...new Set(windows.flatMap(({ writeIds }) => [...writeIds]))].map(tlaString))}
  Elections = {}
  MaxProposals = 0
  MaxCrashes = 0
  MaxLosses = ${UNLIMITED}
  MaxRenewals = ${UNLIMITED}
  Trims = FALSE
  Timeouts = FALSE
  Expiry = FALSE
  KeepLate = TRUE
  LeasesOutlast = TRUE
  MutantId = "none"
  Lines <- RealLines
  Copies <- RealCopies
  Initial <- RealInitial
${REPLACED.map((name) => `  ${name} <- Trace${name}`).join('\n')}
INIT TraceInit
NEXT TraceNext
VIEW TraceView
`

/** Each distinct line is written once, and a window is a list of their numbers. */
const moduleText = (windows: readonly Window[], initial: readonly Tla[]): string => {
  const original = windows[0]?.lines ?? []
  const pool = new Map<Tla, number>()
  const copies = windows.map(({ lines }, copy) => {
    const differing = lines.findIndex(({ text }, at) => text !== original[at]?.text)
    const shared = copy === 0 ? 0 : differing < 0 ? lines.length : differing
    const numbers = lines
      .slice(shared)
      .map(({ text }) => pool.get(text) ?? pool.set(text, pool.size + 1).size)
    return `[shared |-> ${shared}, lines |-> <<${numbers.join()}>>]`
  })
  return [
    '---- MODULE RealTrace ----',
    'EXTENDS TraceMonProcess',
    `Pool == <<\n${[...pool.keys()].join(',\n')}\n>>`,
    `Recorded == <<\n${copies.join(',\n')}\n>>`,
    // TLC evaluates a definition that overrides a constant at every use, but other definitions only once.
    'RealLines == Pool',
    'RealCopies == Recorded',
    `RealInitial == ${tlaSet(initial)}`,
    '====',
    '',
  ].join('\n')
}

const resultsOf = (printed: Iterable<string>): ReadonlyMap<number, WindowResult> => {
  const results = new Map<number, WindowResult>()
  for (const line of printed) {
    const [, what, copy, at, text = ''] =
      /^(\w+) (\d+) (\d+) (.*)$/.exec(line.replaceAll(/\\(.)/g, '$1')) ?? []
    const index = Number(copy) - 1
    const old = results.get(index)
    if (what === 'ended')
      results.set(index, { _tag: 'Ended', states: [...(old?._tag === 'Ended' ? old.states : []), text] })
    else if (old === undefined || (old._tag === 'Refused' && old.at < Number(at)))
      results.set(index, { _tag: 'Refused', at: Number(at), reason: explainRefusal(text) })
  }
  return results
}

/**
 * Returns the result of each window, by its index. A copy has none if the first window is refused before they differ.
 *
 * Errors: a message when the model checker cannot be run, or reports an error.
 */
export const runWindows = async (
  windows: readonly Window[],
  initial: readonly Tla[],
): Promise<
  E.Either<string, { readonly results: ReadonlyMap<number, WindowResult>; readonly stateCount: number }>
> => {
  const directory = await mkdtemp(join(tmpdir(), 'monclave-trace-'))
  try {
    const module = join(directory, 'RealTrace.tla')
    await writeFile(module, moduleText(windows, initial))
    await writeFile(join(directory, 'RealTrace.cfg'), configText(windows))
    const run = await runTlc({ module, library: SPEC, workerCount: 1, isSmall: true, countsActions: false })
    if (E.isLeft(run)) return run
    const { verdict, printed, distinctCount } = run.right
    if (verdict._tag !== 'Ok')
      return E.left(`TLC has failed: ${verdict._tag === 'Failed' ? verdict.message : verdict._tag}`)
    return E.right({ results: resultsOf(printed), stateCount: distinctCount })
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
