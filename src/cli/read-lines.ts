/** Reads a text file of any size, line by line. */
import { createReadStream } from 'node:fs'
import { pipeline, type Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import { describeSystemError } from '../node/os/system-error.ts'

/** The rest of a longer line is dropped, so that a file without lines is not held in memory. */
const LINE_CHARS_MAX = 16 * 1024 * 1024

const open = (path: string): Readable => {
  const file = createReadStream(path)
  // The last stream of a pipeline gets the errors of all.
  return path.endsWith('.gz') ? pipeline(file, createGunzip(), () => undefined) : file
}

/**
 * The lines, in portions, without LF or CR LF. A file whose name ends in `.gz` is unpacked. A last line without a newline is left out: a crash or
 * a copy has cut it short.
 *
 * Errors: rejects with those of the system.
 */
export async function* linesOf(path: string): AsyncGenerator<readonly string[]> {
  let rest = ''
  for await (const chunk of open(path).setEncoding('utf8')) {
    const lines = String(chunk).split('\n')
    lines[0] = rest.length > LINE_CHARS_MAX ? rest : rest + (lines[0] ?? '')
    rest = lines.pop() ?? ''
    yield lines.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line))
  }
}

/** Gives a failure to read `what` as a Left. */
export const reading = <A>(
  what: string,
  result: Promise<E.Either<string, A>>,
): Promise<E.Either<string, A>> =>
  result.catch((error: unknown) => E.left(`${what}: ${describeSystemError(error)}`))
