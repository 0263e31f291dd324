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
import { shellQuote } from '#base/shell-quote.ts'
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO, errnoName } from '#ceph/errno.ts'
import type { Environment } from '#daemon/conf/find-conf.ts'
import { loadOptions, type ConfArguments } from '#daemon/conf/load-options.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { tellCommands } from '#monitor/operator/tell/commands.ts'
import { commandOfArgv, commandUsage, type CommandJson } from '#service/command/command-argv.ts'
import { prefixOf } from '#service/command/command-signature.ts'
import { mgrCommands } from '#service/mgr/command-table.ts'
import { type CephArguments, settingsOf } from './ceph-arguments.ts'
import { unsupportedMessage } from './ceph-options.ts'
import { type CommandOutput, errorOutput } from './command-output.ts'
import { decodeDescriptions, type DescribedCommand, fetchCommands } from './described-commands.ts'
import { askEach, isPgId, joinOutputs, monitorsNamed, notAMonitorOutput, ping } from './each-monitor.ts'
import type { Timeouts } from './link-options.ts'
import { type MonReply, type MonSession, withSession } from './mon-session.ts'
import { type MonTarget, resolveMonTarget } from './mon-target.ts'
import { isStopped } from './is-stopped.ts'

export type { CommandOutput }

export const DEFAULT_DIRECTORY = 'cluster'

/** A reply may take several elections, or minutes of a manager's work. */
const TIMEOUTS: Timeouts = { loginTimeoutMs: 30_000, replyTimeoutMs: 300_000 }
/** A monitor outside the quorum accepts no login, and no other monitor can reply in its place. */
const TELL_LOGIN_TIMEOUT_MS = 10_000
const HELP_TIMEOUT_S = 3
const LAUNCHER_TIMEOUT_S = 60
// Returns the commands that a quorum accepts: the monitor's own, and the manager's, which monitors forward.
const quorumCommands = (release: number): readonly MonCommand[] => [
  ...monCommands(release),
  ...mgrCommands(release),
]

const isForMonitors = ({ words: [first] }: CephArguments): boolean => first === 'tell' || first === 'ping'

/** Runs the command in `args`; `input` is the command's input data. For `endsWithCluster`, see MonTarget. */
export const cephCommand = async (
  args: CephArguments,
  env: Environment,
  input: Buffer,
  endsWithCluster = false,
): Promise<CommandOutput> => {
  if (args.help || args.words.length === 0) return usageOutput(args, env)
  const [first = '', second = '', ...rest] = args.words
  if (args.adminSocket !== undefined) return runAdminSocketCommand(args.adminSocket, args.words, args.format)
  const loaded = loadOptions(confArguments(args), env, 'client')
  if (E.isLeft(loaded)) return errorOutput(loaded.left)
  if (first === 'ping' && !second.startsWith('mon.'))
    return errorOutput('ping needs a monitor: ping mon.NAME, or ping mon.*')
  if (first === 'daemon' && rest.length === 0)
    return errorOutput('daemon needs a name or a socket, and a command: daemon mon.a help', ERRNO.EINVAL)
  if (first === 'pg' && isPgId(second)) return notAMonitorOutput(second)
  if (first === 'daemon')
    return runAdminSocketCommand(adminSocketPathOf(second, args, env), rest, args.format)
  const output = await TE.flatMap(
    resolveMonTarget(loaded.right, TIMEOUTS, timeoutMsOf(args)),
    (target) => () =>
      withSession({ ...target, endsWithCluster }, (session) =>
        isForMonitors(args) ? askMonitors(session, target, args, input) : askQuorum(session, args, input),
      ),
  )()
  const result = E.isRight(output) ? output.right : await connectionErrorOutput(output.left, args)
  const ignoredValues = loaded.right.warnings.filter((warning) => warning.startsWith('parse error'))
  return {
    ...result,
    err: [...ignoredValues.map((line) => line.trimEnd()), result.err].filter(Boolean).join('\n'),
  }
}

/**
 * Returns the monitors that `args` and the configuration specify. `defaultTimeoutS` applies if neither has a timeout. Errors: a message for
 * the user.
 */
export const targetOfArguments = (
  args: CephArguments,
  env: Environment,
  defaultTimeoutS?: number,
): TE.TaskEither<string, MonTarget> =>
  TE.flatMap(TE.fromEither(loadOptions(confArguments(args), env, 'client')), (loaded) =>
    resolveMonTarget(
      loaded,
      defaultTimeoutS === undefined
        ? TIMEOUTS
        : { loginTimeoutMs: defaultTimeoutS * 1000, replyTimeoutMs: defaultTimeoutS * 1000 },
      timeoutMsOf(args),
    ),
  )

const timeoutMsOf = ({ connectTimeoutS }: CephArguments): number | undefined =>
  connectTimeoutS === undefined ? undefined : connectTimeoutS * 1000

/** Breaks a line after spaces, and after the bars between choices, so that it fits 80 columns. */
const foldLine = (line: string): string =>
  (line.match(/.{1,74}(?:[ |]|$)|.{74}/g) ?? [])
    .map((part) => part.trimEnd())
    .join(line.startsWith(' ') ? '\n    ' : '\n  ')

/** Lists the commands that begin with the words of `args`. If there are words and a cluster replies, its further commands are included. */
const usageOutput = async (args: CephArguments, env: Environment): Promise<CommandOutput> => {
  const builtIn = quorumCommands(RELEASE.pacific)
  const described =
    args.words.length === 0
      ? E.right([])
      : await TE.flatMap(
          targetOfArguments({ connectTimeoutS: HELP_TIMEOUT_S, ...args }, env),
          (target) => () => withSession(target, fetchCommands),
        )()
  const further = E.isLeft(described) ? [] : withoutBuiltIn(described.right, RELEASE.pacific)
  const usage = commandUsage([...builtIn, ...further], args.words)
  const err =
    usage === '' && E.isLeft(described)
      ? `the commands of the manager's modules cannot be listed: ${described.left}`
      : ''
  return { code: 0, out: Buffer.from(usage.replace(/^.{81,}$/gm, foldLine)), err }
}

const confArguments = (args: CephArguments): ConfArguments => {
  const { conf, cluster, id, entityType } = args
  const path = conf ?? findClusterConf(args)
  return {
    ...(path === undefined ? {} : { conf: path }),
    ...(cluster === undefined ? {} : { cluster }),
    ...(id === undefined ? {} : { id }),
    ...(entityType === undefined ? {} : { entityType }),
    settings: settingsOf(args),
    problems: [],
  }
}

// Returns the path of a local cluster's ceph.conf. If the user has named no cluster, it is that of `make run`, if it exists.
const findClusterConf = ({ directory, cluster }: CephArguments): string | undefined => {
  if (directory !== undefined) return join(resolve(directory), 'ceph.conf')
  const path = join(resolve(DEFAULT_DIRECTORY), 'ceph.conf')
  return (cluster ?? process.env['CEPH_CONF']) === undefined && existsSync(path) ? path : undefined
}

/** The first `--` only ends the program's own options. */
const withoutSeparator = (words: readonly string[]): readonly string[] =>
  words.filter((_, i) => i !== words.indexOf('--') || i === words.length - 1)

const parseWords = (
  commands: readonly DescribedCommand[],
  { words, format }: Pick<CephArguments, 'words' | 'format'>,
): E.Either<CommandOutput, CommandJson> =>
  pipe(
    commandOfArgv(
      commands.map(({ signature }) => signature),
      withoutSeparator(words[0] === 'tell' ? words.slice(2) : words),
    ),
    E.bimap(
      (why) =>
        errorOutput(`${unsupportedMessage(words) ?? why}\nError EINVAL: invalid command`, ERRNO.EINVAL),
      (command) => (format === undefined ? command : { ...command, format }),
    ),
  )

const parseBuiltIn = (release: number, args: CephArguments): E.Either<CommandOutput, CommandJson> =>
  parseWords((args.words[0] === 'tell' ? tellCommands : quorumCommands)(release), args)

/** The cluster's descriptions, of a thousand commands, are fetched only for words that no built-in signature accepts. */
const askQuorum = async (
  session: MonSession,
  args: CephArguments,
  input: Buffer,
): Promise<E.Either<string, CommandOutput>> => {
  const release = session.monmap.minMonRelease
  let command = parseBuiltIn(release, args)
  if (E.isLeft(command)) {
    const described = await fetchCommands(session)
    if (E.isLeft(described)) return described
    command = parseWords([...quorumCommands(release), ...withoutBuiltIn(described.right, release)], args)
  }
  return E.right(E.isLeft(command) ? command.left : await submit(session, command.right, args, input))
}

/** The built-in signatures are stricter: they say which parameters must be named. */
const withoutBuiltIn = (
  commands: readonly DescribedCommand[],
  release: number,
): readonly DescribedCommand[] => {
  const builtIn = new Set(quorumCommands(release).map(({ signature }) => prefixOf(signature)))
  return commands.filter(({ signature }) => !builtIn.has(prefixOf(signature)))
}

/** Runs `tell` or `ping`. A command is sent once: a monitor does not recognize a repeated `tell`. */
const askMonitors = async (
  { monmap }: MonSession,
  target: MonTarget,
  args: CephArguments,
  input: Buffer,
): Promise<E.Either<string, CommandOutput>> => {
  const [verb, name = ''] = args.words
  const names = monitorsNamed(monmap, name)
  if (E.isLeft(names)) return E.right(names.left)
  const command = verb === 'ping' ? undefined : parseBuiltIn(monmap.minMonRelease, args)
  if (command !== undefined && E.isLeft(command)) return E.right(command.left)
  const loginTimeoutMs = timeoutMsOf(args) ?? Math.min(target.loginTimeoutMs, TELL_LOGIN_TIMEOUT_MS)
  const outputs = await askEach({ ...target, loginTimeoutMs }, monmap, names.right, async (session) =>
    command === undefined ? ping(session) : E.right(await submit(session, command.right, args, input)),
  )
  return E.right(joinOutputs(outputs, args))
}

const submit = async (
  session: MonSession,
  command: CommandJson,
  args: CephArguments,
  input: Buffer,
): Promise<CommandOutput> => {
  const kind = args.words[0] === 'tell' ? 'MCommand' : 'MMonCommand'
  const output = outputOf(
    await session.command(command, input, kind, quorumCommands(session.monmap.minMonRelease)),
  )
  return args.isVerbose === true
    ? { ...output, err: `Submitting command: ${JSON.stringify(command)}\n${output.err}`.trimEnd() }
    : output
}

const connectionErrorOutput = async (why: string, args: CephArguments): Promise<CommandOutput> => {
  const directory = dirname(resolve(args.conf ?? findClusterConf(args) ?? process.env['CEPH_CONF'] ?? ''))
  const remedy = (await isStopped(directory))
    ? `\nthe cluster in ${directory} is not running; to start it: monclave run --dir ${shellQuote(directory)}`
    : ''
  const err = `${why} (error connecting to the cluster)${remedy}`
  // Without a cluster, a command that no release has is invalid.
  const [oldest, newest] = [parseBuiltIn(RELEASE.pacific, args), parseBuiltIn(RELEASE.umbrella, args)]
  return args.words[0] !== 'ping' && E.isLeft(oldest) && E.isLeft(newest)
    ? { ...oldest.left, err: `${err}\n${oldest.left.err}` }
    : errorOutput(err)
}

const outputOf = (reply: E.Either<string, MonReply>): CommandOutput => {
  if (E.isLeft(reply)) return errorOutput(`${reply.left}\nthe command was sent, and may still take effect`)
  const { code, text, data } = reply.right
  return code < 0
    ? { code: -code, out: data, err: `Error ${errnoName(code)}: ${text}` }
    : { code: 0, out: data, err: text }
}

// Returns the path of an admin socket. `target` is either that path, or a name such as `mon.a`, whose configuration provides the path.
const adminSocketPathOf = (target: string, args: CephArguments, env: Environment): string => {
  const [, entityType, id = ''] = /^(mon|mgr|osd|mds)\.([^/]+)$/.exec(target) ?? []
  if (entityType === undefined || (entityType !== 'mon' && existsSync(target))) return target
  const loaded = loadOptions({ ...confArguments(args), entityType, id }, env, 'mon')
  return E.isLeft(loaded) ? target : loaded.right.options.string('admin_socket')
}

/** Sends a command to the quorum of the cluster in `directory`. Errors: the command's error message, or why no monitor replied. */
export const runQuorumCommand = async (
  directory: string,
  words: readonly string[],
  options: Pick<CephArguments, 'format' | 'connectTimeoutS'> = {},
): Promise<E.Either<string, string>> => {
  const args = { directory, help: false, words, connectTimeoutS: LAUNCHER_TIMEOUT_S, ...options }
  // A pending command must not keep the launcher alive after it has stopped the monitors.
  const output = await cephCommand(args, {}, Buffer.alloc(0), true)
  return output.code === 0
    ? E.right(output.out.toString())
    : E.left(`ceph ${words.map(shellQuote).join(' ')}: ${output.err.trim()}`)
}

/** Sends a command to the admin socket of a daemon. The words are parsed with the signatures that the daemon describes. */
export const runAdminSocketCommand = async (
  socket: string,
  words: readonly string[],
  format = 'json-pretty',
): Promise<CommandOutput> => {
  const described = await askAdminSocket(socket, { prefix: 'get_command_descriptions' })
  if (described.code !== 0) return described
  const commands = decodeDescriptions(described.out)
  if (commands === undefined)
    return errorOutput(`admin_socket: ${socket}: its list of commands cannot be decoded`, ERRNO.EINVAL)
  const command = parseWords(commands, { words, format })
  return E.isLeft(command) ? command.left : askAdminSocket(socket, command.right)
}

const askAdminSocket = async (socket: string, command: CommandJson): Promise<CommandOutput> => {
  const reply = await queryAdminSocket(socket, command)()
  if (E.isLeft(reply))
    return errorOutput(
      `admin_socket: ${socket}: ${reply.left.cause.message}\nthe socket of a running monitor is needed, such as /run/ceph/ceph-mon.a.asok`,
      ERRNO.EINVAL,
    )
  const text = reply.right.toString()
  const isError = text.startsWith('ERROR:')
  return isError ? errorOutput(text.trimEnd(), ERRNO.EINVAL) : { code: 0, out: reply.right, err: '' }
}
