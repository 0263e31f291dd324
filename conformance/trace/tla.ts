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

export type Fields = Readonly<Record<string, unknown>>

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null
export const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {})

/** A record that may have no field. */
export const tlaFunction = (fields: SpecFields): Tla =>
  Object.keys(fields).length === 0 ? tlaTuple([]) : tlaRecord(fields)

/** A set of `<<version, value>>`. */
export const tlaValues = (values: readonly (readonly [number, unknown])[]): Tla =>
  tlaSet(values.map(([version, value]) => tlaTuple([String(version), tlaString(value)])))

/** A line of spec/TraceMonProcess.tla, without its monitor. Fields that are a function are computed when the window is complete. */
export type SpecLine = readonly [action: string, fields?: SpecFields | (() => SpecFields)]
