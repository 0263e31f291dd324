/** Finds the field that makes a record break `TypeOK`, where the names alone show it: the usual mistake after adding a field. */
import { moduleTexts } from './definition.ts'

interface RecordType {
  readonly name: string
  readonly place: string
  readonly fields: readonly string[]
}

/** The text between a definition's outer brackets, without that of inner ones. */
const outerText = (text: string): string => {
  let [depth, outer] = [0, '']
  for (const character of text.replaceAll(/\\\*.*/g, '')) {
    if ('[({'.includes(character)) depth++
    else if ('])}'.includes(character) && --depth === 0) break
    else if (depth === 1) outer += character
  }
  return outer
}

/** The definitions of the form `Name == [field : Set, …]`. */
const recordTypesOf = (module: string): readonly RecordType[] =>
  moduleTexts(module).flatMap(([file, text]) =>
    [...text.matchAll(/^(\w+) ==\s*(?=\[\w+ : )/gm)].map(({ 0: head, 1: name = '', index }) => ({
      name,
      place: `${file}:${text.slice(0, index).split('\n').length}`,
      fields: outerText(text.slice(index + head.length)).match(/\w+(?= : )/g) ?? [],
    })),
  )

/** Compares the field names of a record with the type that has most of them. Returns a sentence for each difference. */
export const wrongFields = (module: string, fields: readonly string[]): readonly string[] => {
  const sharedCount = (type: RecordType): number => type.fields.filter((name) => fields.includes(name)).length
  const [type] = recordTypesOf(module).toSorted((a, b) => sharedCount(b) - sharedCount(a))
  if (type === undefined || 2 * sharedCount(type) <= Math.max(fields.length, type.fields.length)) return []
  const named = `${type.name} (${type.place})`
  return [
    ...fields
      .filter((name) => !type.fields.includes(name))
      .map((name) => `The field ${name} is missing in ${named}.`),
    ...type.fields
      .filter((name) => !fields.includes(name))
      .map((name) => `A new record lacks the field ${name} of ${named}.`),
  ]
}
