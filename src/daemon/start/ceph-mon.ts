/**
 * The monitor daemon's program: processes the command line in the same order as Ceph's ceph-mon.
 *
 * Exit codes: 0 success, or the data directory existed already; 10 no fsid for a new data directory; 28 the disk is full; 1 any
 * other error. Source: ceph src/ceph_mon.cc main.
 */
import * as E from 'fp-ts/lib/Either.js'
import { writeSync } from 'node:fs'
import { printable } from '#base/text.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { OPTIONS } from '#ceph/config/option.ts'
import type { Options } from '#ceph/config/options.ts'
import { parseVersion } from '#ceph/map/ceph-version.ts'
import { releaseInfoOf, printVersion, VERSION_VARIABLE } from '#ceph/map/release.ts'
import { orReadError } from '#ceph/store/read-error.ts'
import { requestForeground, isBackground } from '#io/os/daemonize.ts'
import { keepFilesPrivate } from '#io/os/file-mode.ts'
import { createRunDirectory } from '#io/os/run-directory.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { mergeCephArgs, type Environment } from '../conf/find-conf.ts'
import { loadOptions, type LoadedOptions } from '../conf/load-options.ts'
import { parseMonArguments, type MonArguments } from '../conf/mon-arguments.ts'
import { createLogger } from '../log/logger.ts'
import { keepingOwner, restoreOwner } from '../store/owner.ts'
import { reportFailure, problem } from './check-directory.ts'
import { ownOptionProblems } from './check-own-options.ts'
import { hasStore, mkfs } from './mkfs.ts'
import { parseCrushLocationArg, runMonitor, type ProcessContext } from './run-monitor.ts'
import { runMonmapTool } from './run-monmap-tool.ts'
import { CEPH_MON_USAGE } from './usage.ts'

const STDOUT = 1
const STDERR = 2

/** Prints a line and ignores errors: the reader of a pipe may exit early, as `head` does. */
const printLine = (text: string, fd = STDERR): void => {
  E.tryCatch(() => writeSync(fd, `${text}\n`), String)
}

/** Runs `ceph-mon argv`; resolves with the exit code once the monitor has stopped. */
export const cephMon = async (
  argv: readonly string[],
  env: Environment,
  context: ProcessContext,
): Promise<number> => {
  const allArguments = mergeCephArgs(env, argv)
  if (allArguments.length === 0) return failWith('ceph-mon: -h or --help for usage')
  const args = parseMonArguments(allArguments)
  if (E.isLeft(args)) return failWith(args.left)
  if (args.right.help || args.right.version) {
    const version = parseVersion(env[VERSION_VARIABLE] ?? '') ?? releaseInfoOf(RELEASE.pacific)
    printLine(args.right.help ? CEPH_MON_USAGE.trimEnd() : printVersion(version), STDOUT)
    // Differs (output): `ceph-mon --version` also prints Monclave's version. That line goes to stderr, so that tools see only Ceph's line
    // on stdout.
    if (!args.right.help) printLine(`Monclave ${MONCLAVE_VERSION}`)
    return 0
  }
  const loaded = loadOptions(args.right, env)
  if (E.isLeft(loaded)) return failWith(loaded.left)
  const isDaemon = !isOneShotCommand(args.right) && loaded.right.options.bool('daemonize')
  if (isBackground(env) && !isDaemon) {
    requestForeground()
    return 0
  }
  const mistakes = ownOptionProblems(args.right, loaded.right)
  if (mistakes.length > 0) return failWith(printable(mistakes))
  for (const warning of loaded.right.warnings) printLine(warning)
  const errorMessage = checkArguments(args.right, loaded.right.options)
  return errorMessage === undefined ? run(args.right, loaded.right, context) : failWith(errorMessage)
}

/** Whether the arguments request a one-shot action, such as --mkfs, for which the process must not daemonize. */
const isOneShotCommand = (args: MonArguments): boolean =>
  args.mkfs || args.showConfig || args.showConfigValue !== undefined || isMonmapTool(args)

const isMonmapTool = ({ extractMonmap, injectMonmap }: MonArguments): boolean =>
  extractMonmap !== undefined || injectMonmap !== undefined

const failWith = (text: string, code = 1): number => {
  printLine(text)
  return code
}

const checkArguments = (args: MonArguments, options: Options): string | undefined => {
  if (args.rest.some((word) => /^--(?:list.backups|restore.backup|backup.version)\b/.test(word)))
    return "Monclave's backups have a format of their own: use `monclave restore`; see docs/backup.md"
  if (args.rest.length > 0) return `too many arguments: [${args.rest.join(',')}]`
  if (args.forceSync && !args.yesIReallyMeanIt)
    return (
      'are you SURE you want to force a sync?  this will erase local data and may\n' +
      'break your mon cluster.  pass --yes-i-really-mean-it if you do.'
    )
  if (args.crushLocation !== undefined && parseCrushLocationArg(args.crushLocation).size === 0)
    return `--set-crush-location '${args.crushLocation}' is not a location: write TYPE=NAME, for example datacenter=east`
  if (options.string('mon_data') === '') return "must specify '--mon-data=foo' data path"
  return options.identity.id === '' ? 'must specify id (--id <id> or --name mon.<id>)' : undefined
}

const run = async (args: MonArguments, loaded: LoadedOptions, context: ProcessContext): Promise<number> => {
  const { options } = loaded
  if (args.showConfig) return showConfig(options)
  if (args.showConfigValue !== undefined) return showConfigValue(options, args.showConfigValue)
  keepFilesPrivate()
  const directory = options.string('mon_data')
  // With setuser_match_path, the present owner decides as which user the monitor runs.
  const mayChown = options.string('setuser_match_path') === ''
  // Root may have written here before, also with Ceph's tools.
  const restored = mayChown ? restoreOwner(directory) : E.right(undefined)
  if (E.isLeft(restored)) printLine(restored.left)
  const privilegeDrop = await becomeUser(options)
  if (E.isLeft(privilegeDrop)) return failWith(privilegeDrop.left)
  for (const warning of privilegeDrop.right) printLine(warning)
  const work = (): Promise<number> => runInDirectory(args, loaded, context)
  return mayChown ? keepingOwner(directory, printLine, work) : work()
}

const runInDirectory = async (
  args: MonArguments,
  loaded: LoadedOptions,
  context: ProcessContext,
): Promise<number> => {
  const { options } = loaded
  if (args.mkfs) return runMkfs(args, loaded)
  const runDirectoryWarning = isMonmapTool(args) ? undefined : createRunDirectory(options.string('run_dir'))
  if (runDirectoryWarning !== undefined) printLine(runDirectoryWarning)
  if (options.bool('monclave_mkfs') && !isMonmapTool(args) && !hasStore(options)) {
    const code = await runMkfs(args, loaded)
    if (code !== 0) return code
  }
  return orReadError(
    () => (isMonmapTool(args) ? runMonmapTool(args, loaded) : runMonitor(args, loaded, context)),
    ({ message }) => reportFailure(createLogger(options), problem(message)),
  )
}

// Switches to the user and group in `setuser` and `setgroup`. privileges.ts is loaded only when needed: it spawns a program to look up the
// user or group name.
const becomeUser = async (options: Options): Promise<E.Either<string, readonly string[]>> => {
  if (options.string('setuser') === '' && options.string('setgroup') === '') return E.right([])
  const { dropPrivileges } = await import('#io/os/privileges.ts')
  return dropPrivileges(options)
}

const runMkfs = async (args: MonArguments, { options, conf }: LoadedOptions): Promise<number> => {
  const logger = createLogger(options)
  const result = await mkfs(options, conf, args.osdmap, (text) => {
    logger.error(`${text}\n`)
  })()
  if (E.isLeft(result)) return reportFailure(logger, result.left)
  await logger.close()
  return 0
}

const showConfig = (options: Options): number => {
  for (const [name, value] of options.show()) printLine(`${name} = ${value}`, STDOUT)
  return 0
}

const showConfigValue = (options: Options, givenName: string): number => {
  const name = optionNameOf(givenName)
  if (!OPTIONS.has(name)) return failWith(`failed to get config option '${givenName}': option not found`)
  printLine(options.text(name), STDOUT)
  return 0
}
