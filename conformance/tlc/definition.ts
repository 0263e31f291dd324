/** Finds where a specification defines a name. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { SPEC } from './manifest.ts'

/** The module and all that it extends. */
export const moduleTexts = (module: string): readonly (readonly [file: string, text: string])[] => {
  const file = join(SPEC, `${module}.tla`)
  // A missing file is a standard module, which is built into TLC.
  if (!existsSync(file)) return []
  const text = readFileSync(file, 'utf8')
  const extended = /^EXTENDS (.*)$/m.exec(text)?.[1]?.split(/, */) ?? []
  return [[`spec/${module}.tla`, text], ...extended.flatMap(moduleTexts)]
}

/** Returns the file and line, such as `spec/MonPaxos.tla:512`. Also searches the modules that `module` extends. */
export const definitionOf = (module: string, name: string): string | undefined =>
  moduleTexts(module).flatMap(([file, text]) => {
    const at = text.split('\n').findIndex((line) => /^(\w+)(?:\([^=]*\))? ==/.exec(line)?.[1] === name)
    return at < 0 ? [] : `${file}:${at + 1}`
  })[0]
