/** Writes a file that the user has named as a program's output. What the file had before is lost only when the new content is complete. */
import * as E from 'fp-ts/lib/Either.js'
import { accessSync, constants, realpathSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { replaceFileSync } from './replace-file.ts'
import { trySystemCall } from './system-error.ts'

/** An output may have keys, or the names and addresses of a cluster. */
const PRIVATE_MODE = 0o600

const statOf = (path: string): Stats | undefined =>
  E.getOrElseW(() => undefined)(trySystemCall(() => statSync(path)))

/** A pipe, a device or a name such as /dev/stdout cannot be replaced. */
const isStream = (path: string): boolean =>
  statOf(path)?.isFile() === false || /^\/(?:dev\/(?:std|fd\/)|proc\/)/.test(resolve(path))

/** Why `path` cannot take the output of a program that reads `inputs`; undefined if it can. To be asked before the work begins. */
export const outputProblem = (path: string, inputs: readonly string[] = []): string | undefined => {
  const existing = statOf(path)
  const isSameFile = (input: string): boolean => {
    const other = statOf(input)
    return other?.isFile() === true && other.dev === existing?.dev && other.ino === existing.ino
  }
  if (inputs.some(isSameFile)) return 'it is also an input, which would be lost; choose another file'
  if (existing?.isDirectory() === true) return '(21) Is a directory'
  const access = trySystemCall(() => {
    if (existing !== undefined) accessSync(path, constants.W_OK)
    if (!isStream(path)) accessSync(dirname(existing ? realpathSync(path) : path), constants.W_OK)
  })
  return E.isLeft(access) ? access.left : undefined
}

/** An existing file keeps its mode, and a new one gets `mode`. Errors: the reason, without the path. */
export const writeOutput = (
  path: string,
  content: string | Uint8Array,
  { inputs = [], mode = PRIVATE_MODE }: { readonly inputs?: readonly string[]; readonly mode?: number } = {},
): E.Either<string, void> => {
  const problem = outputProblem(path, inputs)
  if (problem !== undefined) return E.left(problem)
  return trySystemCall(() =>
    isStream(path)
      ? writeFileSync(path, content, { flag: 'a' })
      : replaceFileSync(path, content, { mode: statOf(path) ? undefined : mode, flush: true }),
  )
}
