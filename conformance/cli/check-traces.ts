/**
 * `monclave check-traces`: lets TLC judge the steps and effects of a cluster's monitors. The files are streamed twice, for the survey and
 * for TLC, so they may have any length. With --no-tlc, replay-traces.ts checks what it can.
 */
import { basename, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { outputProblem } from '#io/os/write-output.ts'
import { listTraceFiles } from '#toolkit/cli/read-trace.ts'
import { inputsBeside } from '#toolkit/cli/write-report.ts'
import { tla2toolsJar } from '../tlc/fetch-tla2tools.ts'
import { type Entry, isGap, isStep } from '../trace/entry.ts'
import { judge } from '../trace/judge.ts'
import { type Refusal, refusalByTlc, refusalsByHandlers } from '../trace/refusal.ts'
import type { Counts } from '../trace/translate.ts'
import { CLOCK_ERROR_MS, countsText, countText, EXIT, progressReporter } from './check-result.ts'
import { type Clock, msOf } from './clocks.ts'
import { catchReadError } from './read-lines.ts'
import { replayTraces, type Stop } from './replay-traces.ts'
import { RESTART, TraceReader } from './trace-reader.ts'
import {
  commonPeriod,
  hasDisjointPeers,
  type MonitorSurvey,
  type Period,
  type Survey,
  surveyTraces,
} from './trace-survey.ts'
import { VerdictPage } from './verdict-page.ts'

export interface TraceOptions {
  readonly tlc?: boolean
  /** Units: milliseconds since 1970. */
  readonly since?: number
  /** Units: milliseconds. */
  readonly clockError?: number
  readonly out?: string
}

type Print = (text: string) => void

const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '')

const periodText = ({ fromMs, untilMs }: Period): string =>
  (fromMs === undefined ? '' : ` from ${timeText(fromMs)}`) +
  (untilMs === undefined ? '' : ` to ${timeText(untilMs)}`)

const printSurvey = (
  { reader, stepCount, effectCount, gaps, ...period }: MonitorSurvey,
  print: Print,
): void => {
  print(
    `mon.${reader.name}: ${countText(stepCount)} steps and ${countText(effectCount)} effects${periodText(period)}`,
  )
  for (const gap of gaps) print(`  gap${periodText(gap)}: ${gap.why}`)
}

/** The share of a monitor's steps that may come after the end of its effects. */
const BARE_SHARE_MAX = 0.1

/** What keeps traces without a violation from conforming. The last lines before a restart or a copy are always missing, and do not. */
const missingEvidence = (survey: Survey, { assumed }: Counts): readonly string[] => {
  const { monitors } = survey
  const untraced = new Set(monitors.flatMap(({ members }) => [...members]))
  for (const { reader, stepCount } of monitors) if (stepCount > 0) untraced.delete(reader.name)
  return [
    ...[...untraced].map((name) => `mon.${name} was in a quorum, but has no trace`),
    ...monitors
      .filter(({ gaps }) => gaps.some(({ why }) => why !== RESTART))
      .map(({ reader }) => `the trace of mon.${reader.name} has a gap`),
    ...monitors
      .filter(({ stepCount, bareStepCount }) => bareStepCount > BARE_SHARE_MAX * stepCount)
      .map(
        ({ reader, stepCount, bareStepCount }) =>
          `the effects of mon.${reader.name} are missing for ${countText(bareStepCount)} of ${countText(stepCount)} steps`,
      ),
    ...(assumed > 0 && hasDisjointPeers(survey) ? ['the traces have no period in common'] : []),
  ]
}

const clockText = (name: string, { aheadMs, errorMs }: Clock): string =>
  errorMs === Infinity
    ? `mon.${name} unknown`
    : `mon.${name} ${Math.round(aheadMs)} ± ${Math.ceil(errorMs)} ms`

/** Adds to each request and reply when it has happened at the earliest and at the latest. */
async function* timedEntries(
  reader: TraceReader,
  clock: Clock | undefined,
  page: VerdictPage,
): AsyncGenerator<Entry> {
  for await (const entry of reader.entries()) {
    if (clock !== undefined && !isStep(entry) && !isGap(entry) && entry.isWrite !== undefined) {
      const [ms, errorMs] =
        entry.wall === undefined ? [0, Infinity] : [msOf(entry.wall) - clock.aheadMs, clock.errorMs]
      entry['at'] = [ms - errorMs, ms + errorMs]
    }
    page.add(entry, reader.origins.get(entry))
    yield entry
  }
}

const checkedText = ({ steps, commits, fsyncs, messages, writes, reads }: Counts): string =>
  countsText({ steps, commits, fsyncs, messages, writes, reads })

const printCounts = (survey: Survey, counts: Counts, print: Print): void => {
  const period = commonPeriod(survey)
  if (period !== undefined && period.fromMs <= period.untilMs)
    print(`period: all monitors are traced${periodText(period)}`)
  const { undecided, assumed } = counts
  print(`checked: ${checkedText(counts)}`)
  if (undecided > 0)
    print(`undecided: ${countsText({ reads: undecided })}, which may be stale within the error of the clocks`)
  if (assumed > 0)
    print(`assumed: the causes of messages and replies that are in no trace, ${countText(assumed)} in all`)
  for (const { reader, effectCount, bareStepCount } of survey.monitors)
    if (effectCount === 0 || bareStepCount > 0)
      print(
        `not compared: the fsyncs, messages and replies of mon.${reader.name}${effectCount === 0 ? '' : ` in ${countsText({ steps: bareStepCount })}`}`,
      )
}

const stepCountOf = (monitors: readonly MonitorSurvey[]): number =>
  monitors.reduce((sum, { stepCount }) => sum + stepCount, 0)

const checkWithTlc = async (
  directory: string,
  survey: Survey,
  { clockError = CLOCK_ERROR_MS, out }: TraceOptions,
  print: Print,
): Promise<number> => {
  const { monitors, clocks } = survey
  const readers = monitors.map(({ reader }) => reader)
  const clockOf = clocks.isShared ? undefined : clocks.relate(clockError)
  if (monitors.some(({ effectCount }) => effectCount > 0))
    print(
      `clocks: ${clockOf === undefined ? 'one machine' : readers.map(({ name }) => clockText(name, clockOf(name))).join(', ')}`,
    )
  const total = stepCountOf(monitors)
  const page = new VerdictPage()
  const title = basename(resolve(directory))
  const { verdict, text, line, counts } = await judge(
    new Map(readers.map((reader) => [reader.name, timedEntries(reader, clockOf?.(reader.name), page)])),
    { onWindow: ({ steps }) => print(`TLC: ${countText(steps)} of ${countText(total)} steps`) },
  )
  if (line !== undefined) {
    const refusal = refusalByTlc(line, text, page.perNode, page.originOf)
    print(refusal.reason)
    print(page.writeFailure({ by: 'tlc', refusals: [refusal], stepCount: total }, title, out))
  } else if (verdict !== 'conforms' && out !== undefined)
    print(page.write({ by: 'tlc', verdict, text }, title, out))
  if (verdict !== 'conforms') {
    print(verdict === 'violates' ? 'DOES NOT CONFORM' : `NOT CHECKED: ${text}`)
    return EXIT[verdict]
  }
  printCounts(survey, counts, print)
  const missing = missingEvidence(survey, counts)
  if (out !== undefined) {
    const texts = [...missing, `TLC found no violation in ${checkedText(counts)}`]
    print(
      page.write(
        { by: 'tlc', verdict: missing.length === 0 ? 'conforms' : 'notChecked', text: texts.join('; ') },
        title,
        out,
      ),
    )
  }
  print(missing.length === 0 ? 'conforms' : `NOT CHECKED: ${missing.join('; ')}. The rest has no violation.`)
  return missing.length === 0 ? EXIT.conforms : EXIT.notChecked
}

/** A page keeps only the last entries of each monitor, which must include the refused one. */
const ENTRIES_AFTER_REFUSAL = 5000

/** Reads each trace into `page` until shortly after its stop, and returns the entries at which the replay has stopped. */
const readUpTo = async (
  stops: readonly Stop[],
  monitors: readonly MonitorSurvey[],
  page: VerdictPage,
): Promise<readonly Refusal[]> => {
  const found: Refusal[] = []
  for (const { reader } of monitors) {
    const stop = stops.find(({ node }) => node === reader.name)
    let leftCount = Infinity
    for await (const entry of reader.entries(false)) {
      const origin = reader.origins.get(entry)
      page.add(entry, origin)
      if (stop !== undefined && origin === stop.origin) {
        found.push({ at: entry, reason: stop.reason })
        leftCount = ENTRIES_AFTER_REFUSAL
      }
      if (leftCount-- === 0) break
    }
  }
  return found
}

const checkWithHandlers = async (
  directory: string,
  { monitors }: Survey,
  { out }: TraceOptions,
  print: Print,
): Promise<number> => {
  const lines: string[] = []
  const record = (text: string): void => {
    print(text)
    if (!/ so far$| of CPU time/.test(text)) lines.push(text)
  }
  const { code, verdict: text, stops } = await replayTraces(monitors, record)
  const page = new VerdictPage()
  const title = basename(resolve(directory))
  if (code === EXIT.violates) {
    const refusals = refusalsByHandlers(await readUpTo(stops, monitors, page), page.perNode, page.originOf)
    if (refusals.length > 1) print(`The check cannot tell which of these ${refusals.length} lines is wrong:`)
    const reasons = refusals.map(({ reason }) => reason.split('\n'))
    for (const line of new Set([...reasons.map(([first = '']) => first), ...reasons.flat()])) print(line)
    print(page.writeFailure({ by: 'handlers', refusals, stepCount: stepCountOf(monitors) }, title, out))
  } else {
    for (const { origin, node, action, reason } of stops)
      record(`${origin ?? 'a line'}: mon.${node}, ${action}: ${reason}`)
    if (out !== undefined) {
      await readUpTo(stops, monitors, page)
      const verdict = code === EXIT.conforms ? 'conforms' : 'notChecked'
      print(page.write({ by: 'handlers', verdict, text: [...lines, text].join('; ') }, title, out))
    }
  }
  print(text)
  return code
}

const check = async (
  directory: string,
  all: readonly TraceReader[],
  options: TraceOptions,
  print: Print,
): Promise<number> => {
  const { since, tlc } = options
  const readers = since === undefined ? all : await Promise.all(all.map((reader) => reader.since(since)))
  const jar = tlc === false ? undefined : await tla2toolsJar()
  if (jar !== undefined && E.isLeft(jar)) {
    print(jar.left)
    print(
      'NOT CHECKED: TLC cannot run. With --no-tlc, the steps are only replayed through the handlers of this build.',
    )
    return EXIT.notChecked
  }
  const survey = await surveyTraces(
    readers,
    jar !== undefined,
    progressReporter((text) => print(`read ${text}`)),
  )
  for (const monitor of survey.monitors) printSurvey(monitor, print)
  if (!survey.monitors.some(({ hasPaxos, untilMs = Infinity }) => hasPaxos && untilMs >= (since ?? 0))) {
    print(`NOT CHECKED: the traces have no Paxos events${periodText({ fromMs: since, untilMs: undefined })}`)
    return EXIT.notChecked
  }
  return (jar === undefined ? checkWithHandlers : checkWithTlc)(directory, survey, options, print)
}

/** Prints the result and returns the exit code. Errors: a message when a file cannot be read, or is not a trace. */
export const checkTraces = async (
  directory: string,
  print: Print,
  options: TraceOptions = {},
): Promise<E.Either<string, number>> => {
  const files = await listTraceFiles(directory)
  if (E.isLeft(files)) return files
  const { out } = options
  const problem =
    out === undefined ? undefined : outputProblem(out, [...files.right.values()].flat().flatMap(inputsBeside))
  if (problem !== undefined) return E.left(`${out ?? ''}: ${problem}`)
  if (files.right.size === 0)
    return E.left(
      `${directory}: no traces found; set monclave_tracing, and copy the files in trace/ of each monitor's data directory here`,
    )
  const readers = [...files.right].map(([name, paths]) => new TraceReader(name, paths))
  return catchReadError(directory, check(directory, readers, options, print).then(E.right))
}
