/** Writes the fields of trace lines as TLA+ values. */

/** The source text of a TLA+ value. */
export type Tla = string

export type SpecFields = Readonly<Record<string, Tla | number | boolean>>

export const items = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? (value as readonly unknown[]) : []
export const tlaSet = (value: unknown): Tla => `{${items(value).map(String).join(', ')}}`
export const tlaTuple = (texts: readonly Tla[]): Tla => `<<${texts.join(', ')}>>`
export const tlaRecord = (fields: SpecFields): Tla =>
  `[${Object.entries(fields)
    .map(([name, value]) => `${name} |-> ${typeof value === 'boolean' ? String(value).toUpperCase() : value}`)
    .join(', ')}]`
export const tlaString = (text: unknown): Tla => JSON.stringify(text)
