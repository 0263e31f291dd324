/**
 * Explains a refusal by two lines that disagree about one fact. A checker sees only that a message was never sent, or that the monitors
 * wait for each other, and so may stop at a line that is right.
 */
import type { Entry } from './entry.ts'
import { misplacedLines, type OriginOf } from './misplaced.ts'
import { type Relation, relationsIn, type Statement } from './statement.ts'

interface Contradiction {
  readonly field: string
  readonly cause: Statement
  /** Equal statements, for one of which there is no cause. */
  readonly results: readonly [Statement, ...Statement[]]
}

const textOf = ({ subject, fields }: Statement): string =>
  JSON.stringify([subject, Object.entries(fields).sort()])

const differingFields = (a: Statement, b: Statement): readonly string[] =>
  Object.keys({ ...a.fields, ...b.fields }).filter(
    (name) => JSON.stringify(a.fields[name]) !== JSON.stringify(b.fields[name]),
  )

/** With more results that lack a cause, lines are missing rather than wrong. */
const UNMATCHED_MAX = 20
/** Several lost messages may resemble the one that was received, and several received ones each other. */
const SHOWN_MAX = 3

/** Compares each result without an equal cause with the causes that differ from it in one field, the nearest first. */
const contradictionsOf = (
  { causes, results, isUsedUp }: Relation,
  distance: (a: Entry, b: Entry) => number,
): readonly Contradiction[] => {
  const open = Map.groupBy(causes, textOf)
  const lacking = results.filter((result) =>
    isUsedUp ? open.get(textOf(result))?.shift() === undefined : !open.has(textOf(result)),
  )
  const unmatched = [...Map.groupBy(lacking, textOf).values()]
  if (unmatched.length > UNMATCHED_MAX) return []
  const left = [...open.values()].flatMap((equal) => equal.slice(0, isUsedUp ? undefined : 1))
  return unmatched.flatMap(([result]) => {
    if (result === undefined) return []
    const twins = isUsedUp ? results.filter((one) => one !== result && textOf(one) === textOf(result)) : []
    return left
      .filter(({ subject }) => subject === result.subject)
      .toSorted((a, b) => distance(a.entry, result.entry) - distance(b.entry, result.entry))
      .flatMap((cause): readonly Contradiction[] => {
        const [field, ...more] = differingFields(cause, result)
        return field === undefined || more.length > 0
          ? []
          : [{ field, cause, results: [result, ...twins.slice(0, SHOWN_MAX)] }]
      })
      .slice(0, SHOWN_MAX)
  })
}

export interface Refusal {
  /** The line at which the page opens. */
  readonly at: Entry
  readonly reason: string
}

/** `refusal`, after the lines that disagree, if there are any. `entries` has those of each monitor together, in their order. */
export const explained = (refusal: Refusal, entries: readonly Entry[], originOf: OriginOf): Refusal => {
  const positions = new Map(entries.map((entry, at) => [entry, at]))
  const distance = (a: Entry, b: Entry): number =>
    a.node === b.node ? Math.abs((positions.get(a) ?? 0) - (positions.get(b) ?? 0)) : entries.length
  const all = relationsIn(entries).flatMap((relation) => contradictionsOf(relation, distance))
  const own = all.filter(({ cause, results }) =>
    [cause, ...results].some(({ entry }) => entry === refusal.at),
  )
  const shown = [...new Set([...own, ...all])].slice(0, SHOWN_MAX)
  const place = ({ entry }: Statement): string => originOf(entry) ?? `mon.${entry.node}`
  const texts = shown.map(({ field, cause, results }) => {
    const [expected, found] = [cause, results[0]].map(({ fields }) => JSON.stringify(fields[field] ?? null))
    return `${place(cause)} has ${cause.subject.replace(/ #.*/, '')} with ${field} = ${expected}, but ${results.map(place).join(' or ')} has ${found}`
  })
  return {
    at: own.length > 0 ? refusal.at : (shown[0]?.results[0].entry ?? refusal.at),
    reason: [...texts, refusal.reason].join('\n'),
  }
}

/** The explained refusal of `line`, for which TLC has given the reason `text`. */
export const explainedJudgement = (
  line: Entry,
  text: string,
  entries: readonly Entry[],
  originOf: OriginOf,
): Refusal => {
  const numbers = 'numbers' in line ? ` ${JSON.stringify(line.numbers)}` : ''
  const reason = `${originOf(line) ?? 'a gap'}: mon.${line.node}, ${line.action}${numbers}: ${text}`
  return explained(
    { at: line, reason: [...misplacedLines(line, text, entries, originOf), reason].join('\n') },
    entries,
    originOf,
  )
}
