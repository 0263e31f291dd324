/**
 * Explains a refusal by two lines that disagree about one message. A checker sees only that a message was never sent, or that the
 * monitors wait for each other, and so may stop at a line that is right.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import { type Entry, isGap, isStep } from './entry.ts'

type Fields = TraceLine['args']

/** One end of a message. */
interface End {
  readonly entry: Entry
  readonly kind: string
  readonly fields: Fields
}

interface Contradiction {
  readonly kind: string
  readonly field: string
  /** The step that asks for the message; and the effect that sends it, or the step that receives it. */
  readonly cause: readonly [entry: Entry, value: unknown]
  readonly result: readonly [entry: Entry, value: unknown]
}

/** HandleLeaseAck receives LEASE_ACK. */
const kindOf = (name: unknown): string =>
  String(name)
    .replace(/^Handle|^Receive/, '')
    .replace(/(?<=[a-z])(?=[A-Z])/, '_')
    .toUpperCase()

const askedIn = (entry: TraceLine): readonly End[] =>
  entry.out.flatMap(({ kind, ...fields }) =>
    'to' in fields ? [{ entry, kind: kindOf(kind), fields: { from: entry.after['rank'], ...fields } }] : [],
  )

const receivedIn = (entry: TraceLine): readonly End[] =>
  'from' in entry.args && entry.action !== 'LoseMessage'
    ? [{ entry, kind: kindOf(entry.action), fields: { ...entry.args, to: entry.before['rank'] } }]
    : []

/** Reduces an end to what the effect Send records. */
const asSent = ({ entry, kind, fields: { epoch, pn = 0, lastCommitted = 0 } }: End): End => ({
  entry,
  kind,
  fields: { node: entry.node, epoch, pn: Number(pn), lastCommitted: Number(lastCommitted) },
})

const textOf = ({ kind, fields }: End): string => JSON.stringify([kind, Object.entries(fields).sort()])

const differingFields = (a: End, b: End): readonly string[] =>
  Object.keys({ ...a.fields, ...b.fields }).filter(
    (name) => JSON.stringify(a.fields[name]) !== JSON.stringify(b.fields[name]),
  )

/** Results without an equal cause are compared with the causes that are left. With more of them, lines are missing rather than wrong. */
const UNMATCHED_MAX = 20

const contradictionsOf = (causes: readonly End[], results: readonly End[]): readonly Contradiction[] => {
  const open = Map.groupBy(causes, textOf)
  const unmatched = results.filter((result) => open.get(textOf(result))?.shift() === undefined)
  const left = [...open.values()].flat()
  return unmatched.slice(0, unmatched.length > UNMATCHED_MAX ? 0 : undefined).flatMap((result) =>
    left.flatMap((cause): readonly Contradiction[] => {
      const [field, ...more] = cause.kind === result.kind ? differingFields(cause, result) : []
      if (field === undefined || more.length > 0 || field === 'node') return []
      const [asked, got] = [cause.fields[field], result.fields[field]]
      return [{ kind: cause.kind, field, cause: [cause.entry, asked], result: [result.entry, got] }]
    }),
  )
}

/** The pairs of lines whose message differs in exactly one field. `entries` has those of each monitor in their order. */
const contradictionsIn = (entries: readonly Entry[]): readonly Contradiction[] => {
  const steps = entries.filter(isStep)
  const asked = steps.flatMap(askedIn)
  const sent = entries.flatMap((entry) =>
    !isStep(entry) && !isGap(entry) && entry.action === 'Send'
      ? [asSent({ entry, kind: kindOf(entry['op']), fields: entry })]
      : [],
  )
  return [...contradictionsOf(asked, steps.flatMap(receivedIn)), ...contradictionsOf(asked.map(asSent), sent)]
}

export interface Refusal {
  /** The line at which the page opens. */
  readonly at: Entry
  readonly reason: string
}

/** Several lost messages may resemble the one that was received. */
const CAUSES_MAX = 3

/** `refusal`, after the lines that disagree about a message, if there are any. */
export const explained = (
  refusal: Refusal,
  entries: readonly Entry[],
  originOf: (entry: Entry) => string | undefined,
): Refusal => {
  const all = contradictionsIn(entries)
  const own = all.filter(({ cause }) => cause[0] === refusal.at)
  const shown = own.length > 0 ? own.slice(0, 1) : all.filter(({ result }) => result[0] === all[0]?.result[0])
  const place = (entry: Entry): string => originOf(entry) ?? `mon.${entry.node}`
  const texts = shown
    .slice(0, CAUSES_MAX)
    .map(
      ({ kind, field, cause: [sender, sent], result: [receiver, got] }) =>
        `${place(sender)} sends ${kind} with ${field} = ${JSON.stringify(sent)}, but ${place(receiver)} has ${JSON.stringify(got)}`,
    )
  return {
    at: own.length > 0 ? refusal.at : (shown[0]?.result[0] ?? refusal.at),
    reason: [...texts, refusal.reason].join('\n'),
  }
}
