/** The input and output of `monclave ceph` and `monclave daemon`. Source: ceph src/ceph.in main. */
import * as E from 'fp-ts/lib/Either.js'
import { spawnSync } from 'node:child_process'
import { existsSync, fstatSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { printable, textOf, wireBytes } from '#base/text.ts'
import { ERRNO } from '#ceph/errno.ts'
import { NEWEST_TESTED_RELEASE, printVersion, releaseInfoOf } from '#ceph/map/release.ts'
import { fileOfArgument, readLimited } from '#io/os/read-file.ts'
import { describeSystemError, trySystemCall } from '#io/os/system-error.ts'
import { outputProblem, writeOutput } from '#io/os/write-output.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { type CephArguments, parseWithCephArgs } from '../client/ceph-arguments.ts'
import {
  cephCommand,
  type CommandOutput,
  runAdminSocketCommand,
  targetOfArguments,
} from '../client/ceph-command.ts'
import { asksForVersion, type Watch, watchOf } from '../client/ceph-options.ts'
import { watchLog } from '../client/watch-log.ts'

const NEWLINE = Buffer.from('\n')

/** Waits for a slow reader. Returns the error, unless the reader has only closed the pipe. */
const writeTo = (stream: NodeJS.WriteStream, bytes: string | Buffer): Promise<Error | undefined> =>
  new Promise((resolve) => {
    const finish = (error?: NodeJS.ErrnoException | null): void =>
      resolve(error?.code === 'EPIPE' ? undefined : (error ?? undefined))
    stream.once('error', finish).write(bytes, finish)
  })

const exitWith = async (code: number, err: string): Promise<number> => {
  if (err !== '') await writeTo(process.stderr, `${printable(err)}\n`)
  return code
}

/** Returns why stdout has not taken all of `out`. A pipe or a file gets the reply's own bytes. */
const writeStdout = async (out: Buffer): Promise<string | undefined> => {
  const { fd, isTTY } = process.stdout
  // For a file, the stream ignores a short write.
  if (fstatSync(fd).isFile())
    return E.toUnion(E.map(() => undefined)(trySystemCall(() => writeFileSync(fd, out))))
  const error = await writeTo(process.stdout, isTTY ? wireBytes(printable(textOf(out))) : out)
  return error && describeSystemError(error)
}

/** The last resort for a reply, which may be the only copy of a new key. Returns what has become of it. */
const saveReply = (out: Buffer): string =>
  E.match(
    (why: string) => `nor can the reply be saved in ${tmpdir()}: ${why}`,
    (path: string) => `the reply is in ${path}`,
  )(
    E.flatMap(
      trySystemCall(() => join(mkdtempSync(join(tmpdir(), 'monclave-')), 'reply')),
      (path) => E.map(() => path)(writeOutput(path, out)),
    ),
  )

const print = async ({ code, err }: CommandOutput, out: Buffer): Promise<number> => {
  await exitWith(code, err)
  const why = out.length === 0 ? undefined : await writeStdout(out)
  return why === undefined ? code : exitWith(1, `stdout: ${why}; ${saveReply(out)}`)
}

const asLines = (out: Buffer): Buffer => Buffer.from(`${out.toString().trimEnd()}\n`)

/** What is printed without `-o`. A pipe or a file gets no final newline: the reply may be a key or a map. */
const forStdout = ({ out }: CommandOutput, { words, adminSocket, format, help }: CephArguments): Buffer => {
  if (out.length === 0 || help) return out
  if (adminSocket !== undefined || words[0] === 'daemon') return asLines(out)
  // Scripts skip the first line of JSON output, because Ceph once printed something else there.
  const isJson = format?.startsWith('json') === true
  const needsNewline = (isJson || process.stdout.isTTY) && out.at(-1) !== NEWLINE[0]
  return Buffer.concat([...(isJson ? [NEWLINE] : []), out, ...(needsNewline ? [NEWLINE] : [])])
}

/** Returns the exit code. */
export const runDaemonCommand = async (socket: string, words: readonly string[]): Promise<number> => {
  const output = await runAdminSocketCommand(socket, words)
  return print(output, output.code === 0 ? asLines(output.out) : output.out)
}

/** As with `ceph-mon --version`, stdout has only Ceph's line. It names the newest release that this client speaks. */
const printVersions = (): Promise<number> => {
  const out = Buffer.from(`${printVersion(releaseInfoOf(NEWEST_TESTED_RELEASE))}\n`)
  return print({ code: 0, out, err: `Monclave ${MONCLAVE_VERSION}` }, out)
}

const runWatch = async (args: CephArguments, watch: Watch): Promise<number> => {
  // The callback of `write` gets the error too.
  process.stdout.on('error', () => undefined)
  const write = (text: string): Promise<boolean> =>
    new Promise((resolve) => void process.stdout.write(printable(text), (error) => resolve(!error)))
  const target = await targetOfArguments(args, process.env)()
  const result = E.isLeft(target) ? target : await watchLog(target.right, watch, write)
  return E.isLeft(result) ? exitWith(1, result.left) : 0
}

/** Returns the exit code. */
export const runCeph = async (argv: readonly string[]): Promise<number> => {
  const args = parseWithCephArgs(process.env, argv)
  if (E.isLeft(args)) return exitWith(ERRNO.EINVAL, args.left)
  const { inFile, outFile, words, help } = args.right
  if (asksForVersion(words)) return printVersions()
  const watch = help ? undefined : watchOf(words)
  if (watch !== undefined) return runWatch(args.right, watch)
  const input = inFile === undefined ? E.right(Buffer.alloc(0)) : readLimited(fileOfArgument(inFile), 'input')
  if (E.isLeft(input)) return exitWith(1, `Can't open input file ${inFile ?? ''}: ${input.left}`)
  const run = (): Promise<CommandOutput> => cephCommand(args.right, process.env, input.right)
  if (outFile !== undefined && outFile !== '-') return runToFile(outFile, args.right, run)
  const output = await run()
  return print(output, outFile === '-' ? output.out : forStdout(output, args.right))
}

/** Node.js cannot look up the names. */
const chown = (owner: string, path: string): string | undefined => {
  const { status, error, stderr } = spawnSync('chown', ['--', owner, path], { encoding: 'utf8' })
  return status === 0 ? undefined : (error?.message ?? stderr.trim())
}

/** The replies that have no secret, and are meant for other users' programs. Any other new file is private. */
const PUBLIC_REPLY = /^(?:config generate-minimal-conf|mon getmap|osd get(?:crush)?map)(?: |$)/

/**
 * Checks the file first, so that no command runs in vain. A reply that the file does not take after all is printed.
 *
 * Differs (safe): If a command fails, `monclave ceph -o FILE` leaves the file as it was, and prints the reply. Ceph's client empties the file,
 * which may have had the only copy of a key.
 */
const runToFile = async (
  path: string,
  { words, inFile, outUser = '', outGroup = '' }: CephArguments,
  run: () => Promise<CommandOutput>,
): Promise<number> => {
  const problem = outputProblem(path, inFile === undefined ? [] : [inFile === '-' ? '/dev/stdin' : inFile])
  if (problem !== undefined) return exitWith(1, `Can't open output file ${path}: ${problem}`)
  const owner = outGroup === '' ? outUser : `${outUser}:${outGroup}`
  const isNew = !existsSync(path)
  const mode = PUBLIC_REPLY.test(words.join(' ')) ? { mode: 0o666 } : {}
  if (owner !== '') {
    // The reply keeps the owner of this file.
    if (isNew) writeOutput(path, '', mode)
    const why = chown(owner, path)
    if (why !== undefined) return exitWith(1, `Failed to change ownership of ${path} to ${owner}: ${why}`)
  }
  const output = await run()
  if (output.code !== 0) return print(output, output.out)
  const written = writeOutput(path, output.out, mode)
  if (E.isRight(written)) return exitWith(0, output.err)
  const err = `Can't write output file ${path}: ${written.left}; the command has succeeded, and its reply follows on stdout`
  return print({ ...output, code: 1, err: `${output.err}\n${err}`.trimStart() }, output.out)
}
