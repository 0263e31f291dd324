/**
 * The data of the HTML page that shows a trace, as make-page.ts passes it to the page's script.
 *
 * An event is a line of some monitor's trace. Events are numbered from 0 in the order of the page, in which every message is
 * received after it was sent; a monitor is its index in `monitors`. -1 means none.
 */
import type { TraceLine } from '#consensus/trace/line.ts'

export type Machine = TraceLine['machine']

/** The mode of a monitor before its first line, after its last one, and in a gap. */
export const NO_TRACE = 'no trace'

/** Stands for the receiving event of a message that is still on its way at the end of a counterexample. */
export const IN_TRANSIT = -2

/** A line as the page has it, with its file and line number if they are known: `a.trace.ndjson:132`. */
export type PageLine = TraceLine & { readonly origin?: string | undefined }

/** A next step that the model allows a monitor. */
export interface Successor {
  readonly action: string
  readonly args: TraceLine['args']
  readonly after: TraceLine['after']
  readonly out: TraceLine['out']
}

/** An event that the specification does not allow after the preceding events. */
export interface RejectedEvent {
  readonly event: number
  readonly reason: string
  readonly successors: readonly Successor[]
}

/** The result of checking the trace lines of one state machine against the specification. */
export interface CheckResult {
  readonly machine: Machine
  readonly verdict: 'conforms' | 'violates' | 'outOfModel'
  /** Number of lines that the check has accepted. */
  readonly takenCount: number
  /** Number of fields compared between the trace and the model. */
  readonly fieldCount: number
  /** In the order of the page. If there are several, the check cannot tell which of them is wrong. */
  readonly rejected: readonly RejectedEvent[]
}

/** An operator of the specification. */
export interface Definition {
  readonly name: string
  readonly module: string
  /** Line in its file, from 1. */
  readonly line: number
  readonly text: string
}

export interface Action {
  readonly machine: Machine
  readonly name: string
  /** Index in `definitions`, -1 when the specification has no such operator. */
  readonly definition: number
  /** Ceph's name for the action; empty when there is none. */
  readonly ceph: string
}

/** A transition of a statechart, and how often it occurs in the trace. */
export interface TransitionCoverage {
  readonly machine: Machine
  readonly from: string
  readonly action: string
  readonly to: string
  readonly count: number
  /** The first event that took this transition, or -1. */
  readonly first: number
}

/** The events in columnar form: each array has one item per event. */
export interface EventColumns {
  readonly monitor: readonly number[]
  readonly action: readonly number[]
  /** Index in `modes` of the monitor's mode after this event; `down` before a restart, and `NO_TRACE` where lines are missing. */
  readonly mode: readonly number[]
  /** Index in `notes` of a short text about what has changed. */
  readonly note: readonly number[]
}

/** The messages in columnar form, sorted by their sending event; messages whose sender is not in the trace come first. */
export interface MessageColumns {
  /** The sending event; -1 if it is not in the trace. */
  readonly sent: readonly number[]
  /** The receiving event; -1 if it is not in the trace, or `IN_TRANSIT`. */
  readonly received: readonly number[]
  readonly from: readonly number[]
  readonly to: readonly number[]
}

export interface Counterexample {
  /** The property that it breaks, and its text in TLA+. */
  readonly property: string
  readonly definition: string
  /** For each event, the number of its step in TLC's output. A step has an event for each monitor that it concerns. */
  readonly steps: readonly number[]
  /** The mode of each monitor in the initial state. */
  readonly firstModes: readonly string[]
}

export interface PageData {
  readonly title: string
  /** Set if the events are a counterexample of TLC. */
  readonly counterexample?: Counterexample | undefined
  readonly monitors: readonly string[]
  readonly actions: readonly Action[]
  readonly modes: readonly string[]
  readonly notes: readonly string[]
  readonly events: EventColumns
  readonly messages: MessageColumns
  /** The result for the whole trace, which takes precedence over `checks`. */
  readonly conclusion?:
    | {
        readonly by: 'tlc' | 'handlers'
        readonly verdict: 'conforms' | 'violates' | 'notChecked'
        readonly text: string
      }
    | undefined
  /** The results for each state machine, if there are any. */
  readonly checks: readonly CheckResult[]
  readonly definitions: readonly Definition[]
  readonly transitions: readonly TransitionCoverage[]
  /** The page embeds the full trace lines in blocks, which it loads on demand. This is the number of lines per block. */
  readonly linesPerBlock: number
}
