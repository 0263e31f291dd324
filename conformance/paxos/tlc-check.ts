/**
 * Checks a real Paxos trace with TLC: does some behaviour of spec/MonPaxos.tla match its lines?
 */
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { runTlc } from '../../spec/tlc.ts'
import { paxosLines, VALUES_MAX, type PaxosLine } from './lines.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { lineText } from '../trace/walk.ts'

const SPEC = join(import.meta.dirname, '../../spec')

export interface TlcTraceResult {
  /** The length of the longest prefix of the `lineCount` lines that some behaviour matches. */
  readonly takenCount: number
  readonly lineCount: number
  /** Lines that the specification does not cover. */
  readonly beyond: readonly string[]
  /** The first step that no behaviour matches, as trace lines and then in TLA+; empty when all steps match. */
  readonly refused: readonly string[]
  readonly stateCount: number
  readonly elapsedMs: number
}

/** Returns TLC's configuration, with bounds that are too large to restrict a trace. */
const generateConfig = (size: number): string => `CONSTANTS
  Size = ${size}
  MaxProposals = ${VALUES_MAX}
  MaxCrashes = ${VALUES_MAX}
  MaxLosses = 0
  MaxRenewals = ${VALUES_MAX}
  Trims = FALSE
  Timeouts = FALSE
  Expiry = FALSE
  KeepLate = FALSE
  LeasesOutlast = TRUE
  MutantId = "none"
  Elections <- RealElections
  Lines <- RealLines
SPECIFICATION TraceSpec
INVARIANTS
  Progress
`

const generateModule = (lines: readonly PaxosLine[], elections: readonly string[]): string =>
  [
    '---- MODULE RealTrace ----',
    'EXTENDS TraceMonPaxos',
    `RealElections == <<${elections.map((election) => `{${election}}`).join(', ')}>>`,
    `Recorded == <<\n${lines.map(({ text }) => text).join(',\n')}\n>>`,
    // TLC evaluates a definition that overrides a constant at every use, but other definitions only once.
    'RealLines == Recorded',
    '====',
    '',
  ].join('\n')

/**
 * Runs TLC on the lines that the trace checker has accepted, in that order.
 *
 * Errors: a message when the model checker cannot be run, or reports an error.
 */
export const checkTraceWithTlc = async (
  acceptedLines: readonly TraceLine[],
  rankOf: ReadonlyMap<string, number>,
): Promise<E.Either<string, TlcTraceResult>> => {
  const { lines, elections, beyond } = paxosLines(acceptedLines, rankOf)
  const directory = await mkdtemp(join(tmpdir(), 'monclave-trace-'))
  try {
    for (const module of ['MonPaxos.tla', 'TraceMonPaxos.tla'])
      await copyFile(join(SPEC, module), join(directory, module))
    await writeFile(join(directory, 'RealTrace.tla'), generateModule(lines, elections))
    await writeFile(join(directory, 'RealTrace.cfg'), generateConfig(rankOf.size))
    const run = await runTlc({
      module: join(directory, 'RealTrace.tla'),
      workerCount: 1,
      isSmall: true,
      countsActions: false,
    })
    if (E.isLeft(run)) return run
    const { verdict, printed, distinctCount, elapsedMs } = run.right
    if (verdict._tag !== 'Ok') return E.left(JSON.stringify(verdict).slice(0, 2000))
    const takenCount = Math.max(0, ...[...printed].map(Number))
    const next = lines[takenCount]
    const refused = next === undefined ? [] : [...next.of.map(lineText), next.text]
    return E.right({
      takenCount,
      lineCount: lines.length,
      beyond,
      refused,
      stateCount: distinctCount,
      elapsedMs,
    })
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
