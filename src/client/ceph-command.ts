/**
 * `monclave ceph`: sends a command to the quorum, with the syntax and the output of the stock `ceph`, for machines without
 * Ceph's packages. The configuration provides the monitors' addresses and the key.
 *
 * Source: ceph src/ceph.in main, src/pybind/ceph_argparse.py.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { queryAdminSocket } from '../admin/client.ts'
import { shellQuote } from '../base/shell-quote.ts'
import type { EntityAddrvec } from '../codec/type/entity-addr.ts'
import type { MonCommand } from '../codec/type/mon-command.ts'
import { RELEASE } from '../codec/type/release.ts'
import { tellCommands } from '../monitor/tell/commands.ts'
import { monCommands } from '../monitor/command/registry.ts'
import { mgrCommands } from '../service/mgr/command-table.ts'
import { ERRNO, errnoName } from '../service/errno.ts'
import type { CephArguments } from './ceph-arguments.ts'
import { commandOfArgv, commandUsage, type CommandJson } from '../service/command-argv.ts'
import type { Environment } from './find-conf.ts'
import { loadOptions, type ConfArguments } from './load-options.ts'
import { sendMonCommand, fetchMonMap, type MonTarget } from './mon-client.ts'
import { resolveMonTargets, v2Only } from './mon-target.ts'
import { isStopped } from './run-file.ts'

export interface CommandOutput {
  /** 0, or an errno. */
  readonly code: number
  readonly out: Buffer
  readonly err: string
}

export const DEFAULT_DIRECTORY = 'cluster'

const REPLY_TIMEOUT_MS = 30_000
// Returns the commands that a quorum accepts: the monitor's own, and the manager's, which monitors forward.
const quorumCommands = (release: number): readonly MonCommand[] => [
  ...monCommands(release),
  ...mgrCommands(release),
]
const JSON_FORMATS: readonly string[] = ['json', 'json-pretty']

const errorOutput = (err: string, code = 1): CommandOutput => ({ code, out: Buffer.alloc(0), err })

/** Runs the command in `args`; `input` is the command's input data. */
export const cephCommand = async (
  args: CephArguments,
  env: Environment,
  input: Buffer,
): Promise<CommandOutput> => {
  if (args.help || args.words.length === 0)
    return { code: 0, out: Buffer.from(commandUsage(quorumCommands(RELEASE.pacific), args.words)), err: '' }
  const [first = '', second = '', ...rest] = args.words
  if (args.adminSocket !== undefined) return runAdminSocketCommand(args.adminSocket, args.words)
  const loaded = loadOptions(confArguments(args), env, 'client')
  if (E.isLeft(loaded)) return errorOutput(loaded.left)
  if (first === 'daemon') return runAdminSocketCommand(adminSocketPathOf(second, args, env), rest)
  const isTell = first === 'tell'
  const format = args.format === undefined ? {} : { format: args.format }
  const commandForRelease = (release: number): E.Either<CommandOutput, CommandJson> =>
    pipe(
      commandOfArgv(
        (isTell ? tellCommands : quorumCommands)(release).map((entry) => entry.signature),
        isTell ? rest : args.words,
      ),
      E.bimap(
        (why) => errorOutput(`${why}\nError EINVAL: invalid command`, ERRNO.EINVAL),
        (command) => ({ ...command, ...format }),
      ),
    )
  // A command that no release supports is rejected without contacting a monitor.
  const [oldest, newest] = [commandForRelease(RELEASE.pacific), commandForRelease(RELEASE.tentacle)]
  if (E.isLeft(oldest) && E.isLeft(newest)) return oldest.left
  const targets = await resolveMonTargets(loaded.right, timeoutMsOf(args))()
  if (E.isLeft(targets)) return connectionErrorOutput(targets.left, args)
  const output = await sendCommand(targets.right, commandForRelease, input, isTell ? second : undefined)
  if (typeof output === 'string') return connectionErrorOutput(output, args)
  return JSON_FORMATS.includes(args.format ?? '') ? withBlankLine(output) : output
}

/** Returns the monitors that `args` and the configuration specify. Errors: a message for the user. */
export const targetsOfArguments = (
  args: CephArguments,
  env: Environment,
): TE.TaskEither<string, readonly MonTarget[]> =>
  TE.flatMap(TE.fromEither(loadOptions(confArguments(args), env, 'client')), (loaded) =>
    resolveMonTargets(loaded, timeoutMsOf(args)),
  )

const timeoutMsOf = ({ connectTimeoutS }: CephArguments): number =>
  connectTimeoutS === undefined ? REPLY_TIMEOUT_MS : connectTimeoutS * 1000

// Prepends an empty line. Scripts skip the first line of JSON output, because Ceph once printed something else there.
const withBlankLine = (output: CommandOutput): CommandOutput =>
  output.out.length === 0 ? output : { ...output, out: Buffer.concat([Buffer.from('\n'), output.out]) }

const confArguments = (args: CephArguments): ConfArguments => {
  const { directory, conf, cluster, id, keyring, monHost } = args
  const path = conf ?? findClusterConf(directory)
  const settings = [...(args.settings ?? [])]
  if (keyring !== undefined) settings.push(['keyring', keyring])
  if (monHost !== undefined) settings.push(['mon_host', monHost])
  return {
    ...(path === undefined ? {} : { conf: path }),
    ...(cluster === undefined ? {} : { cluster }),
    ...(id === undefined ? {} : { id }),
    settings,
    problems: [],
  }
}

// Returns the path of the cluster's ceph.conf. Without a directory option and without CEPH_CONF, the default is the cluster of `make run`,
// if it exists.
const findClusterConf = (directory: string | undefined): string | undefined => {
  if (directory !== undefined) return join(resolve(directory), 'ceph.conf')
  const path = join(resolve(DEFAULT_DIRECTORY), 'ceph.conf')
  return process.env['CEPH_CONF'] === undefined && existsSync(path) ? path : undefined
}

/**
 * Parses the command with the signatures of the monmap's min_mon_release, and sends it to `tellTarget` (for `ceph tell`), or else to
 * the first monitor that replies.
 * A peon forwards the command to the leader if necessary. Returns an error message when no monitor replies.
 */
const sendCommand = async (
  targets: readonly MonTarget[],
  commandForRelease: (release: number) => E.Either<CommandOutput, CommandJson>,
  input: Buffer,
  tellTarget: string | undefined,
): Promise<CommandOutput | string> => {
  let why = 'no monitor'
  for (const target of targets) {
    const map = await fetchMonMap(target)()
    if (E.isLeft(map)) {
      why = map.left
      continue
    }
    const addrs = tellTarget === undefined ? target.addrs : v2Only(addrsOfMon(map.right.mons, tellTarget))
    if (addrs === undefined)
      return errorOutput(`error handling command target: no monitor ${tellTarget ?? ''}`, ERRNO.EINVAL)
    const command = commandForRelease(map.right.minMonRelease)
    if (E.isLeft(command)) return command.left
    const reply = await sendMonCommand(
      { ...target, addrs },
      { fsid: map.right.fsid, command: command.right, input, isTell: tellTarget !== undefined },
    )()
    if (E.isRight(reply)) return outputOf(reply.right)
    why = reply.left
  }
  return why
}

const connectionErrorOutput = (why: string, { conf, directory }: CephArguments): CommandOutput => {
  const clusterDirectory = dirname(
    resolve(conf ?? findClusterConf(directory) ?? process.env['CEPH_CONF'] ?? ''),
  )
  const remedy = isStopped(clusterDirectory)
    ? `\nthe cluster in ${clusterDirectory} is not running; to start it: monclave run --dir ${shellQuote(clusterDirectory)}`
    : ''
  return errorOutput(`${why} (error connecting to the cluster)${remedy}`)
}

const addrsOfMon = (
  mons: ReadonlyMap<string, { readonly publicAddrs: EntityAddrvec }>,
  target: string,
): EntityAddrvec => mons.get(target.replace(/^mon\./, ''))?.publicAddrs ?? []

const outputOf = ({ code, text, data }: { code: number; text: string; data: Buffer }): CommandOutput => {
  const errno = Math.abs(code)
  const err = code < 0 ? `Error ${errnoName(errno)}: ${text}` : text
  const isLineEnded = data.length === 0 || data.at(-1) === '\n'.charCodeAt(0)
  return {
    code: code < 0 ? errno : 0,
    out: isLineEnded ? data : Buffer.concat([data, Buffer.from('\n')]),
    err,
  }
}

// Returns the path of an admin socket. `target` is either that path, or a name such as `mon.a`, whose configuration provides the path.
const adminSocketPathOf = (target: string, args: CephArguments, env: Environment): string => {
  if (target.includes('/') || !target.startsWith('mon.')) return target
  const loaded = loadOptions({ ...confArguments(args), id: target.slice('mon.'.length) }, env, 'mon')
  return E.isLeft(loaded) ? target : loaded.right.options.string('admin_socket')
}

/** Sends a command to the quorum of the cluster in `directory`. Errors: the command's error message, or why no monitor replied. */
export const runQuorumCommand = async (
  directory: string,
  words: readonly string[],
  options: Pick<CephArguments, 'format' | 'connectTimeoutS'> = {},
): Promise<E.Either<string, string>> => {
  const output = await cephCommand({ directory, help: false, words, ...options }, {}, Buffer.alloc(0))
  return output.code === 0
    ? E.right(output.out.toString())
    : E.left(`ceph ${words.map(shellQuote).join(' ')}: ${output.err.trim()}`)
}

/** Sends a command to one monitor's admin socket. */
export const runAdminSocketCommand = async (
  socket: string,
  words: readonly string[],
): Promise<CommandOutput> => {
  const reply = await queryAdminSocket(socket, { prefix: words.join(' '), format: 'json-pretty' })()
  if (E.isLeft(reply))
    return errorOutput(
      `admin_socket: ${socket}: ${reply.left.cause.message}\nthe socket of a running monitor is needed, such as /run/ceph/ceph-mon.a.asok`,
      ERRNO.EINVAL,
    )
  const text = reply.right.toString()
  const isError = text.startsWith('ERROR:')
  return isError
    ? errorOutput(text.trimEnd(), ERRNO.EINVAL)
    : { code: 0, out: Buffer.from(`${text.trimEnd()}\n`), err: '' }
}
