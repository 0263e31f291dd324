/** Runs `monclave replay` and prints the result. */
import { mkdirSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { oneLine } from '#base/text.ts'
import { Options } from '#ceph/config/options.ts'
import { TRACE_SUFFIX } from '#consensus/trace/effect.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { outcomeLines, printCause, printFinding, printResult } from '#daemon/replay/describe.ts'
import type { ReplayedStep, ReplayResult, ReplaySettings } from '#daemon/replay/replay.ts'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { outputProblem } from '#io/os/write-output.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { createScreen } from '#toolkit/launch/screen.ts'
import { EVENTS_MAX, writePage } from '../write-report.ts'
import type { ReplayArguments } from './command.ts'
import { listRecordedMonitors, type RecordedMonitor, replayFiles } from './directory.ts'

const EXIT = { same: 0, differs: 1, error: 2 } as const
const CHANGED_LINES_MAX = 8
const STACK_LINES_MAX = 6
const VERSION_CHARS_MAX = 80

const { print } = createScreen(1, () => undefined)
const errors = createScreen(2, () => process.stderr.columns)

type OptionTexts = ReadonlyMap<string, string>

/** Replays the recording in `directory`, prints the result and returns the exit code. */
export const runReplay = (directory: string, args: ReplayArguments): number => {
  const code = E.flatMap(parseOptionOverrides(args.option ?? []), (options) =>
    E.flatMap(listRecordedMonitors(directory), (monitors) =>
      args.show === undefined
        ? replayAll(basename(resolve(directory)), monitors, options, args)
        : showSteps(monitors, options, args.show),
    ),
  )
  if (E.isLeft(code)) errors.print(code.left)
  return E.isLeft(code) ? EXIT.error : code.right
}

const parseOptionOverrides = (assignments: readonly string[]): E.Either<string, OptionTexts> => {
  const options = new Map<string, string>()
  const defaults = Options.of({ cluster: 'ceph', type: 'mon', id: '', host: '', pid: 0 })
  for (const assignment of assignments) {
    const at = assignment.indexOf('=')
    if (at < 0) return E.left(`--option ${assignment}: expected NAME=VALUE, such as mon_lease=2`)
    const [name, text] = [
      assignment.slice(0, at).trim().replace(/[ -]/g, '_'),
      assignment.slice(at + 1).trim(),
    ]
    const validation = defaults.with('override', name, text)
    if (E.isLeft(validation))
      return E.left(
        validation.left._tag === 'InvalidValue'
          ? `--option ${assignment}: not a value of this option${validation.left.why === '' ? '' : `: ${validation.left.why}`}`
          : `--option ${assignment}: there is no such option; monclave ceph config ls lists them`,
      )
    options.set(name, text)
  }
  return E.right(options)
}

/** Replays a monitor at least up to `lastStep`, and shows the progress. */
const replay = (
  { name, paths }: RecordedMonitor,
  settings: ReplaySettings,
  lastStep = Infinity,
): E.Either<string, ReplayResult> => {
  const result = replayFiles(paths, settings, ({ stepCount }) => {
    errors.setStatus(`mon.${name}: step ${stepCount}`)
    return stepCount <= lastStep
  })
  errors.setStatus('')
  return result
}

const showSteps = (
  monitors: readonly RecordedMonitor[],
  options: OptionTexts,
  selection: string,
): E.Either<string, number> => {
  const [, name, from, to = from] = /^(?:mon\.)?([^:]+)(?::(\d+)(?:-(\d+))?)?$/.exec(selection) ?? []
  const lastStep = Number(to ?? Infinity)
  const monitor = monitors.find((one) => one.name === name)
  if (monitor === undefined)
    return E.left(
      `--show ${selection}: expected MONITOR, MONITOR:STEP or MONITOR:FIRST-LAST; the monitors are ${monitors.map((one) => one.name).join(', ')}`,
    )
  let shownCount = 0
  const show = (step: Pick<ReplayedStep, 'number' | 'cause'>, lines: () => readonly string[]): void => {
    if (step.number < Number(from ?? 0) || step.number > lastStep) return
    if (shownCount++ === 0) errors.setStatus('')
    print([printCause(step), ...lines()].join('\n  '))
  }
  const settings: ReplaySettings = {
    options,
    onStep: (step) => show(step, () => outcomeLines(step)),
    onSkipped: (step) => show(step, () => ['not replayed']),
  }
  return E.flatMap(replay(monitor, settings, lastStep), (result) => {
    if (shownCount === 0)
      return E.left(`--show ${selection}: mon.${monitor.name} has ${result.stepCount} steps, numbered from 0`)
    for (const line of versionLines(result)) errors.print(line)
    return E.right(EXIT.same)
  })
}

/** Names the version that can replay a recording, unless it is this one. */
const versionLines = ({ versions }: ReplayResult): readonly string[] =>
  [...versions]
    .filter((version) => version !== MONCLAVE_VERSION)
    .map(
      (version) =>
        `recorded by Monclave ${oneLine(version, VERSION_CHARS_MAX)}, which can replay it; this is ${MONCLAVE_VERSION}`,
    )

/** The last lines of a monitor's trace. */
class Trace {
  private lines: TraceLine[] = []
  /** For each line, the number of the step that produced it. */
  private steps: number[] = []
  private readonly linesMax: number
  private n = 0
  private lastStep = -1

  constructor(linesMax: number) {
    this.linesMax = linesMax
  }

  add(node: string, { number, before, effects }: ReplayedStep): void {
    // As in a monitor's own trace, line numbering restarts where the state does not follow from the preceding lines.
    if (before === undefined || number !== this.lastStep + 1) this.n = 0
    this.lastStep = number
    for (const effect of effects) {
      if (effect._tag !== 'Trace') continue
      this.lines.push({ node, n: this.n++, ...effect.line })
      this.steps.push(number)
    }
    if (this.lines.length > 2 * this.linesMax) this.retainedLines()
  }

  retainedLines(): readonly TraceLine[] {
    const dropped = this.lines.length - this.linesMax
    if (dropped <= 0) return this.lines
    this.steps = this.steps.slice(dropped)
    let n = 0
    this.lines = this.lines.slice(dropped).map((line) => {
      if (line.n === 0) n = 0
      return { ...line, n: n++ }
    })
    this.n = n
    return this.lines
  }

  /** Returns the last line produced at or before `step`. */
  lineAt(step: number): TraceLine | undefined {
    return this.lines[this.steps.findLastIndex((number) => number <= step)]
  }
}

interface ReplayedMonitor {
  readonly name: string
  readonly result: ReplayResult
  readonly trace: Trace
}

const replayAll = (
  title: string,
  monitors: readonly RecordedMonitor[],
  options: OptionTexts,
  { out, traces }: ReplayArguments,
): E.Either<string, number> => {
  const problem = outputProblem(
    out,
    monitors.flatMap(({ paths }) => paths),
  )
  if (problem !== undefined) return E.left(`${out}: ${problem}`)
  const replays: ReplayedMonitor[] = []
  for (const monitor of monitors) {
    const { name } = monitor
    const trace = new Trace(Math.floor(EVENTS_MAX / monitors.length))
    const result = replay(monitor, { options, trace: true, onStep: (step) => trace.add(name, step) })
    if (E.isLeft(result)) return result
    print(printResult(name, result.right))
    for (const line of [...explainFindings(monitor, options, result.right), ...versionLines(result.right)])
      print(`  ${line}`)
    if (result.right.replayedCount < result.right.stepCount)
      print(`  --show ${name} lists all steps, also those that are not replayed`)
    replays.push({ name, result: result.right, trace })
  }
  if (replays.every(({ result }) => result.replayedCount === 0))
    return E.left(
      'no step can be replayed: a file must begin at process startup, contain a complete state snapshot, or be replayed with the preceding file',
    )
  const written = traces === undefined ? E.right(undefined) : writeTraces(traces, replays)
  if (E.isLeft(written)) return E.left(`${traces ?? ''}: ${written.left}`)
  const overridesText = [...options].map(([name, text]) => `${name}=${text}`).join(' ')
  const page = writeReplayPage(overridesText === '' ? title : `${title} with ${overridesText}`, replays, out)
  return E.flatMap(page, () => {
    if (replays.some(({ result }) => result.findingCount > 0)) return E.right(EXIT.differs)
    const partial = replays.filter(({ result }) => result.replayedCount < Math.max(1, result.stepCount))
    return partial.length === 0
      ? E.right(EXIT.same)
      : E.left(
          `NOT CHECKED: not all steps of ${partial.map(({ name }) => `mon.${name}`).join(', ')} can be replayed. The rest is as recorded.`,
        )
  })
}

/** Describes the step of each finding; with `--option`, also how its effects differ from those without the option. */
const explainFindings = (
  monitor: RecordedMonitor,
  options: OptionTexts,
  { findings }: ReplayResult,
): readonly string[] => {
  if (findings.length === 0) return []
  const numbers = findings.map(({ number }) => number)
  const stepsWith = (chosen: OptionTexts): ReadonlyMap<number, ReplayedStep> => {
    const steps = new Map<number, ReplayedStep>()
    const onStep = (step: ReplayedStep): unknown =>
      numbers.includes(step.number) && steps.set(step.number, step)
    replay(monitor, { options: chosen, onStep }, Math.max(...numbers))
    return steps
  }
  const [replayedSteps, baselineSteps] = [
    stepsWith(options),
    options.size === 0 ? undefined : stepsWith(new Map()),
  ]
  return findings.flatMap((finding) => {
    const { number } = finding
    const step = replayedSteps.get(number)
    const details =
      finding._tag === 'Fails'
        ? stackOf(finding.error)
        : finding._tag === 'Differs' && step !== undefined
          ? diffEffects(baselineSteps?.get(number), step, `--show ${monitor.name}:${number}`)
          : []
    return [
      step === undefined ? `step ${number}` : printCause(step),
      ...[printFinding(finding), ...details].map((line) => `  ${line}`),
    ]
  })
}

const stackOf = (error: unknown): readonly string[] =>
  (error instanceof Error ? (error.stack ?? '') : '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line.startsWith('at '))
    .slice(0, STACK_LINES_MAX)

/**
 * Returns the diff between the effects of two replays of a step. A recording stores only hashes of effects, so without `--option` there is
 * no baseline to compare with.
 */
const diffEffects = (
  baselineStep: ReplayedStep | undefined,
  replayedStep: ReplayedStep,
  showHint: string,
): readonly string[] => {
  const [before = [], after = []] = [baselineStep, replayedStep].map((step) =>
    (step === undefined ? [] : outcomeLines(step)).filter((line) => !line.startsWith('log ')),
  )
  const formatUniqueLines = (
    sign: string,
    lines: readonly string[],
    others: ReadonlySet<string>,
  ): readonly string[] => {
    const uniqueLines = lines.filter((line) => !others.has(line))
    const omittedCount = uniqueLines.length - CHANGED_LINES_MAX
    return [
      ...uniqueLines.slice(0, CHANGED_LINES_MAX),
      ...(omittedCount > 0 ? [`… and ${omittedCount} more: ${showHint}`] : []),
    ].map((line) => `${sign} ${line}`)
  }
  return [
    ...formatUniqueLines('-', before, new Set(after)),
    ...formatUniqueLines('+', after, new Set(before)),
  ]
}

const writeTraces = (directory: string, replays: readonly ReplayedMonitor[]): E.Either<string, void> =>
  trySystemCall(() => {
    mkdirSync(directory, { recursive: true })
    for (const { name, trace } of replays) {
      const text = trace.retainedLines().map((line) => `${JSON.stringify(line)}\n`)
      replaceFileSync(join(directory, name + TRACE_SUFFIX), text.join(''), { mode: 0o600 })
    }
  })

const writeReplayPage = (
  title: string,
  replays: readonly ReplayedMonitor[],
  out: string,
): E.Either<string, void> => {
  const traced = replays.filter(({ trace }) => trace.retainedLines().length > 0)
  if (traced.length === 0)
    return E.right(void print('no page: no step of the election or of Paxos is replayed'))
  const traces = {
    monitors: traced.map(({ name }) => name),
    perNode: traced.map(({ trace }) => trace.retainedLines()),
  }
  return E.map(({ summary, lines }: { summary: string; lines: readonly TraceLine[] }) => {
    print(summary)
    for (const { name, result, trace } of traced) {
      const [first] = result.findings
      const line = first && trace.lineAt(first.number)
      if (first !== undefined && line !== undefined)
        print(`${out}#${lines.indexOf(line) + 1}: the last event of mon.${name} up to step ${first.number}`)
    }
  })(writePage(traces, { title, verdict: undefined }, out))
}
