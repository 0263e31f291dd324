/** Finds and reads the traces that monitors have written. */
import { readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { parseNumberedFile } from '#base/numbered-file.ts'
import { TRACE_SUFFIX } from '#consensus/trace/effect.ts'
import { parseTraceLines, type TraceLine } from '#consensus/trace/line.ts'
import { readLimited } from '#io/os/read-file.ts'
import { describeSystemError } from '#io/os/system-error.ts'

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

/** The number of a file of `monclave_tracing`; undefined for that of `monclave_trace`. */
export const rotationNumberOf = (path: string): number | undefined =>
  parseNumberedFile(basename(path), TRACE_SUFFIX)?.number

/** Like `listTraces`, with all rotating files of a monitor, oldest first. Errors: also if a monitor has both kinds of trace. */
export const listTraceFiles = async (
  directory: string,
): Promise<E.Either<string, ReadonlyMap<string, readonly string[]>>> => {
  const traces = await listTraces(directory)
  if (E.isLeft(traces)) return traces
  const files = new Map<string, string[]>()
  for (const [stem, path] of traces.right) {
    const name = parseNumberedFile(basename(path), TRACE_SUFFIX)?.name ?? stem
    if (name !== stem && traces.right.has(name))
      return E.left(
        `${path}: mon.${name} also has the trace ${name}${TRACE_SUFFIX}; move that to another directory`,
      )
    files.getOrInsert(name, []).push(path)
  }
  return E.right(files)
}

const readTraceFile = (path: string): E.Either<string, Buffer> =>
  E.mapLeft((problem: string) => `${path}: ${problem}`)(readLimited(path, 'dump'))

/** Only a step has this key, and an effect does not. Within a string, its quotes would be escaped. */
const STEP_KEY = Buffer.from('"machine":')

/** Counts the steps in a file without parsing them. Errors: system errors, prefixed with the path. */
export const countSteps = (path: string): E.Either<string, number> =>
  E.map((bytes: Buffer) => {
    let count = 0
    for (let at = bytes.indexOf(STEP_KEY); at >= 0; count++) {
      const end = bytes.indexOf('\n', at)
      at = end < 0 ? end : bytes.indexOf(STEP_KEY, end)
    }
    return count
  })(readTraceFile(path))

/** Reads all steps in one file, and adds the file and line number of each to `origins`. Errors: system and parse errors, prefixed with the path. */
export const readTraceWithOrigins = (
  path: string,
  origins: Map<TraceLine, string> | undefined,
): Promise<E.Either<string, readonly TraceLine[]>> =>
  Promise.resolve(
    E.flatMap(readTraceFile(path), (bytes) =>
      E.mapLeft((problem: string) => `${path}: ${problem}`)(
        parseTraceLines(bytes.toString(), (line, number) =>
          origins?.set(line, `${basename(path)}:${number}`),
        ),
      ),
    ),
  )

export const readTrace = (path: string): Promise<E.Either<string, readonly TraceLine[]>> =>
  readTraceWithOrigins(path, undefined)
