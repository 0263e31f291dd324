/**
 * Writes a file that the user has named as a program's output, once the content is complete. An existing file is written in place: a rename
 * fails on a bind mount, and would lose the file's hard links, access control list and security label.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as fs from 'node:fs'
import { dirname, resolve } from 'node:path'
import { sharedMode } from './file-mode.ts'
import { trySystemCall } from './system-error.ts'

/** An output may have keys, or the names and addresses of a cluster. */
const PRIVATE_MODE = 0o600

const statOf = (path: string): fs.Stats | undefined =>
  E.getOrElseW(() => undefined)(trySystemCall(() => fs.statSync(path)))

/** A pipe, a device or a name such as /dev/stdout is appended to. */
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
  const access = trySystemCall(() => fs.accessSync(existing ? path : dirname(path), fs.constants.W_OK))
  return E.isLeft(access) ? access.left : undefined
}

const writeAt = (file: number, bytes: Uint8Array, from: number, to: number): void => {
  for (let at = from; at < to;) at += fs.writeSync(file, bytes, at, to - at, at)
}

/** The part beyond the old end is written first, so that a full disk or a quota leaves the old content whole. */
const overwrite = (file: number, bytes: Uint8Array): void => {
  const { size } = fs.fstatSync(file)
  let length = size
  try {
    writeAt(file, bytes, size, bytes.length)
    writeAt(file, bytes, 0, Math.min(size, bytes.length))
    length = bytes.length
  } finally {
    fs.ftruncateSync(file, length)
  }
  fs.fsyncSync(file)
}

const writeInPlace = (path: string, bytes: Uint8Array, mode: number): E.Either<string, void> => {
  const isNew = statOf(path) === undefined
  const shared = sharedMode(mode)
  const written = trySystemCall(() => {
    const file = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_CREAT, mode)
    try {
      if (isNew && shared !== undefined) fs.fchmodSync(file, shared)
      overwrite(file, bytes)
    } finally {
      fs.closeSync(file)
    }
  })
  if (E.isLeft(written) && isNew) trySystemCall(() => fs.rmSync(fs.realpathSync(path)))
  return written
}

/** An existing file keeps its mode, and a new one gets `mode`, less the user's umask. Errors: the reason, without the path. */
export const writeOutput = (
  path: string,
  content: string | Uint8Array,
  { inputs = [], mode = PRIVATE_MODE }: { readonly inputs?: readonly string[]; readonly mode?: number } = {},
): E.Either<string, void> => {
  const problem = outputProblem(path, inputs)
  if (problem !== undefined) return E.left(problem)
  return isStream(path)
    ? trySystemCall(() => fs.writeFileSync(path, content, { flag: 'a' }))
    : writeInPlace(path, typeof content === 'string' ? Buffer.from(content) : content, mode)
}
