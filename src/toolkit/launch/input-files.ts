/** Finds, reads and decompresses the files for `monclave whatif --from` and `monclave run --like`. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { encodingOf, fileText } from '#base/text.ts'
import { FILE_MIB_MAX, fileOfArgument, readLimited, tooLarge } from '#io/os/read-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { ALL_DUMP_NAMES } from '../whatif/dumps.ts'
import type { InputFile } from '../whatif/input/parts.ts'

const FILE_BYTES_MAX = FILE_MIB_MAX.dump * 2 ** 20
const TOO_LARGE = `${tooLarge('dump')}; for PG statistics, \`ceph pg getmap -o pgmap\` writes a smaller file`
const DEPTH_MAX = 8

/**
 * The names that sos and must-gather give to the outputs of the commands, such as `ceph_osd_dump_--format_json-pretty`.
 * Source: a sosreport's sos_commands/ceph_mon; ceph/must_gather_commands_json_output of a must-gather.
 */
const COLLECTED =
  /^(?:micro)?(?:ceph\.)?ceph_(?:report|(?:osd|osd_crush|pg|mon|config|fs)_dump|osd_df(?:_tree)?|(?:osd|mon|mds)_metadata|quorum_status|fs_ls)(?:_-[\w=-]+)?(?:\.(?:json|txt))?(?:\.(?:gz|xz|zst|bz2))?$/
/** Files that people have saved themselves; only at the top of a directory. */
const SAVED = /\.json(?:\.\w+)?$|report|dump|df|metadata|(?:osd|mon|pg|crush).?map/
const SKIPPED_DIRECTORIES = ['proc', 'sys', 'dev', 'usr', 'lib', 'etc', 'var', 'run', 'node_modules']

/** The first bytes of other formats than gzip, and their programs. The zstd of Node.js 26.4 silently stops after the first frame. */
const DECOMPRESSORS = [
  [/^fd377a585a00/, 'xz'],
  // A file may begin with a skippable frame, and have a window of up to 2 GiB. Source: RFC 8878, sections 3.1.1.1.2 and 3.1.2.
  [/^(?:28b52ffd|5.2a4d18)/, 'zstd', '--long=31'],
  [/^425a68/, 'bzip2'],
] as const

/** A file that is not UTF-16 may be a binary map. */
const asUtf8 = (bytes: Buffer): Buffer =>
  encodingOf(bytes) === 'utf-8' ? bytes : Buffer.from(fileText(bytes))

const decompress = (bytes: Buffer): E.Either<string, Buffer> => {
  const magic = bytes.toString('hex', 0, 6)
  const damaged = 'its compressed data is truncated or damaged'
  if (magic.startsWith('1f8b'))
    return E.tryCatch(
      () => gunzipSync(bytes, { maxOutputLength: FILE_BYTES_MAX }),
      (error) => (error instanceof RangeError ? TOO_LARGE : damaged),
    )
  const [, program, ...options] = DECOMPRESSORS.find(([start]) => start.test(magic)) ?? []
  if (program === undefined) return E.right(bytes)
  const { status, stdout, error } = spawnSync(program, ['-dc', ...options], {
    input: bytes,
    maxBuffer: FILE_BYTES_MAX,
  })
  if (error?.message.includes('ENOENT') === true) return E.left(`install ${program}, or decompress the file`)
  if (error?.message.includes('ENOBUFS') === true) return E.left(TOO_LARGE)
  return status === 0 ? E.right(stdout) : E.left(damaged)
}

/** Reads a file, or stdin for `-`, and decompresses it. Errors: the reason, without the path. */
export const readInputFile = (path: string): E.Either<string, Buffer> =>
  pipe(
    readLimited(fileOfArgument(path), 'dump'),
    E.mapLeft((why) => (why === tooLarge('dump') ? TOO_LARGE : why)),
    E.flatMap(decompress),
    E.flatMap((plain) =>
      plain.toString('latin1', 257, 262) === 'ustar'
        ? E.left('it is an archive; unpack it with `tar xf`, and name the directory')
        : E.right(asUtf8(plain)),
    ),
  )

const search = (directory: string, depth: number): readonly string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const { name } = entry
    const path = join(directory, name)
    if (entry.isDirectory())
      return depth < DEPTH_MAX && !SKIPPED_DIRECTORIES.includes(name) ? search(path, depth + 1) : []
    const isWanted = COLLECTED.test(name) || (depth === 0 && SAVED.test(name) && !/\.(?:tar|tgz)/.test(name))
    return isWanted && statSync(path, { throwIfNoEntry: false })?.isFile() === true ? [path] : []
  })

const listFiles = (path: string): readonly Omit<InputFile, 'bytes'>[] => {
  if (path === '-' || !statSync(path).isDirectory()) return [{ name: path }]
  const names = readdirSync(path)
  return names.includes('osdmap')
    ? ALL_DUMP_NAMES.filter((name) => names.includes(name)).map((name) => ({ name: join(path, name) }))
    : search(path, 0)
        .toSorted()
        .map((name) => ({ name, isOptional: true }))
}

/** The paths of the files that `readInputs` would read. */
export const inputFilesAt = (paths: readonly string[]): readonly string[] =>
  paths
    .flatMap((path) => E.getOrElseW(() => [])(trySystemCall(() => listFiles(path))))
    .map(({ name }) => (name === '-' ? '/dev/stdin' : name))

/** Reads the files at `paths`, and the relevant files of directories. Errors: a message that begins with a path. */
export const readInputs = (paths: readonly string[]): E.Either<string, readonly InputFile[]> => {
  const files: InputFile[] = []
  // Of several directories of dumps, the last replaces the others.
  const replaced = paths.flatMap((path, i) => (existsSync(join(path, 'osdmap')) ? [i] : [])).slice(0, -1)
  for (const path of paths.filter((_, i) => !replaced.includes(i))) {
    const listed = trySystemCall(() => listFiles(path))
    if (E.isLeft(listed)) return E.left(`${path}: ${listed.left}`)
    for (const file of listed.right) {
      const [name, bytes] = [file.name === '-' ? 'stdin' : file.name, readInputFile(file.name)]
      if (E.isLeft(bytes)) return E.left(`${name} cannot be read: ${bytes.left}`)
      files.push({ ...file, name, bytes: bytes.right })
    }
  }
  return E.right(files)
}
