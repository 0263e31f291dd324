/**
 * `monclave check-traces` without TLC: replays the steps of a quorum through this build's handlers, and checks the rules of membership. The
 * files are streamed three times: for the election, to find the proposals that trim, and for Paxos.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import { electionAdapter, electionLines } from '../graph/election/adapter.ts'
import { paxosAdapter } from '../graph/paxos/adapter.ts'
import { trimsOf, type Trims } from '../graph/paxos/trims.ts'
import type { Trim } from '../graph/paxos/value.ts'
import { isStep } from '../trace/entry.ts'
import { longWalk, type LongReport } from '../trace/long-walk.ts'
import { lacksCause } from '../trace/refusal.ts'
import { EXIT, progressReporter } from './check-result.ts'
import type { MonitorSurvey } from './trace-survey.ts'

const CHUNK_LINES = 100

type Lines = readonly TraceLine[]

async function* stepsOf(
  { reader }: MonitorSurvey,
  adapt = (line: TraceLine): Lines => [line],
): AsyncGenerator<Lines> {
  const lines: TraceLine[] = []
  for await (const entry of reader.entries(false)) {
    if (!isStep(entry) || entry.action === 'Checkpoint') continue
    const origin = reader.origins.get(entry)
    for (const line of adapt(entry)) {
      if (origin !== undefined) reader.origins.set(line, origin)
      lines.push(line)
    }
    if (lines.length >= CHUNK_LINES) yield lines.splice(0)
  }
  yield lines
}

const collectTrims = async (monitors: readonly MonitorSurvey[]): Promise<Trims> => {
  const trims = new Map<string, Trim>()
  for (const monitor of monitors)
    for await (const lines of stepsOf(monitor))
      for (const [name, trim] of trimsOf([lines])) trims.set(name, trim)
  return trims
}

const VERDICT = {
  conforms: [
    EXIT.conforms,
    'agrees with the handlers of this build. Left out by --no-tlc: the specification, and the fsyncs, messages and replies that really happened',
  ],
  violates: [EXIT.violates, 'DOES NOT CONFORM'],
  outOfModel: [EXIT.notChecked, 'NOT CHECKED from there on'],
} as const

const resourceUsageText = (events: number): string => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  const seconds = (userCPUTime + systemCPUTime) / 1e6
  const rate = Math.round(events / seconds).toLocaleString('en')
  return `${events.toLocaleString('en')} events in ${seconds.toFixed(1)} s of CPU time, ${rate} events/s, at most ${Math.round(maxRSS / 1024)} MiB of memory`
}

/** A line that the handlers do not allow. `origin` is its path and line number. */
export interface Stop {
  readonly node: string
  readonly action: string
  readonly origin: string | undefined
  readonly reason: string
}

interface Replay {
  readonly code: number
  /** The last line of the output, which is not printed yet. */
  readonly verdict: string
  /** The next line of each monitor that cannot go on. */
  readonly stops: readonly Stop[]
}

const notChecked = (why: string): Replay => ({
  code: EXIT.notChecked,
  verdict: `NOT CHECKED: ${why}`,
  stops: [],
})

export const replayTraces = async (
  monitors: readonly MonitorSurvey[],
  print: (text: string) => void,
): Promise<Replay> => {
  const partial = monitors.find(({ beginsLate, gaps }) => beginsLate || gaps.length > 0)
  if (partial !== undefined) {
    const why = partial.beginsLate ? 'does not begin with its first start' : 'has a gap'
    return notChecked(`the trace of mon.${partial.reader.name} ${why}, so only TLC can check it`)
  }
  const rankOf = new Map(monitors.map(({ reader }, at) => [reader.name, at]))
  const walks: readonly (readonly [string, () => Promise<LongReport>])[] = [
    [
      'election',
      () =>
        longWalk(
          electionAdapter(rankOf),
          monitors.map((monitor) => stepsOf(monitor, (line) => electionLines([line], rankOf))),
        ),
    ],
    [
      'Paxos',
      async () =>
        longWalk(
          paxosAdapter(rankOf, await collectTrims(monitors)),
          monitors.map((monitor) => stepsOf(monitor)),
          progressReporter(print),
        ),
    ],
  ]
  let events = 0
  for (const [machine, walk] of walks) {
    const { verdict, rejected, lineCount, fieldCount } = await walk()
    events += lineCount
    print(
      `${machine}: ${lineCount.toLocaleString('en')} events, ${fieldCount.toLocaleString('en')} fields compared with the handlers of this build`,
    )
    if (verdict === 'conforms' && lineCount === 0) return notChecked(`the traces have no ${machine} events`)
    if (verdict === 'conforms') continue
    const stops = rejected().map(({ line, reason }) => ({
      node: line.node,
      action: line.action,
      origin: monitors.find(({ reader }) => reader.name === line.node)?.reader.origins.get(line),
      reason,
    }))
    // A trace has ended, and the others wait for its messages: it may have been copied before them.
    const hasEndedEarly = stops.length < monitors.length && stops.every(lacksCause)
    const [code, text] = VERDICT[hasEndedEarly ? 'outOfModel' : verdict]
    return { code, verdict: text, stops }
  }
  print(resourceUsageText(events))
  return { code: VERDICT.conforms[0], verdict: VERDICT.conforms[1], stops: [] }
}
