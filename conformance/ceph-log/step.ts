/**
 * One step of a Ceph monitor, in the form of a trace line. A log shows only some fields of a trace line, and some fields several
 * times, so the step keeps each logged value (a `Fact`) with its position in the log.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Entry, LinePosition } from './entry.ts'

/**
 * The value of one field of a step, according to one log line.
 *
 * Format: `path` is `args.…`, `before.…`, `after.…` or `out.INDEX.…`, as in a trace; `during.…` for a field that may show its
 *         value before or after the step; `size.VERSION` for the length of a Paxos value that the step sends or stores.
 */
interface Fact {
  readonly path: string
  readonly value: unknown
  readonly place: LinePosition
}

type Fields = Record<string, unknown>

/** `args`, `before`, `after` and `out` hold the first logged value of each field; `facts` holds all logged values. */
export class LoggedStep implements TraceLine {
  readonly node: string
  readonly n: number
  readonly machine: TraceLine['machine']
  readonly action: string
  readonly args: Fields = {}
  readonly before: Fields = {}
  readonly after: Fields = {}
  readonly out: Fields[] = []
  readonly facts: Fact[] = []
  /** The step's first line. */
  readonly entry: Entry

  constructor(node: string, machine: TraceLine['machine'], action: string, entry: Entry) {
    this.node = node
    this.n = entry.place.line
    this.machine = machine
    this.action = action
    this.entry = entry
  }

  /** Records the field values of one log line. Except for sizes, a value that equals the field's previous value is skipped. */
  record(
    part: 'args' | 'before' | 'after' | 'during' | 'size',
    fields: Readonly<Fields>,
    place: LinePosition,
  ): void {
    for (const [name, value] of Object.entries(fields)) {
      const path = `${part}.${name}`
      if (part === 'size' || this.lastValueOf(path) !== value) this.facts.push({ path, value, place })
      if (part !== 'during' && part !== 'size') this[part][name] ??= value
    }
  }

  /** Records field values of the next message that the step sends. */
  announce(fields: Readonly<Fields>, place: LinePosition): void {
    for (const [name, value] of Object.entries(fields))
      this.facts.push({ path: `out.${this.out.length}.${name}`, value, place })
  }

  send(fields: Readonly<Fields>, place: LinePosition): void {
    this.announce(fields, place)
    this.out.push(fields)
  }

  /** The last logged value of a field. */
  lastValueOf(path: string): unknown {
    return this.facts.findLast((fact) => fact.path === path)?.value
  }
}

/** Parses a set of ranks as Ceph prints it: `0,1,2`. */
export const parseRankSet = (text: string): readonly number[] => text.split(',').map(Number)
