/** Turns the two sides of a failed comparison, as `Differing` in spec/TraceMonElection.tla prints them, into the fields that differ. */
import { asItems, formatValue, parseValue, type TlaValue } from '../tlc/tla-value.ts'

const MARKER = 'DIFFERING '

/** The names that fields of the specification have in a trace. */
const TRACE_NAMES: Readonly<Record<string, string>> = { first: 'firstCommitted', last: 'lastCommitted' }
const WRITE_NAMES: Readonly<Record<string, string>> = {
  numbers: 'keys',
  values: 'keys',
  lastCommitted: 'last_committed',
  acceptedPn: 'accepted_pn',
  pendingPn: 'pending_pn',
}

type Side = TlaValue | undefined

/** The kind of an output, such as COLLECT. */
const kindOf = (value: Side): string | undefined => {
  const kind = value?._tag === 'Record' ? (value.fields.get('op') ?? value.fields.get('kind')) : undefined
  return kind?._tag === 'String' ? kind.value.replace(/^put$/, 'write') : undefined
}

const textOf = (value: Side): string => (value === undefined ? 'nothing' : formatValue(value))

const differences = (path: readonly string[], ours: Side, theirs: Side): readonly string[] => {
  if (textOf(ours) === textOf(theirs)) return []
  const isSameKind = kindOf(ours) === kindOf(theirs)
  const names = path[0]?.endsWith('(write)') === true ? WRITE_NAMES : TRACE_NAMES
  if (ours?._tag === 'Record' && theirs?._tag === 'Record' && isSameKind)
    return [...new Set([...ours.fields.keys(), ...theirs.fields.keys()])].flatMap((name) =>
      differences([...path, names[name] ?? name], ours.fields.get(name), theirs.fields.get(name)),
    )
  if (ours?._tag === 'Sequence' && theirs?._tag === 'Sequence' && path.length === 0) {
    // After a missing output all others differ, so only the first is named.
    const at = [...ours.items, undefined].findIndex((item, i) => textOf(item) !== textOf(theirs.items[i]))
    const kind = kindOf(ours.items[at])
    const name = kind !== undefined && kind === kindOf(theirs.items[at]) ? ` (${kind})` : ''
    return differences([`output ${at + 1}${name}`], ours.items[at], theirs.items[at])
  }
  const [our, their] = [ours, theirs].map((side) => (isSameKind ? undefined : kindOf(side)) ?? textOf(side))
  const field = isSameKind || ours === undefined || theirs === undefined ? path : [...path, 'kind']
  return [
    `${field.length === 0 ? '' : `${field.join('.')} = `}${our ?? ''}, but the trace has ${their ?? ''}`,
  ]
}

/** Returns the reason for a refusal with each field that differs, and both of its values. */
export const explainRefusal = (reason: string): string => {
  const at = reason.indexOf(MARKER)
  if (at < 0) return reason
  const [ours, theirs] = asItems(parseValue(reason.slice(at + MARKER.length)))
  return reason.slice(0, at) + differences([], ours, theirs).join('; ')
}
