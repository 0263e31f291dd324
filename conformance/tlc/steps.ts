/** Formats a TLC counterexample as numbered steps. Each step shows its action, and only the values that it changes. */
import { definitionOf } from './definition.ts'
import { formatValue, parseState, type TlaValue } from './tla-value.ts'
import type { TraceState } from './tlc-output.ts'
import { wrongFields } from './wrong-field.ts'

export const COLUMNS_MAX = 100
const INDENT = ' '.repeat(6)

/** Breaks a line at spaces, preferably after a comma. Further lines are indented more. */
export const wrap = (line: string): readonly string[] => {
  if (line.length <= COLUMNS_MAX) return [line]
  const indent = ' '.repeat(Math.min(line.search(/\S/), INDENT.length) + 4)
  const ends = [line.lastIndexOf(', ', COLUMNS_MAX - 1) + 1, line.lastIndexOf(' ', COLUMNS_MAX)]
  const end = ends.find((at) => at > COLUMNS_MAX / 2) ?? COLUMNS_MAX
  return [line.slice(0, end), ...wrap(indent + line.slice(end).trimStart())]
}

/** What has changed, and how. */
export type Change = readonly [path: string, text: string]

/** Puts the changes of one monitor, or of one record, on one line. */
const changeLines = (changes: readonly Change[]): readonly string[] => {
  const byOwner = new Map<string, readonly string[]>()
  for (const [path, text] of changes) {
    const [, owner = path, field] = /^([^.]+)\.(.+)$/.exec(path) ?? []
    byOwner.set(owner, [...(byOwner.get(owner) ?? []), field === undefined ? text : `${field} ${text}`])
  }
  return [...byOwner].flatMap(([owner, texts]) => {
    const line = `${owner}: ${texts.join(', ')}`
    const isLongList = INDENT.length + line.length > COLUMNS_MAX && texts.every((text) => /^[+-] /.test(text))
    return isLongList ? texts.map((text) => `${owner}: ${text}`) : [line]
  })
}

/** Formats a numbered step, with its changes indented below. */
export const stepText = (number: number, action: string, changes: readonly Change[]): string =>
  [`${String(number).padStart(4)}. ${action}`, ...changeLines(changes).map((line) => INDENT + line)]
    .flatMap(wrap)
    .join('\n')

type Field = readonly [name: string, value: TlaValue]

const byName = ([a]: Field, [b]: Field): number => (a < b ? -1 : 1)

/** Strings say what kind of record it is. */
const stringsFirst = (a: Field, b: Field): number =>
  Number(b[1]._tag === 'String') - Number(a[1]._tag === 'String') || byName(a, b)

const EMPTY = /^(?:0|FALSE|<<>>|\{\})$/

/** Formats a value as in TLA+, but without quotes, and records without their empty fields: `[op: BEGIN, pn: 100]`. */
export const valueText = (value: TlaValue): string => {
  switch (value._tag) {
    case 'String':
      return value.value === '' ? '""' : value.value
    case 'Sequence':
      return `<<${value.items.map(valueText).join(', ')}>>`
    case 'Set':
      return `{${value.items.map(valueText).sort().join(', ')}}`
    case 'Record': {
      const fields = [...value.fields]
        .sort(stringsFirst)
        .map(([name, field]) => [name, valueText(field)] as const)
      const shown = fields.filter(([, text]) => !EMPTY.test(text))
      return `[${shown.map(([name, text]) => `${name}: ${text}`).join(', ')}]`
    }
    default:
      return formatValue(value)
  }
}

/** A record that leaves a queue was shown when it entered, so its strings suffice: `[op: BEGIN, …]`. */
const shortText = (value: TlaValue): string =>
  value._tag === 'Record' && [...value.fields.values()].some(({ _tag }) => _tag === 'String')
    ? `${valueText({ ...value, fields: new Map([...value.fields].filter(([, { _tag }]) => _tag === 'String')) }).slice(0, -1)}, …]`
    : valueText(value)

/** The parts of a record or function, by what each adds to a path; undefined for any other value. */
const partsOf = (value: TlaValue): ReadonlyMap<string, TlaValue> | undefined => {
  if (value._tag === 'Record')
    return new Map([...value.fields].sort(stringsFirst).map(([name, field]) => [`.${name}`, field]))
  return value._tag === 'Function'
    ? new Map(value.entries.map(([key, image]) => [`[${valueText(key)}]`, image]))
    : undefined
}

const itemsOf = (value: TlaValue): readonly TlaValue[] | undefined =>
  'items' in value ? value.items : undefined

/** The items that `others` lacks; one that occurs twice needs two equals. */
const without = (items: readonly TlaValue[], others: readonly TlaValue[]): readonly TlaValue[] => {
  const texts = others.map(formatValue)
  return items.filter((item) => {
    const at = texts.indexOf(formatValue(item))
    if (at >= 0) texts.splice(at, 1)
    return at < 0
  })
}

const itemChanges = (path: string, before: TlaValue, after: TlaValue): readonly Change[] => {
  const [old, changed] = [itemsOf(before), itemsOf(after)]
  if (old === undefined || changed === undefined || ![...old, ...changed].some(partsOf)) return []
  const [removed, added] = [without(old, changed), without(changed, old)]
  // A function whose domain is 1 .. n is printed as a sequence.
  if (
    before._tag === 'Sequence' &&
    old.length === changed.length &&
    removed.every((item) => itemsOf(item) === undefined && old.length > 1)
  )
    return old.flatMap((item, at) => changesOf(`${path}[${at + 1}]`, item, changed[at]))
  return [
    ...removed.map((item): Change => [path, `- ${shortText(item)}`]),
    ...added.map((item): Change => [path, `+ ${valueText(item)}`]),
  ]
}

const changesOf = (
  path: string,
  before: TlaValue | undefined,
  after: TlaValue | undefined,
): readonly Change[] => {
  const whole = (): readonly Change[] => [
    [path, [before, after].map((value) => (value ? valueText(value) : '(none)')).join(' → ')],
  ]
  if (before === undefined || after === undefined) return whole()
  if (formatValue(before) === formatValue(after)) return []
  const [old, changed] = [partsOf(before), partsOf(after)]
  if (old !== undefined && changed !== undefined)
    return [...new Set([...old.keys(), ...changed.keys()])].flatMap((name) =>
      changesOf(path + name, old.get(name), changed.get(name)),
    )
  const items = itemChanges(path, before, after)
  return items.length > 0 ? items : whole()
}

export const stateChanges = (before: string, after: string): readonly Change[] => {
  const old = parseState(before)
  return [...parseState(after)].sort(byName).flatMap(([name, value]) => changesOf(name, old.get(name), value))
}

type TlaRecord = Extract<TlaValue, { _tag: 'Record' }>

const recordsOf = (value: TlaValue): readonly TlaRecord[] =>
  value._tag === 'Record'
    ? [value]
    : (itemsOf(value) ?? [...(partsOf(value)?.values() ?? [])]).flatMap(recordsOf)

/** Names the wrong fields of the records that are new in the last state. Otherwise shows all their fields: an empty one may be wrong. */
const typeErrorLines = (module: string, trace: readonly TraceState[]): readonly string[] => {
  const [old = [], last = []] = [-2, -1].map((at) =>
    [...parseState(trace.at(at)?.state ?? '').values()].flatMap(recordsOf),
  )
  const oldTexts = old.map(formatValue)
  const records = last.filter((record) => !oldTexts.includes(formatValue(record)))
  const wrong = records.flatMap(({ fields }) => wrongFields(module, [...fields.keys()]))
  if (wrong.length > 0 || records.length === 0) return [...new Set(wrong)]
  const texts = [...new Set(records.map(formatValue))]
  return ['The new records, with all their fields:', ...texts.flatMap((text) => wrap(INDENT + text))]
}

const LEGEND =
  '+ adds an item and - removes one. An item is shown without its fields that are 0, FALSE or empty.'

/**
 * Formats the steps after the initial state, and marks the last one, which breaks the property. That of a liveness property describes a
 * loop. `module` is the root module, without `.tla`.
 */
export const counterexampleText = (
  module: string,
  { property, trace }: { readonly property: string; readonly trace: readonly TraceState[] },
): string => {
  const place = definitionOf(module, property)
  const broken = `${property}${place === undefined ? '' : ` (${place})`}`
  const typeErrors = property === 'TypeOK' ? typeErrorLines(module, trace) : []
  if (trace.length < 2) return [`The initial state breaks ${broken}.`, ...typeErrors].join('\n')
  const steps = trace
    .slice(1)
    .map(({ action, state }, at) =>
      stepText(
        at + 1,
        at === trace.length - 2 ? `${action}  ← breaks ${broken}` : action,
        state === '' ? [] : stateChanges(trace[at]?.state ?? state, state),
      ),
    )
  return [...(steps.some((step) => /[:,] [+-] /.test(step)) ? [LEGEND] : []), ...steps, ...typeErrors].join(
    '\n',
  )
}
