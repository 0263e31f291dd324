/**
 * `monclave report`: writes the traces of monitors as one self-contained HTML page.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { append } from '#base/append.ts'
import { electionMachine } from '#consensus/election/machine.ts'
import { paxosMachine } from '#consensus/paxos/machine.ts'
import { effectsPathOf } from '#consensus/trace/effect.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { outputProblem, writeOutput } from '#io/os/write-output.ts'
import { inCode } from '#io/package-path.ts'
import { electionTransitions, paxosTransitions } from '../report/chart.ts'
import type { SpecText } from '../report/definition.ts'
import { buildPage, verdictFits } from '../report/make-page.ts'
import { packPage } from '../report/pack-page.ts'
import { parseVerdict, VERDICT_FILE, type Verdict } from '../report/verdict.ts'
import { countSteps, readTraceWithOrigins, listTraces, rotationNumberOf } from './read-trace.ts'

/** The directory in which the build puts the page template and the TLA+ specification. */
const ASSET_DIRECTORY = inCode('report')
const MODULES = ['MonElection', 'MonPaxos', 'TraceMonPaxos']
/** The maximum number of events on a page: browsers limit the height of a page, and cannot scroll beyond it. */
export const EVENTS_MAX = 500_000

interface Traces {
  readonly monitors: readonly string[]
  readonly perNode: readonly (readonly TraceLine[])[]
  /** The file and the line number of each line. */
  readonly originOf?: (line: TraceLine) => string | undefined
}

const readTextFile = (path: string): E.Either<string, string> =>
  E.mapLeft((problem: string) => `${path}: ${problem}`)(trySystemCall(() => readFileSync(path, 'utf8')))

/** Expands `paths` to a list of files: each directory is replaced by the traces in it. */
const findTraceFiles = async (paths: readonly string[]): Promise<E.Either<string, readonly string[]>> => {
  const files: string[] = []
  // `DIRECTORY/*` also names the effects and the verdict.
  const companions = new Set(paths.flatMap((path) => inputsBeside(path).filter((other) => other !== path)))
  const traces = paths.filter((path) => !companions.has(path))
  for (const path of traces) {
    const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
    const found = isDirectory ? await listTraces(path) : E.right(new Map([[path, path]]))
    if (E.isLeft(found)) return found
    if (found.right.size === 0) return E.left(`${path}: no traces found`)
    append(files, found.right.values())
  }
  return E.right(files)
}

const TOO_MANY_EVENTS = `more than ${EVENTS_MAX} events: use fewer or shorter traces`

/** Parsed events take a multiple of their files' size, so they are counted first. A pipe can be read only once, and is counted later. */
const sizeProblem = (files: readonly string[]): string | undefined => {
  let count = 0
  for (const file of files.filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())) {
    const steps = countSteps(file)
    if (E.isLeft(steps)) return steps.left
    count += steps.right
    if (count > EVENTS_MAX) return TOO_MANY_EVENTS
  }
  return undefined
}

const readTraces = async (
  files: readonly string[],
  print: (text: string) => void,
): Promise<E.Either<string, Traces>> => {
  const problem = sizeProblem(files)
  if (problem !== undefined) return E.left(problem)
  const traces = new Map<string, readonly TraceLine[]>()
  const origins = new Map<TraceLine, string>()
  let count = 0
  for (const file of files) {
    const lines = await readTraceWithOrigins(file, origins)
    if (E.isLeft(lines)) return lines
    const [first] = lines.right
    const isRotating = rotationNumberOf(file) !== undefined
    if (first === undefined && isRotating) continue
    if (first === undefined) return E.left(`${file}: the file is empty`)
    if (traces.has(first.node) && !isRotating)
      return E.left(`${file}: there is already a trace of mon.${first.node}`)
    count += lines.right.length
    if (count > EVENTS_MAX) return E.left(TOO_MANY_EVENTS)
    traces.set(first.node, [...(traces.get(first.node) ?? []), ...lines.right])
    print(`mon.${first.node}: ${lines.right.length} events`)
  }
  if (traces.size === 0) return E.left('the traces have no events')
  return E.right({
    monitors: [...traces.keys()],
    perNode: [...traces.values()],
    originOf: (line) => origins.get(line),
  })
}

/** Reads the conformance check's verdict in the traces' directory; undefined if it is missing, invalid or belongs to other traces. */
const readVerdict = (file: string, traces: Traces, print: (text: string) => void): Verdict | undefined => {
  const path = join(dirname(file), VERDICT_FILE)
  const text = trySystemCall(() => readFileSync(path, 'utf8'))
  if (E.isLeft(text)) return undefined
  const verdict = parseVerdict(text.right)
  if (E.isLeft(verdict)) print(`${path} is ignored: ${verdict.left}`)
  else if (verdictFits(verdict.right, traces)) return verdict.right
  else print(`${path} is ignored: it belongs to other traces`)
  return undefined
}

const readSpecText = (): E.Either<string, SpecText> => {
  const modules = new Map<string, string>()
  for (const name of MODULES) {
    const text = readTextFile(join(ASSET_DIRECTORY, `${name}.tla`))
    if (E.isLeft(text)) return text
    modules.set(name, text.right)
  }
  return E.map((names: string): SpecText => ({ modules, names }))(
    readTextFile(join(ASSET_DIRECTORY, 'names.md')),
  )
}

/** A trace, and the files that belong to it. */
export const inputsBeside = (trace: string): readonly string[] => [
  trace,
  effectsPathOf(trace) ?? trace,
  join(dirname(trace), VERDICT_FILE),
]

/**
 * Writes the page for the trace files or directories in `paths` to `out`; returns a summary for the user.
 *
 * Errors: the first file that cannot be read or written, or is not a trace.
 */
export const writeReport = async (
  paths: readonly string[],
  out: string,
  print: (text: string) => void,
): Promise<E.Either<string, string>> => {
  const files = await findTraceFiles(paths)
  if (E.isLeft(files)) return files
  const problem = outputProblem(out, files.right.flatMap(inputsBeside))
  if (problem !== undefined) return E.left(`${out}: ${problem}`)
  const traces = await readTraces(files.right, print)
  if (E.isLeft(traces)) return traces
  const [first = ''] = files.right
  const pageInfo = {
    title: basename(dirname(resolve(first))),
    verdict: readVerdict(first, traces.right, print),
  }
  const page = writePage(traces.right, pageInfo, out)
  return E.isLeft(page) ? page : E.right(page.right.summary)
}

/**
 * Writes the page to `out`. Returns a summary for the user, and the lines in the order of the page. Errors: a file that cannot be read or
 * written.
 */
export const writePage = (
  traces: Traces,
  pageInfo: { readonly title: string; readonly verdict: Verdict | undefined },
  out: string,
): E.Either<string, { readonly summary: string; readonly lines: readonly TraceLine[] }> => {
  const template = readTextFile(join(ASSET_DIRECTORY, 'page.html'))
  if (E.isLeft(template)) return template
  const spec = readSpecText()
  if (E.isLeft(spec)) return spec
  const page = buildPage({
    ...traces,
    ...pageInfo,
    transitions: { election: electionTransitions(electionMachine), paxos: paxosTransitions(paxosMachine) },
    spec: spec.right,
  })
  const html = packPage(template.right, page)
  const written = writeOutput(out, html)
  if (E.isLeft(written)) return E.left(`${out}: ${written.left}`)
  const summary = `${out}: ${page.lines.length} events, ${(html.length / 1e6).toFixed(1)} MB`
  return E.right({ summary, lines: page.lines })
}
