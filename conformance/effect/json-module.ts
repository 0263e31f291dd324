/** A substitute for the module Json, which the pinned release of TLC lacks. It converts the files without interpreting them. */
import { type Tla, tlaRecord, tlaString, tlaTuple } from '../trace/tla.ts'

const toTla = (json: unknown): Tla => {
  if (Array.isArray(json)) return tlaTuple(json.map(toTla))
  if (typeof json === 'boolean') return String(json).toUpperCase()
  if (typeof json !== 'object' || json === null) return JSON.stringify(json)
  const fields = Object.entries(json).map(([name, value]) => [name, toTla(value)] as const)
  return fields.length === 0 ? tlaTuple([]) : tlaRecord(Object.fromEntries(fields))
}

/** The text of a module whose `ndJsonDeserialize` knows the given paths and their lines. */
export const jsonModule = (files: ReadonlyMap<string, readonly unknown[]>): string =>
  [
    '---- MODULE Json ----',
    'LOCAL INSTANCE Integers',
    ...[...files.values()].map((lines, at) => `JsonFile${at} == <<\n${lines.map(toTla).join(',\n')}\n>>`),
    'ndJsonDeserialize(path) ==',
    `  CASE ${[...files.keys()].map((path, at) => `path = ${tlaString(path)} -> JsonFile${at}`).join(' [] ')}`,
    '====',
    '',
  ].join('\n')
