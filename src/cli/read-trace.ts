/** Finds and reads the traces that monitors have written. */
import { readdir, readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { describeSystemError } from '../node/os/system-error.ts'
import { TRACE_SUFFIX } from '../trace/effect.ts'
import { parseTraceLines, type TraceLine } from '../trace/line.ts'

/** Returns the result of `promise`, or its system error prefixed with `path`. */
const catchWithPath = async <A>(path: string, promise: Promise<A>): Promise<E.Either<string, A>> =>
  promise.then(
    (result) => E.right(result),
    (error: unknown) => E.left(`${path}: ${describeSystemError(error)}`),
  )

/** Returns the paths of the traces in a directory, by monitor name in alphabetical order. Errors: system errors. */
export const listTraces = async (directory: string): Promise<E.Either<string, ReadonlyMap<string, string>>> =>
  E.map((names: readonly string[]) => {
    const traces = names.filter((name) => name.endsWith(TRACE_SUFFIX)).sort()
    return new Map(traces.map((name) => [basename(name, TRACE_SUFFIX), join(directory, name)]))
  })(await catchWithPath(directory, readdir(directory)))

/** Reads all lines of one monitor's trace. Errors: system errors and parse errors, prefixed with the path. */
export const readTrace = async (path: string): Promise<E.Either<string, readonly TraceLine[]>> => {
  const text = await catchWithPath(path, readFile(path, 'utf8'))
  if (E.isLeft(text)) return text
  return E.mapLeft((problem: string) => `${path}: ${problem}`)(parseTraceLines(text.right))
}
