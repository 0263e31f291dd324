/**
 * Makes sure that the text by which a specification's state is compared leaves out nothing but what it declares as hidden.
 *
 * A part of a state is named by its variable and its fields, without indices: `net.epoch` is the epoch of every message in every queue.
 */
import { formatState, type TlaState, type TlaValue } from '../tlc/tla-value.ts'

/** Each part that is not compared, or not completely, and the reason. */
export type Hidden = Readonly<Record<string, string>>

/** Formats a state of TLC. Errors: throws a `NotCompared` if the state has a part that is neither read nor hidden. */
export interface SpecText {
  (state: TlaState): string
  readonly hidden: Hidden
}

export class NotCompared extends Error {}

type Fields = ReadonlyMap<string, TlaValue>

/** Replaces the fields of the state and of each record in it, from the inside out. `prefix` is empty or ends with a dot. */
export const mapRecords = (
  fields: Fields,
  change: (fields: Map<string, TlaValue>, prefix: string) => Fields,
  prefix = '',
): Fields => {
  const changed = new Map<string, TlaValue>()
  for (const [name, field] of fields) {
    const mapValue = (value: TlaValue): TlaValue => {
      switch (value._tag) {
        case 'Record':
          return { _tag: 'Record', fields: mapRecords(value.fields, change, `${prefix}${name}.`) }
        case 'Set':
        case 'Sequence':
          return { _tag: value._tag, items: value.items.map(mapValue) }
        case 'Function':
          return {
            _tag: 'Function',
            entries: value.entries.map((pair) => [mapValue(pair[0]), mapValue(pair[1])]),
          }
        default:
          return value
      }
    }
    changed.set(name, mapValue(field))
  }
  return change(changed, prefix)
}

/** Fields that know which of them nobody has read. Iterating over them reads all. */
class WatchedFields extends Map<string, TlaValue> {
  readonly read = new Set<string>()

  override get(name: string): TlaValue | undefined {
    this.read.add(name)
    return super.get(name)
  }

  override [Symbol.iterator](): MapIterator<[string, TlaValue]> {
    for (const name of this.keys()) this.read.add(name)
    return super.entries()
  }
}

/** Whether the part, or one that contains it, is hidden. */
export const isHidden = (hidden: Hidden, path: string): boolean =>
  Object.keys(hidden).some((part) => `${path}.`.startsWith(`${part}.`))

export const HOW_TO_COMPARE =
  'Add it to the text of the states in conformance/graph/, for the specification and for the code, or declare it as hidden there.'

export const specTextOf = (hidden: Hidden, textOf: (state: TlaState) => string): SpecText =>
  Object.assign(
    (state: TlaState): string => {
      const records: (readonly [WatchedFields, prefix: string])[] = []
      const text = textOf(
        mapRecords(state, (fields, prefix) => {
          const watched = new WatchedFields(fields)
          records.push([watched, prefix])
          return watched
        }),
      )
      const unread = new Set<string>()
      for (const [fields, prefix] of records)
        for (const name of fields.keys())
          if (!fields.read.has(name) && !isHidden(hidden, prefix + name)) unread.add(prefix + name)
      if (unread.size > 0)
        throw new NotCompared(
          `The specification has ${[...unread].join(', ')}, which is not compared with the code. ${HOW_TO_COMPARE}`,
        )
      return text
    },
    { hidden },
  )

/** The variables of a state for which `isWanted` holds. */
export const variablesWhere = (state: TlaState, isWanted: (name: string) => boolean): TlaState =>
  new Map([...state].filter(([name]) => isWanted(name)))

/** All of a state but its hidden parts, in TLA+. */
export const visibleText = (state: TlaState, hidden: Hidden): string =>
  formatState(
    mapRecords(state, (fields, prefix) => {
      for (const name of fields.keys()) if (Object.hasOwn(hidden, prefix + name)) fields.delete(name)
      return fields
    }),
  )
