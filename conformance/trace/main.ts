/**
 * `make conformance`: checks that the traces of monitors follow the specification.
 *
 *   node conformance/trace/main.ts [--seeds N] [--moves N] [--copies N] [--simulated] [--no-graph] [--keep DIR]
 *                              [--report FILE] [DIR …]
 *
 * Checks simulated clusters, the runs in traces/, a real quorum of three processes, and a cluster's life (trace/life.ts), on ports from
 * MONCLAVE_PORT. With DIRs, it checks only the traces in them (one `NAME.trace.ndjson` per monitor). `--keep` copies the traces of the real
 * quorum to a directory, and those of the life to its subdirectory `life`; `--no-graph` skips the model checker. An HTML report is written
 * for the first trace that does not conform; if all conform, `--report` writes one for the last trace. The exit code is 1 when a trace
 * violates the specification or has a step that the model does not cover, when too many deliberately corrupted copies of the traces are
 * accepted, or when a check could not run.
 */
import { readdir, writeFile } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { readTrace, listTraces } from '#toolkit/cli/read-trace.ts'
import { ElectionCheck, GRAPH_BOUNDS } from '../graph/election/check.ts'
import { electionGraph } from '../graph/election/graph.ts'
import type { TextGraph } from '../graph/graph.ts'
import { checkLifeCorruptions } from '../graph/membership/corrupt.ts'
import { PaxosCheck } from '../graph/paxos/check.ts'
import { tla2toolsJar } from '../tlc/fetch-tla2tools.ts'
import type { Outcome } from './check.ts'
import { copyTraces, type RealRun } from './cluster.ts'
import { type Effects, readEffects } from './effect/read.ts'
import { requireComplete, runOf } from './effect/tlc-check.ts'
import { judge, type Judgement } from './judge.ts'
import { runLife } from './life.ts'
import { runRealQuorum } from './scenario.ts'
import { writeReportPage, type CheckedTrace } from './verdict.ts'

interface Options {
  readonly seeds: number
  readonly moves: number
  readonly copies: number
  readonly isSimulatedOnly: boolean
  readonly hasGraph: boolean
  readonly keep: string | undefined
  readonly report: string | undefined
  readonly directories: readonly string[]
}

const TRACES_DIRECTORY = join(import.meta.dirname, '../../traces')
/** The number of statechart transitions that the real quorum's trace and the traces in traces/ must cover together. */
const TRANSITIONS_MIN = { election: 15, paxos: 34 }

/** Where the report of a trace that does not conform is written, unless `--report` specifies a file. */
const FAILURE_PAGE = '.cache/conformance/report.html'

const print = (text: string): void => {
  process.stdout.write(`${text}\n`)
}

/** Parses the command line. Errors: throws with a message for the user. */
const parseOptions = (args: string[]): Options => {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      seeds: { type: 'string', default: '40' },
      moves: { type: 'string', default: '300' },
      copies: { type: 'string', default: '10' },
      simulated: { type: 'boolean', default: false },
      'no-graph': { type: 'boolean', default: false },
      keep: { type: 'string' },
      report: { type: 'string' },
    },
  })
  const count = (name: 'seeds' | 'moves' | 'copies'): number => {
    if (!/^\d+$/.test(values[name])) throw new Error(`--${name} is '${values[name]}': give a whole number`)
    return Number(values[name])
  }
  if (values.simulated && positionals.length > 0)
    throw new Error('--simulated takes no directory: leave out the flag or the directories')
  return {
    seeds: count('seeds'),
    moves: count('moves'),
    copies: count('copies'),
    isSimulatedOnly: values.simulated,
    hasGraph: !values['no-graph'],
    keep: values.keep,
    report: values.report,
    directories: positionals,
  }
}

/** Loads or computes TLC's state graph of the election. Errors: the reason why it is not available. */
const loadElectionGraph = async (): Promise<E.Either<string, TextGraph>> => {
  const startedMs = performance.now()
  // The election's graph may be cached, but the Paxos check always runs TLC.
  const jar = await tla2toolsJar()
  if (E.isLeft(jar)) return jar
  const graph = await electionGraph(GRAPH_BOUNDS)
  if (E.isLeft(graph)) return graph
  print(
    `the model checker's graph of the election: ${graph.right.size} states, ${((performance.now() - startedMs) / 1000).toFixed(1)} s`,
  )
  return graph
}

interface Trace {
  readonly title: string
  readonly names: readonly string[]
  readonly perNode: readonly (readonly TraceLine[])[]
  /** Undefined for the traces of a release that recorded no effects. */
  readonly effects: Effects | undefined
}

/** Reads the traces of one run. Errors: a message about the first file that is not a trace. */
const loadTrace = async (
  title: string,
  files: ReadonlyMap<string, string>,
): Promise<E.Either<string, Trace>> => {
  const perNode: (readonly TraceLine[])[] = []
  for (const path of files.values()) {
    const lines = await readTrace(path)
    if (E.isLeft(lines)) return lines
    perNode.push(lines.right)
  }
  const lines = perNode.flat()
  if (lines.length === 0) return E.left(`${title} has no events`)
  if (!lines.some(({ machine }) => machine === 'paxos')) return E.left(`${title} has no Paxos events`)
  const effects = lines.some(({ hasEffects }) => hasEffects) ? await readEffects(files) : E.right(undefined)
  return E.isLeft(effects)
    ? effects
    : E.right({ title, names: [...files.keys()], perNode, effects: effects.right })
}

const LIFE = "a cluster's life"

const recordTrace = async (
  title: string,
  run: () => Promise<E.Either<string, RealRun>>,
  keep: string | undefined,
): Promise<E.Either<string, Trace>> => {
  print(`recording ${title}`)
  const realRun = await run()
  if (E.isLeft(realRun)) return realRun
  print(`${title}: ${realRun.right.story.join('; ')}`)
  if (keep !== undefined) await copyTraces(realRun.right, keep)
  const trace = await loadTrace(title, realRun.right.files)
  if (E.isRight(trace)) await realRun.right.remove()
  return trace
}

const collectRealTraces = async ({
  directories,
  keep,
}: Options): Promise<E.Either<string, readonly Trace[]>> => {
  const storedRuns = (await readdir(TRACES_DIRECTORY, { withFileTypes: true })).filter((entry) =>
    entry.isDirectory(),
  )
  const traces: Trace[] = []
  for (const directory of directories.length > 0
    ? directories
    : storedRuns.map(({ name }) => relative('.', join(TRACES_DIRECTORY, name)))) {
    const files = await listTraces(directory)
    if (E.isLeft(files)) return files
    const trace = await loadTrace(directory, files.right)
    if (E.isLeft(trace)) return trace
    traces.push(trace.right)
  }
  if (directories.length > 0) return E.right(traces)
  const life = await recordTrace(LIFE, runLife, keep && join(keep, 'life'))
  if (E.isLeft(life)) return life
  const trace = await recordTrace('a real quorum', runRealQuorum, keep)
  return E.map((realTrace: Trace) => [...traces, life.right, realTrace])(trace)
}

/** The results, and the traces for which a report can be written. */
interface Results {
  readonly outcomes: readonly Outcome[]
  readonly checked: readonly CheckedTrace[]
}

const conforms = ({ checks }: CheckedTrace): boolean => checks.every(({ verdict }) => verdict === 'conforms')

const checkSimulated = (options: Options, graph: TextGraph | null): Results => {
  const check = new ElectionCheck(graph)
  const startedMs = performance.now()
  for (let seed = 1; seed <= options.seeds; seed++)
    check.checkSimulatedRun(seed, options.moves, options.copies)
  const outcome = check.outcome('election, simulated')
  print(`${outcome.text}\n  ${((performance.now() - startedMs) / 1000).toFixed(1)} s`)
  return { outcomes: [outcome], checked: check.failure === undefined ? [] : [check.failure] }
}

const EFFECTS_VERDICTS: Readonly<Record<Judgement['verdict'], string>> = {
  conforms: 'accepted',
  violates: 'REJECTED',
  notChecked: 'NOT CHECKED',
}

const checkAllEffects = async (traces: readonly Trace[], usesTlc: boolean): Promise<Outcome> => {
  const texts = [
    'steps and effects of real processes, compared by TLC with MonElection, MonPaxos and MonContract',
  ]
  const problems: string[] = []
  const verdicts = new Set<Judgement['verdict']>()
  for (const { title, names, effects, perNode } of traces) {
    if (!usesTlc) {
      texts.push(`  ${title}: not compared: --no-graph`)
      continue
    }
    const { verdict, text } = requireComplete(await judge(runOf(names, perNode.flat(), effects)), effects)
    verdicts.add(verdict)
    if (verdict !== 'conforms') problems.push(`${title}: ${text}`)
    texts.push(`  ${title}: ${EFFECTS_VERDICTS[verdict]}: ${text}`)
  }
  const isGood = problems.length === 0
  return { isGood, lacksEvidence: !isGood && !verdicts.has('violates'), text: texts.join('\n'), problems }
}

const checkReal = async (
  options: Options,
  graph: TextGraph | null,
  traces: readonly Trace[],
): Promise<Results> => {
  const election = new ElectionCheck(graph)
  const paxos = new PaxosCheck()
  const checked: CheckedTrace[] = []
  for (const trace of traces) {
    const { title, names, perNode } = trace
    print(`checking ${title}`)
    // Corrupted copies take most of the time, so only the last trace gets many.
    const copies = options.copies * (trace === traces.at(-1) ? 10 : title === LIFE ? 1 : 0)
    const electionResult = election.checkTrace(title, perNode, names, copies, 1)
    const paxosResult = paxos.checkTrace(title, perNode, names, copies, 1)
    checked.push({ ...trace, title: basename(title), checks: [electionResult, paxosResult] })
  }
  const min = options.directories.length === 0 ? TRANSITIONS_MIN : undefined
  const outcomes = [
    election.outcome('election, real processes', min?.election),
    paxos.outcome('paxos, real processes', min?.paxos),
    await checkAllEffects(traces, graph !== null),
  ]
  const life = checked.find(({ title }) => title === LIFE)
  if (life !== undefined && conforms(life))
    outcomes.push(await checkLifeCorruptions(life.perNode, life.names, graph !== null))
  for (const { text } of outcomes) print(text)
  return { outcomes, checked }
}

/** Writes the HTML report of the first trace that does not conform, or of the last trace when `--report` is given. */
const writeReport = async ({ report }: Options, checked: readonly CheckedTrace[]): Promise<void> => {
  const failed = checked.find((trace) => !conforms(trace))
  const trace = failed ?? (report === undefined ? undefined : checked.at(-1))
  if (trace === undefined) return
  const page = report ?? FAILURE_PAGE
  await writeReportPage(trace, page)
  print(`the report of ${trace.title}: ${page}`)
}

/** One short text for each line at which a check has stopped. */
const rejectionsOf = ({ title, names, perNode, checks }: CheckedTrace): readonly string[] =>
  checks
    .flatMap(({ rejected }) => rejected)
    .map(({ node, line, reason }) => {
      const { n, action } = expectDefined(perNode[names.indexOf(node)]?.[line], 'the rejected line')
      return `${title}: ${node}#${n} ${action}: ${reason}`
    })

/**
 * Writes the counts to RESULTS_FILE for `make ci`. Each outcome is a test; without the model checker, its cross-check counts as skipped.
 * The summary of CI shows only the start of each failure, so the reasons take the place of the statistics.
 */
const writeResults = async ({ outcomes, checked }: Results, hasGraph: boolean): Promise<void> => {
  const file = process.env['RESULTS_FILE']
  if (file === undefined) return
  const failed = outcomes.filter(({ isGood }) => !isGood)
  const failures = [
    ...checked.flatMap(rejectionsOf),
    ...failed.flatMap(({ text, problems = [] }) => (problems.length > 0 ? problems : [text])),
  ].map((text) => text.replaceAll(/\s*\n\s*/g, '; '))
  const skips = hasGraph ? [] : ['cross-check by TLC']
  const passed = outcomes.length - failed.length
  await writeFile(
    file,
    JSON.stringify({ passed, failed: failed.length, skipped: skips.length, failures, skips }),
  )
}

const notChecked = (why: string): number => {
  print(`${why}\nNOT CHECKED`)
  return 1
}

const main = async (options: Options): Promise<number> => {
  const graph = options.hasGraph ? await loadElectionGraph() : E.right(null)
  if (E.isLeft(graph)) return notChecked(`${graph.left}\n--no-graph checks without the model checker`)
  const tlcGraph = graph.right
  const results =
    options.directories.length > 0 || (options.seeds === 0 && !options.isSimulatedOnly)
      ? []
      : [checkSimulated(options, tlcGraph)]
  if (!options.isSimulatedOnly) {
    const traces = await collectRealTraces(options)
    if (E.isLeft(traces)) return notChecked(`no complete trace of real processes: ${traces.left}`)
    results.push(await checkReal(options, tlcGraph, traces.right))
  }
  const checked = results.flatMap((result) => result.checked)
  await writeReport(options, checked)
  const outcomes = results.flatMap((result) => result.outcomes)
  await writeResults({ outcomes, checked }, options.hasGraph)
  const failed = outcomes.filter(({ isGood }) => !isGood)
  if (failed.length === 0) print(`conforms${options.hasGraph ? '' : ', without the model checker'}`)
  else print(failed.every(({ lacksEvidence }) => lacksEvidence) ? 'NOT CHECKED' : 'DOES NOT CONFORM')
  return failed.length === 0 ? 0 : 1
}

const options = E.tryCatch(() => parseOptions(process.argv.slice(2)), E.toError)
process.exitCode = E.isLeft(options) ? notChecked(options.left.message) : await main(options.right)
