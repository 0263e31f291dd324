/**
 * Compares the logged values of a step with the model's, and counts what was assumed because the logs do not show it.
 */
import type { LinePosition } from '../entry.ts'
import type { LoggedStep } from '../step.ts'

/** Why a step cannot be taken now. */
export interface Refusal {
  readonly place: LinePosition
  readonly reason: string
  /** The step needs a step of another monitor, so the fault may be in that monitor's log. */
  readonly isWaiting: boolean
  /** The step waits for a message or a commit that may be missing from the logs. */
  readonly isAssumable?: boolean
}

export const refusal = (step: LoggedStep, reason: string): Refusal => ({
  place: step.entry.place,
  reason,
  isWaiting: false,
})

/**
 * Creates the refusal of a step that waits for another monitor. The refusal points at the step's first fact: the line of the received
 * message, if there is one.
 */
export const waitingRefusal = (step: LoggedStep, reason: string, isAssumable: boolean): Refusal => ({
  place: step.facts[0]?.place ?? step.entry.place,
  reason,
  isWaiting: true,
  isAssumable,
})

/** Counts of what was accepted from the logs without a check. */
export interface AssumptionCounts {
  /** Received messages whose sender's log does not cover the time at which they were sent. */
  messages: number
  /** States of Paxos at the start of a log or a process, or after a store sync. */
  states: number
  /** Election steps whose previous state was unknown, or whose election strategy is not classic. */
  electionSteps: number
  /** Values that were proposed; a log shows only their length. */
  values: number
}

type Fields = Readonly<Record<string, unknown>>

/** The model's field values for a step; see `Fact` in ceph-log/step.ts. Each field of `during` lists the values that it may have. */
export interface ModelStep {
  readonly args: Fields
  readonly before: Fields
  readonly after: Fields
  readonly during: Readonly<Record<string, readonly unknown[]>>
  readonly out: readonly Fields[]
}

const isEqual = (left: unknown, right: unknown): boolean =>
  left === right || (Array.isArray(left) && JSON.stringify(left) === JSON.stringify(right))

const valueText = (value: unknown): string =>
  value === undefined || value === null ? 'none' : JSON.stringify(value).replaceAll('"', '')

const messageText = ({ kind, to }: Fields): string =>
  to === undefined ? valueText(kind) : `${valueText(kind)} to rank ${valueText(to)}`

const PART_TEXT = {
  args: 'of what is received',
  before: 'before the step',
  after: 'after the step',
  during: 'in the step',
}

/** Describes how the model contradicts one logged value; undefined when they agree, and for `size.…`, which the caller compares. */
const describeMismatch = (path: string, value: unknown, model: ModelStep): string | undefined => {
  const [part, name = '', field = ''] = path.split('.')
  const differs = (what: string, allowed: readonly unknown[]): string | undefined =>
    allowed.some((candidate) => isEqual(candidate, value))
      ? undefined
      : `${what} is ${valueText(value)}, the model has ${[...new Set(allowed.map(valueText))].join(' or ')}`
  switch (part) {
    case 'out': {
      const sent = model.out[Number(name)]
      if (sent === undefined) return `this message is not sent by the model`
      return isEqual(sent[field], value)
        ? undefined
        : differs(`${field} of ${messageText(sent)}`, [sent[field]])
    }
    case 'during':
      return differs(`${name} ${PART_TEXT[part]}`, model.during[name] ?? [value])
    case 'args':
    case 'before':
    case 'after':
      return isEqual(model[part][name], value)
        ? undefined
        : differs(`${name} ${PART_TEXT[part]}`, [model[part][name]])
    default:
      return undefined
  }
}

/** Returns a refusal for the first log line of the step that contradicts the model; undefined if all lines agree. */
export const findContradiction = (step: LoggedStep, model: ModelStep): Refusal | undefined => {
  for (const { path, value, place } of step.facts) {
    const reason = describeMismatch(path, value, model)
    if (reason !== undefined) return { place, reason, isWaiting: false }
  }
  const missing = model.out[step.out.length]
  return missing && refusal(step, `the model also sends ${messageText(missing)}`)
}

/** The election epochs in which a monitor may have sent messages that its log does not show. */
export class LogGaps {
  private readonly closed: (readonly [from: number, to: number])[] = []
  private openFrom: number | undefined = 0
  private last = 0

  /** Records that the log shows the monitor in this epoch, which closes an open gap. */
  recordEpoch(epoch: number): void {
    if (this.openFrom !== undefined) this.closed.push([this.openFrom, epoch])
    this.openFrom = undefined
    this.last = epoch
  }

  /** Opens a gap, because the log of a process has ended. */
  open(): void {
    this.openFrom ??= this.last
  }

  get isOpen(): boolean {
    return this.openFrom !== undefined
  }

  has(epoch: number): boolean {
    return (
      epoch >= (this.openFrom ?? Infinity) ||
      this.closed.some(([from, to]) => epoch === from || (from < epoch && epoch < to))
    )
  }
}
