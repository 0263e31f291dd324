/** Reads a file that the user has named. It may be a pipe or a device without end, so its size is not known in advance. */
import * as E from 'fp-ts/lib/Either.js'
import { closeSync, openSync, readSync } from 'node:fs'
import { describeSystemError, trySystemCall } from './system-error.ts'

/** The limits, by the kind of file. docs/reference/options.md lists them. */
export const FILE_MIB_MAX = {
  /** A ceph.conf, keyring or key. A keyring of this size has about 80,000 keys. */
  configuration: 16,
  /** The input of a command, of which a monitor accepts no more; or a map. */
  input: 64,
  /** A dump, trace or recording. This is just below the longest string of Node.js. */
  dump: 500,
} as const

type FileKind = keyof typeof FILE_MIB_MAX

const STDIN = 0
const CHUNK_BYTES = 1 << 16
const RETRY_MS = 10

export const tooLarge = (kind: FileKind): string => `it is larger than the limit of ${FILE_MIB_MAX[kind]} MiB`

const readAll = (descriptor: number, kind: FileKind): E.Either<string, Buffer> => {
  const chunks: Buffer[] = []
  const chunk = Buffer.alloc(CHUNK_BYTES)
  for (let size = 0; size <= FILE_MIB_MAX[kind] * 2 ** 20;) {
    const read = E.tryCatch(() => readSync(descriptor, chunk), E.toError)
    if (E.isRight(read)) {
      if (read.right === 0) return E.right(Buffer.concat(chunks))
      chunks.push(Buffer.from(chunk.subarray(0, read.right)))
      size += read.right
    } else if (read.left.message.includes('EAGAIN')) {
      // A pipe may be non-blocking, and its writer slow.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS)
    } else return E.left(describeSystemError(read.left))
  }
  return E.left(tooLarge(kind))
}

/** Reads a path, or STDIN. Errors: the reason, without the path. */
export const readLimited = (file: string | typeof STDIN, kind: FileKind): E.Either<string, Buffer> =>
  file === STDIN
    ? readAll(STDIN, kind)
    : E.flatMap(
        trySystemCall(() => openSync(file, 'r')),
        (descriptor) => {
          const bytes = readAll(descriptor, kind)
          closeSync(descriptor)
          return bytes
        },
      )

/** The file that an argument names: `-` is stdin. */
export const fileOfArgument = (path: string): string | typeof STDIN => (path === '-' ? STDIN : path)
