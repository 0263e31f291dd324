/** Reads a text file of any size, line by line. */
import { createReadStream } from 'node:fs'
import { open } from 'node:fs/promises'
import { pipeline } from 'node:stream'
import { TextDecoder } from 'node:util'
import { encodingOf } from '#base/text.ts'
import { createGunzip } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import { describeSystemError } from '#io/os/system-error.ts'

/** The maximum line length. The rest of a longer line is dropped, so that a file without newlines is not held in memory. */
const LINE_CHARS_MAX = 16 * 1024 * 1024

/** The magic numbers of compressed files, in hexadecimal. */
const GZIP_MAGIC = '1f8b'
const DECOMPRESSORS = { fd377a585a00: 'unxz', '28b52ffd': 'unzstd', '425a68': 'bunzip2', '504b0304': 'unzip' }
const MAGIC_BYTES = 6

const readMagic = async (path: string): Promise<string> => {
  const file = await open(path)
  const { buffer } = await file.read(Buffer.alloc(MAGIC_BYTES), 0, MAGIC_BYTES, 0).finally(() => file.close())
  return buffer.toString('hex')
}

/** The contents of the file in chunks, decompressed if it is a gzip file. */
const readChunks = async (path: string): Promise<AsyncIterable<Buffer>> => {
  const magic = await readMagic(path)
  const [, decompressor] = Object.entries(DECOMPRESSORS).find(([first]) => magic.startsWith(first)) ?? []
  if (decompressor !== undefined)
    return Promise.reject(new Error(`only gzip is unpacked; use ${decompressor} first`))
  const file = createReadStream(path)
  // The last stream of a pipeline receives the errors of all streams, so the callback has nothing to do.
  return magic.startsWith(GZIP_MAGIC) ? pipeline(file, createGunzip(), () => undefined) : file
}

/**
 * Yields the lines in chunks, without trailing white space or a byte order mark. The file may be UTF-8 or UTF-16, and gzipped.
 * A last line without a newline is left out: a crash or a copy has cut it short.
 *
 * Errors: rejects on a system error, and when the file cannot be decompressed.
 */
export async function* linesOf(path: string): AsyncGenerator<readonly string[]> {
  let rest = ''
  let decoder: TextDecoder | undefined
  for await (const chunk of await readChunks(path)) {
    decoder ??= new TextDecoder(encodingOf(chunk))
    const lines = decoder.decode(chunk, { stream: true }).split('\n')
    lines[0] = rest.length > LINE_CHARS_MAX ? rest : rest + (lines[0] ?? '')
    rest = lines.pop() ?? ''
    yield lines.map((line) => line.trimEnd())
  }
}

/** Returns the message for a read error. zlib errors are handled separately, because their `errno` is not a system errno. */
const describeFailure = (error: unknown): string =>
  error instanceof Error && 'code' in error && String(error.code).startsWith('Z_')
    ? `corrupt or truncated gzip file (${error.message}); use zcat to recover the readable part`
    : describeSystemError(error)

/** Converts a rejection of `result` to a Left with a message that begins with `what`, the name of the input. */
export const catchReadError = <A>(
  what: string,
  result: Promise<E.Either<string, A>>,
): Promise<E.Either<string, A>> =>
  result.catch((error: unknown) => E.left(`${what}: ${describeFailure(error)}`))
