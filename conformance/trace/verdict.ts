/**
 * Writes verdicts in the format that `monclave report` reads, and runs that command to create the HTML report of a trace.
 */
import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { TRACE_SUFFIX } from '#consensus/trace/effect.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { VERDICT_FILE, type Check, type Conclusion, type Verdict } from '#toolkit/report/verdict.ts'
import { lacksCause } from './refusal.ts'
import type { RejectedLine, WalkReport } from './walk.ts'

/** The traces of one run, and the results of their checks. */
export interface CheckedTrace {
  readonly title: string
  readonly names: readonly string[]
  readonly perNode: readonly (readonly TraceLine[])[]
  readonly checks: readonly Check[]
  readonly conclusion?: Conclusion
}

const MONCLAVE = join(import.meta.dirname, '../../bin/monclave')

const withoutWaiting = (stops: readonly RejectedLine[]): readonly RejectedLine[] =>
  stops.every(lacksCause) ? stops : stops.filter((stop) => !lacksCause(stop))

/** Converts the checker's report for one state machine to a `Check`. `perNode` holds all lines, as in the files. */
export const toCheck = (
  machine: Check['machine'],
  report: WalkReport,
  perNode: CheckedTrace['perNode'],
): Check => ({
  machine,
  verdict: report.verdict,
  takenCount: report.lineCount,
  fieldCount: report.fieldCount,
  rejected: withoutWaiting(report.rejected()).map(({ line, reason, successors }) => {
    // Find the line by the identity of its `out` object, because the checker may have used a copy of the line with changed states.
    const lineIndexes = perNode.map((lines) => lines.findIndex(({ out }) => out === line.out))
    return { node: line.node, line: Math.max(...lineIndexes), reason, successors }
  }),
})

/** Creates a directory with the traces and their verdict. */
const writeTraces = async (
  directory: string,
  { names, perNode, checks, conclusion }: CheckedTrace,
): Promise<void> => {
  await mkdir(directory, { recursive: true })
  for (const [at, name] of names.entries()) {
    const lines = (perNode[at] ?? []).map((line) => `${JSON.stringify(line)}\n`)
    await writeFile(join(directory, `${name}${TRACE_SUFFIX}`), lines.join(''))
  }
  const lines = Object.fromEntries(names.map((name, at) => [name, perNode[at]?.length ?? 0]))
  const verdict: Verdict = { lines, checks, ...(conclusion && { conclusion }) }
  await writeFile(join(directory, VERDICT_FILE), JSON.stringify(verdict))
}

/** Writes the HTML report of a trace with its verdict to the file `page`. Throws when `monclave report` fails. */
export const writeReportPage = async (trace: CheckedTrace, page: string): Promise<void> => {
  const directory = await mkdtemp(join(tmpdir(), 'monclave-report-'))
  try {
    // The report's title is the directory's name.
    const traceDirectory = join(directory, trace.title.replaceAll(/[^\w.-]+/g, ' ').trim())
    await writeTraces(traceDirectory, trace)
    await mkdir(dirname(resolve(page)), { recursive: true })
    await promisify(execFile)(process.execPath, [MONCLAVE, 'report', traceDirectory, '--out', page])
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
