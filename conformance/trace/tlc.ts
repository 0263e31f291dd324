/** Runs TLC on a specification that takes the lines of a trace one after the other. */
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { SPEC } from '../tlc/manifest.ts'
import { runTlc } from '../tlc/tlc.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { lineText } from './walk.ts'
import type { Tla } from './tla.ts'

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

/** A line of the specification, and the corresponding lines of the trace. */
export interface SpecLine {
  readonly text: Tla
  readonly of: readonly TraceLine[]
}

interface TraceSpec extends Pick<TlcTraceResult, 'beyond'> {
  /** The module with `TraceSpec`, `Lines` and `Progress`, and those that it needs. */
  readonly modules: readonly [string, ...string[]]
  readonly constants: string
  readonly definitions: readonly Tla[]
  readonly lines: readonly SpecLine[]
}

const generateConfig = ({ constants }: TraceSpec): string =>
  `CONSTANTS\n${constants}\nLines <- RealLines\nSPECIFICATION TraceSpec\nINVARIANTS\n  Progress\n`

const generateModule = ({ modules, definitions, lines }: TraceSpec): string =>
  [
    '---- MODULE RealTrace ----',
    `EXTENDS ${modules[0]}`,
    ...definitions,
    `Recorded == <<\n${lines.map(({ text }) => text).join(',\n')}\n>>`,
    // TLC evaluates a definition that overrides a constant at every use, but other definitions only once.
    'RealLines == Recorded',
    '====',
    '',
  ].join('\n')

/** What to print about a run of TLC, and why the trace fails, if it does. */
export const describeTlcResult = (
  title: string,
  result: E.Either<string, TlcTraceResult>,
): { readonly texts: readonly string[]; readonly problems: readonly string[] } => {
  if (E.isLeft(result)) return { texts: [], problems: [`${title}: no cross-check: ${result.left}`] }
  const { takenCount, lineCount, stateCount, elapsedMs, beyond, refused } = result.right
  return {
    texts: [
      `  cross-check: the model checker accepts ${takenCount} of ${lineCount} steps of ${title} as a behaviour of the specification (${stateCount} states, ${(elapsedMs / 1000).toFixed(1)} s)`,
      ...beyond.map((what) => `    not checked: ${what}`),
      ...refused.map((line) => `    refused: ${line}`),
    ],
    problems: [
      ...(takenCount < lineCount ? [`${title}: the model checker refuses a step`] : []),
      ...(beyond.length > 0 ? [`${title}: the model checker has not checked every step`] : []),
    ],
  }
}

/** Errors: a message when the model checker cannot be run, or reports an error. */
export const runTraceSpec = async (spec: TraceSpec): Promise<E.Either<string, TlcTraceResult>> => {
  const { lines, beyond } = spec
  const directory = await mkdtemp(join(tmpdir(), 'monclave-trace-'))
  try {
    for (const module of spec.modules.map((name) => `${name}.tla`))
      await copyFile(join(SPEC, module), join(directory, module))
    await writeFile(join(directory, 'RealTrace.tla'), generateModule(spec))
    await writeFile(join(directory, 'RealTrace.cfg'), generateConfig(spec))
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
