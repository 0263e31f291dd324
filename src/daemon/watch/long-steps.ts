/**
 * Measures the CPU time of long steps, including their effects. Unlike elapsed time, CPU time does not grow when other programs load the
 * machine, so it distinguishes a monitor that computes too long from a monitor that is starved of CPU.
 *
 * Reading the CPU clock is a system call, so it is done at most once per GRAIN_MS, and after long steps. A measurement may therefore be up
 * to GRAIN_MS too high.
 */
import type { MonitorEvent } from '#monitor/core/event.ts'

export const GRAIN_MS = 2
/** Shorter steps are not recorded. */
export const LONG_MS = 10

export interface StepClocks {
  readonly awakeMs: () => number
  /** The CPU time of this thread. */
  readonly threadCpuMs: () => number
}

/** The fields of an event that determine its name. */
type NamedEvent =
  | Pick<Extract<MonitorEvent, { _tag: 'TimerFired' }>, '_tag' | 'timer'>
  | Pick<Extract<MonitorEvent, { _tag: 'MessageReceived' }>, '_tag' | 'message'>
  | Pick<Extract<MonitorEvent, { _tag: 'Resume' }>, '_tag' | 'runnable'>
  | { readonly _tag: Exclude<MonitorEvent['_tag'], 'Resume' | 'TimerFired' | 'MessageReceived'> }

const nameOf = (event: NamedEvent): string => {
  if (event._tag === 'Resume') return typeof event.runnable === 'number' ? 'job' : `queue ${event.runnable}`
  if (event._tag === 'TimerFired') return `timer ${event.timer}`
  return event._tag === 'MessageReceived' ? event.message._tag : event._tag
}

export class LongSteps {
  private readonly clocks: StepClocks
  private readAtMs = -Infinity
  private threadCpuMs = 0
  private longest = new Map<string, number>()

  constructor(clocks: StepClocks) {
    this.clocks = clocks
  }

  /** Runs and times `handle`. A step that throws, because it has to wait for the disk, is measured too. */
  measure<E extends NamedEvent, A>(event: E, handle: (event: E) => A): A {
    const { awakeMs, threadCpuMs } = this.clocks
    const beganMs = awakeMs()
    if (beganMs - this.readAtMs >= GRAIN_MS) [this.readAtMs, this.threadCpuMs] = [beganMs, threadCpuMs()]
    try {
      return handle(event)
    } finally {
      if (awakeMs() - beganMs >= LONG_MS) this.recordStep(nameOf(event), threadCpuMs() - this.threadCpuMs)
    }
  }

  private recordStep(name: string, ms: number): void {
    if (ms >= LONG_MS && ms > (this.longest.get(name) ?? 0)) this.longest.set(name, ms)
  }

  /** Returns the longest step, in ms, for each kind of event since the last call, and resets the measurements. */
  take(): ReadonlyMap<string, number> {
    const { longest } = this
    this.longest = new Map()
    return longest
  }
}
