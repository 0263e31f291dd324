/**
 * A canonical text for specifications whose variables the code can fill in directly: each side gives them as plain JavaScript values. The
 * text has a line for each variable, and omits fields that are 0, false or empty.
 */
import type { TlaState, TlaValue } from '../tlc/tla-value.ts'
import { specTextOf } from './spec-text.ts'

export type Plain = number | boolean | string | readonly Plain[] | ReadonlySet<Plain> | Variables

export interface Variables {
  readonly [name: string]: Plain
}

const isList = (value: Plain): value is readonly Plain[] => Array.isArray(value)
const isSet = (value: Plain): value is ReadonlySet<Plain> => value instanceof Set

const EMPTY_TEXT = /^(?:0|false|\[\]|\{\}|<(?:0|\[\]| )*>)$/

export const plainText = (value: Plain): string => {
  if (typeof value !== 'object') return String(value)
  if (isList(value)) return `<${value.map(plainText).join(' ')}>`
  if (isSet(value)) return `{${[...new Set([...value].map(plainText))].sort().join(' ')}}`
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const text = plainText(field)
    return EMPTY_TEXT.test(text) ? [] : `${name}=${text}`
  })
  return `[${fields.sort().join(' ')}]`
}

export const variablesText = (variables: Variables): string =>
  Object.entries(variables)
    .map(([name, value]) => `${name}: ${plainText(value)}`)
    .sort()
    .join('\n')

const plainOf = (value: TlaValue): Plain => {
  switch (value._tag) {
    case 'Model':
      return value.name
    case 'Set':
      return new Set(value.items.map(plainOf))
    case 'Sequence':
      return value.items.map(plainOf)
    case 'Record':
      return variablesOf(value.fields)
    case 'Function':
      return Object.fromEntries(
        value.entries.map(([key, image]) => [plainText(plainOf(key)), plainOf(image)]),
      )
    default:
      return value.value
  }
}

export const variablesOf = (state: TlaState): Variables =>
  Object.fromEntries([...state].map(([name, value]) => [name, plainOf(value)]))

export const specStateText = specTextOf({}, (state): string => variablesText(variablesOf(state)))

/** The constants of a model in TLA+. A list becomes a set of strings. */
export const tlaConstants = (
  constants: Readonly<Record<string, number | boolean | readonly string[]>>,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(constants).map(([name, value]) => [
      name,
      typeof value === 'object'
        ? `{${value.map((item) => `"${item}"`).join()}}`
        : String(value).toUpperCase(),
    ]),
  )
