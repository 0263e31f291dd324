/**
 * Computes a cache key for TLC's results on a model. The key depends on the model's modules, configuration and constants,
 * but not on their comments.
 */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { codeOf, namedModules } from './tla-code.ts'

/** Reads a module and, recursively, the modules in the same directory that it extends or instantiates. */
const readModuleTexts = async (file: string): Promise<readonly string[]> => {
  // A missing file is a standard module, which is built into TLC.
  if (!existsSync(file)) return []
  const text = codeOf(await readFile(file, 'utf8'))
  const dependencies = await Promise.all(
    namedModules(text).map((name) => readModuleTexts(join(dirname(file), `${name}.tla`))),
  )
  return [text, ...dependencies.flat()]
}

/** Hashes the module at the path `module`, its dependencies, the `.cfg` file next to it, `constants` and the contents of `files`. */
export const modelHash = async (
  module: string,
  constants: Readonly<Record<string, string>>,
  files: readonly string[] = [],
): Promise<string> => {
  const read = (file: string): Promise<string> => readFile(file, 'utf8')
  const texts = [
    // `runTlc` never checks for deadlocks, so this line does not affect its results.
    codeOf(await read(module.replace(/tla$/, 'cfg'))).replace('CHECK_DEADLOCK FALSE\n', ''),
    ...(await readModuleTexts(module)),
    ...(await Promise.all(files.map(read))),
  ]
  const hash = createHash('sha256').update(basename(module, '.tla')).update(JSON.stringify(constants))
  for (const text of texts) hash.update('\0').update(text)
  return hash.digest('hex')
}
