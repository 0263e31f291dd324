/** The first pass of `check-traces`: finds out which period the traces cover, what they lack, and how the clocks differ. */
import type { TraceLine } from '#consensus/trace/line.ts'
import { type Entry, isGap, isStep } from '../trace/entry.ts'
import { items } from '../trace/tla.ts'
import { Clocks, msOf } from './clocks.ts'
import type { TraceReader } from './trace-reader.ts'

/** Times of day on the monitor's own clock. The traces of earlier releases have none. */
export interface Period {
  fromMs: number | undefined
  untilMs: number | undefined
}

export class MonitorSurvey implements Period {
  readonly reader: TraceReader
  readonly gaps: (Period & { readonly why: string })[] = []
  /** The monitors with which it was in a quorum. */
  readonly members = new Set<string>()
  fromMs: number | undefined
  untilMs: number | undefined
  stepCount = 0
  effectCount = 0
  /** The steps whose effects were recorded, but are not in the files. */
  bareStepCount = 0
  hasPaxos = false
  beginsLate = false
  lastCommitted = 0
  private hasJustStarted = false
  private lacksEffects = false

  constructor(reader: TraceReader) {
    this.reader = reader
  }

  add(entry: Entry, clocks: Clocks): void {
    if (isStep(entry)) this.addStep(entry)
    else if (isGap(entry)) {
      this.lacksEffects ||= entry.ofEffects === true
      const why = this.reader.origins.get(entry)
      if (why !== undefined) this.gaps.push({ why, fromMs: this.untilMs, untilMs: undefined })
    } else {
      this.effectCount++
      clocks.add(entry)
      this.untilMs = entry.wall && msOf(entry.wall)
      this.fromMs ??= this.untilMs
      const gap = this.gaps.at(-1)
      if (gap !== undefined) gap.untilMs ??= this.untilMs
    }
    this.hasJustStarted = entry.action === 'Start'
  }

  private addStep({ n, hasEffects, machine, action, args, after, monmap, store }: TraceLine): void {
    if (n === 0) this.lacksEffects = hasEffects === true && !this.hasJustStarted
    if (this.lacksEffects) this.bareStepCount++
    if (this.stepCount++ === 0) this.beginsLate = args['persistedEpoch'] !== 0 || store?.isEmpty === false
    if (machine !== 'paxos') return
    this.hasPaxos ||= action !== 'Checkpoint'
    this.lastCommitted = Number(after['lastCommitted'])
    for (const rank of items(after['quorum'])) {
      const name = monmap?.ranks[Number(rank)]
      // A first monmap that is made from `mon_host` has placeholders.
      if (name?.startsWith('noname-') === false) this.members.add(name)
    }
  }
}

export interface Survey {
  readonly monitors: readonly MonitorSurvey[]
  readonly clocks: Clocks
}

/** `onProgress` gets the number of steps so far. Errors: those of `TraceReader.entries`. */
export const surveyTraces = async (
  readers: readonly TraceReader[],
  withEffects: boolean,
  onProgress: (count: number) => void,
): Promise<Survey> => {
  const clocks = new Clocks()
  const monitors = readers.map((reader) => new MonitorSurvey(reader))
  const unfinished = monitors.map((monitor) => ({ monitor, entries: monitor.reader.entries(withEffects) }))
  let count = 0
  for (let first = unfinished[0]; first !== undefined; first = unfinished[0]) {
    const next = await first.entries.next()
    if (next.done === true) unfinished.shift()
    else {
      first.monitor.add(next.value, clocks)
      if (isStep(next.value)) onProgress(++count)
    }
    unfinished.sort((a, b) => a.monitor.lastCommitted - b.monitor.lastCommitted)
  }
  return { monitors, clocks }
}

/** The period in which all monitors were traced; undefined if some have no times. */
export const commonPeriod = ({
  monitors,
  clocks,
}: Survey): { fromMs: number; untilMs: number } | undefined => {
  const clockOf = clocks.relate(0)
  const times = (end: keyof Period): readonly number[] =>
    monitors.map((monitor) => (monitor[end] ?? NaN) - clockOf(monitor.reader.name).aheadMs)
  const [fromMs, untilMs] = [Math.max(...times('fromMs')), Math.min(...times('untilMs'))]
  return Number.isNaN(fromMs + untilMs) ? undefined : { fromMs, untilMs }
}

/**
 * Whether two monitors of one quorum were never traced at the same time. A lost monitor and its replacement need not be, although one
 * monmap lists both if the replacement is added first.
 */
export const hasDisjointPeers = (survey: Survey): boolean =>
  survey.monitors.some((one) =>
    survey.monitors.some((other) => {
      if (!one.members.has(other.reader.name)) return false
      const { fromMs = 0, untilMs = 0 } = commonPeriod({ ...survey, monitors: [one, other] }) ?? {}
      return fromMs > untilMs
    }),
  )
