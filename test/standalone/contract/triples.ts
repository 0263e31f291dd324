/**
 * Rounds A, B, A, in which each step depends on those before it. A is a call of each command. B is another call of that command, or one
 * that may undo A: a command of the same subject with A's arguments, or A with one other argument.
 */
import { labelOf, type Command } from './round.ts'
import { type Search, WRITES } from './search.ts'

const DRAWS = 24
const CANDIDATES_MAX = 2
const VERBS =
  /^(?:set|add|create|new|rm|remove|del|delete|purge|destroy|enable|disable|in|out|rename|get|or)$/

/** `osd pg upmap` for `osd pg-upmap` and `osd rm-pg-upmap`; `osd pool snap` for `osd pool mksnap` and `osd pool rmsnap`. */
const subjectOf = (prefix: string): string =>
  prefix
    .split(/[ _-]/)
    .map((word) => word.replace(/^(?:un|rm|mk)(?=.)/, ''))
    .filter((word) => !VERBS.test(word))
    .join(' ')

const BY_SUBJECT = Map.groupBy(WRITES, ({ prefix }) => subjectOf(prefix))

const distinct = (calls: readonly Command[]): readonly Command[] => [
  ...new Map(calls.map((call) => [labelOf(call), call])).values(),
]

export function* triples(search: Search): Generator<readonly Command[]> {
  const model = search.model()
  const callsOf = new Map(
    WRITES.map((write) => [write, distinct(Array.from({ length: DRAWS }, () => search.draw(write, model)))]),
  )
  /** `call`, with the values that `other` has for the same arguments. An argument that repeats another, as `pool2` does, follows it. */
  const like = (call: Command, other: Command): Command => {
    const { prefix, ...args } = call.fields
    const entries = Object.entries(args)
    const valueOf = (name: string, value: unknown): unknown => {
      const [source = name] = entries.find(([first, same]) => same === value && first in other.fields) ?? []
      return other.fields[name] ?? other.fields[source] ?? value
    }
    const fields = Object.fromEntries(entries.map(([name, value]) => [name, valueOf(name, value)]))
    return search.command({ prefix, ...fields }, call.input)
  }
  for (const [write, calls] of callsOf) {
    const shapes = new Set<string>()
    for (const a of calls) {
      // Optional arguments may select another table, as `range` does for the blocklist.
      const shape = Object.keys(a.fields).slice(0, 2).join()
      const after = shapes.has(shape) ? undefined : search.changedBy(a)
      if (after === undefined) continue
      shapes.add(shape)
      const others = calls.filter((call) => call !== a)
      const variants = Object.keys(a.fields).map((name) =>
        others
          .filter(({ fields }) => name in fields && String(fields[name]) !== String(a.fields[name]))
          .map(({ fields }) => search.command({ ...a.fields, [name]: fields[name] }, a.input)),
      )
      const relatives = (BY_SUBJECT.get(subjectOf(write.prefix)) ?? [])
        .filter((other) => other !== write)
        .map((other) => (callsOf.get(other) ?? []).map((call) => like(call, a)))
      for (const candidates of [others, ...variants, ...relatives]) {
        const b = distinct(candidates)
          .slice(0, CANDIDATES_MAX)
          .find((call) => search.changedBy(call, after) !== undefined)
        if (b !== undefined) yield [a, b, a]
      }
    }
  }
}
