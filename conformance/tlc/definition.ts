/** Finds where a specification defines a name. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { SPEC } from './manifest.ts'

/** Returns the file and line, such as `spec/MonPaxos.tla:512`. Also searches the modules that `module` extends. */
export const definitionOf = (module: string, name: string): string | undefined => {
  const file = join(SPEC, `${module}.tla`)
  // A missing file is a standard module, which is built into TLC.
  if (!existsSync(file)) return undefined
  const text = readFileSync(file, 'utf8')
  const at = text.split('\n').findIndex((line) => /^(\w+)(?:\([^=]*\))? ==/.exec(line)?.[1] === name)
  if (at >= 0) return `spec/${module}.tla:${at + 1}`
  const extended = /^EXTENDS (.*)$/m.exec(text)?.[1]?.split(/, */) ?? []
  return extended.map((other) => definitionOf(other, name)).find((place) => place !== undefined)
}
