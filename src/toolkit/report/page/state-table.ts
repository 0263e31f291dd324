/** Renders states and their fields. Changed fields are marked by markup as well as by colour. */
import { el } from './dom.ts'

type Fields = Readonly<Record<string, unknown>>

export const valueText = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value)

const isJsonEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

/** The names of the fields that differ. */
export const changedNames = (before: Fields, after: Fields): readonly string[] =>
  [...new Set([...Object.keys(before), ...Object.keys(after)])].filter(
    (name) => !isJsonEqual(before[name], after[name]),
  )

/** Creates a table that shows two states side by side. */
export const stateTable = (before: Fields, after: Fields): HTMLElement => {
  const changed = new Set(changedNames(before, after))
  const rows = [...new Set([...Object.keys(before), ...Object.keys(after)])].map((name) =>
    el(
      'tr',
      { class: changed.has(name) ? 'changed' : undefined },
      el('th', { scope: 'row' }, name),
      el('td', {}, valueText(before[name] ?? null)),
      el(
        'td',
        {},
        changed.has(name) ? el('ins', {}, valueText(after[name] ?? null)) : valueText(after[name] ?? null),
      ),
    ),
  )
  const heads = ['field', 'before', 'after'].map((name) => el('th', { scope: 'col' }, name))
  return el(
    'table',
    {},
    el('caption', {}, changed.size === 0 ? 'State: nothing changed' : `State: ${changed.size} changed`),
    el('thead', {}, el('tr', {}, ...heads)),
    el('tbody', {}, ...rows),
  )
}

/** Formats fields on one line; empty lists are omitted. */
export const fieldsText = (fields: Fields): string =>
  Object.entries(fields)
    .filter(([, value]) => !(Array.isArray(value) && value.length === 0))
    .map(([name, value]) => `${name} ${valueText(value)}`)
    .join(', ')
