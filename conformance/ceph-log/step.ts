/**
 * One step of Ceph's monitor as a line of a trace. A log shows only some fields of such a line, and some of them several
 * times. So the step keeps each statement with its place in the log.
 */
import type { TraceLine } from '../../src/trace/line.ts'
import type { Entry, Place } from './entry.ts'

/**
 * What a line of the log says about its step.
 *
 * Shape:  `path` is `args.…`, `before.…`, `after.…` or `out.INDEX.…`, as in a trace; `during.…` for a field that has its
 *         value of before or of after; `size.VERSION` for the length of a value that the step passes on.
 */
interface Fact {
  readonly path: string
  readonly value: unknown
  readonly place: Place
}

type Fields = Record<string, unknown>

/** `args`, `before`, `after` and `out` have the first statement about each field. */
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

  /** Records statements of one line. What the step has said already is not kept again. */
  say(part: 'args' | 'before' | 'after' | 'during' | 'size', fields: Readonly<Fields>, place: Place): void {
    for (const [name, value] of Object.entries(fields)) {
      const path = `${part}.${name}`
      if (part === 'size' || this.said(path) !== value) this.facts.push({ path, value, place })
      if (part !== 'during' && part !== 'size') this[part][name] ??= value
    }
  }

  /** Records statements about the next message that the step sends. */
  announce(fields: Readonly<Fields>, place: Place): void {
    for (const [name, value] of Object.entries(fields))
      this.facts.push({ path: `out.${this.out.length}.${name}`, value, place })
  }

  send(fields: Readonly<Fields>, place: Place): void {
    this.announce(fields, place)
    this.out.push(fields)
  }

  /** The last statement about a field. */
  said(path: string): unknown {
    return this.facts.findLast((fact) => fact.path === path)?.value
  }
}

/** The ranks in Ceph's text of a set. */
export const ranksIn = (text: string): readonly number[] => text.split(',').map(Number)
