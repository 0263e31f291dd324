/** Runs a monitor: from the check of its data directory to its exit. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { shellQuote } from '#base/shell-quote.ts'
import { splitOptionList } from '#base/text.ts'
import { ipOf, portOf, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { IGNORED_OPTIONS } from '#ceph/config/option.ts'
import type { Options } from '#ceph/config/options.ts'
import { configuredInfoOf, releaseInfoOf, offeredRelease, printVersion } from '#ceph/map/release.ts'
import { ReadError } from '#ceph/store/read-error.ts'
import { describeStoreError, type StoreError } from '#ceph/store/store-error.ts'
import { erase, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { EarlyPort } from '#io/net/early-port.ts'
import { isBackground, reportReady, writePidFile } from '#io/os/daemonize.ts'
import { makeDirectoryPrivate, isOpenToOthers, isReachableByOthers } from '#io/os/private-directory.ts'
import { handleSignals } from '#io/os/signals.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { SHUTDOWN_REQUESTED } from '#monitor/start.ts'
import { whyUnusable } from '#service/config/option-notice.ts'
import { parseLocation } from '#service/monmap/location.ts'
import { isKnownPlugin, replacementPluginOf } from '#service/osdmap/erasure/erasure-code.ts'
import type { LoadedOptions } from '../conf/load-options.ts'
import type { MonArguments } from '../conf/mon-arguments.ts'
import { logInternalError, reportCrash } from '../crash-dump.ts'
import { LogPosition } from '../log/log-position.ts'
import { createLogger, type Logger } from '../log/logger.ts'
import { writeLastPorts } from '../net/last-ports.ts'
import { startMonitor } from '../runtime.ts'
import type { MonitorSetup } from '../setup.ts'
import { reclaimBeforeStart } from '../space/before-start.ts'
import { writeRelease } from '../store/release-file.ts'
import { checkDirectory, reportFailure, problem, type StartProblem } from './check-directory.ts'
import { openStore, loadMonitorSetup, type OpenStore } from './open-monitor.ts'
import { Starts } from './restart.ts'
import { checkTakeover } from './takeover.ts'

/** The pre-opened ports and lifecycle callbacks that the entry point passes to the monitor. */
export interface ProcessContext {
  /** The ports of the monitor's previous run, already open. The monitor closes any that it does not need. */
  readonly earlyPorts?: readonly EarlyPort[]
  /** Called once the monitor is listening. */
  readonly onRunning: () => void
  /** Called when the signal handlers are installed, so that a signal no longer kills the process. */
  readonly onSignals?: () => void
}

type StartContext = ProcessContext & Pick<MonitorSetup, 'reclaimed'>

/** Runs the monitor, and resolves with the exit code once the monitor has stopped. */
export const runMonitor = async (
  args: MonArguments,
  loaded: LoadedOptions,
  context: ProcessContext,
): Promise<number> => {
  const logger = createLogger(loaded.options)
  const reclaimed = await reclaimBeforeStart(loaded.options, logger.error)
  const directoryProblem = checkDirectory(loaded.options)
  if (directoryProblem !== undefined) return reportFailure(logger, directoryProblem)
  restrictDataDirectory(loaded.options.string('mon_data'), logger)
  return runUntilExit(args, loaded, logger, { ...context, reclaimed }).catch((error: unknown) => {
    if (error instanceof ReadError) return reportEarlyCrash(loaded, logger, error.message, error)
    logInternalError(logger, error)
    return reportEarlyCrash(loaded, logger, `internal error: ${String(error)}`, error)
  })
}

/** Reports a fatal error that occurs before the monitor runs, and so before its release is known. */
const reportEarlyCrash = async (
  { options }: LoadedOptions,
  logger: Logger,
  text: string,
  error: unknown = text,
): Promise<number> => {
  logger.error(`${text}\n`)
  await reportCrash({ logger, options }, printVersion(releaseInfoOf(RELEASE.pacific)), error)
  await logger.close()
  return 1
}

const reportStoreProblem = (loaded: LoadedOptions, logger: Logger, why: StartProblem): Promise<number> =>
  why.isCrash === true ? reportEarlyCrash(loaded, logger, why.text) : reportFailure(logger, why)

const runUntilExit = async (
  args: MonArguments,
  loaded: LoadedOptions,
  logger: Logger,
  context: StartContext,
): Promise<number> => {
  // A forced sync discards the store's content, and is the remedy for a damaged one.
  const refusal = args.forceSync ? undefined : await checkTakeover(loaded.options.string('mon_data'), logger)
  if (refusal !== undefined) return reportStoreProblem(loaded, logger, refusal)
  let [currentArgs, currentContext] = [args, context]
  const starts = new Starts()
  for (;;) {
    const open = await openStore(loaded.options, logger)()
    if (E.isLeft(open)) return reportStoreProblem(loaded, logger, open.left)
    const code = await runDaemon(currentArgs, loaded, open.right, logger, currentContext, starts)
    if (code !== RESTART) {
      await logger.close()
      return code
    }
    currentArgs = { ...args, forceSync: false, compact: false }
    currentContext = { ...context, earlyPorts: [] }
  }
}

/** Returned instead of an exit code when the monitor must be started again. */
const RESTART = 'again'

/** Restricts the permissions of the data directory: Ceph creates data directories that every user of the machine can read. */
const restrictDataDirectory = (directory: string, logger: Logger): void => {
  const { mode, openCount, problem } = makeDirectoryPrivate(directory)
  const oldModeText = `mon_data '${directory}' had mode 0${mode.toString(8)}`
  if (isOpenToOthers(mode) && openCount > 0 && isReachableByOthers(directory))
    logger.error(
      `${oldModeText}: other users of this machine may have read the keys in it; docs/keys.md says how to change them`,
    )
  else if (isOpenToOthers(mode) || openCount > 0)
    logger.log(
      'mon',
      0,
      `${oldModeText} and ${openCount} files with group or other permissions: permissions are now restricted; no file was readable by other users`,
    )
  if (problem !== undefined)
    logger.error(`WARNING: other users may read the keys in '${directory}': ${problem}`)
}

const runDaemon = async (
  args: MonArguments,
  { options, conf }: LoadedOptions,
  open: OpenStore,
  logger: Logger,
  context: StartContext,
  starts: Starts,
): Promise<number | typeof RESTART> => {
  const setup = await pipe(
    prepareStore(args, options, open, logger),
    TE.flatMap((ready) => loadMonitorSetup(ready, options, conf)),
    TE.tap(() => eraseNewerMonmap(open)),
    TE.tapEither((ready) => E.mapLeft(problem)(starts.check(ready))),
  )()
  if (E.isLeft(setup)) {
    await open.kv.close()
    return reportFailure(logger, setup.left)
  }
  logStartup(setup.right, logger)
  const pidFile = options.string('pid_file')
  const written = trySystemCall(() => writePidFile(pidFile))
  if (E.isLeft(written)) {
    await open.kv.close()
    return reportFailure(logger, {
      code: 1,
      text: `open: failed to open pid file '${pidFile}': ${written.left}`,
    })
  }
  const removePidFile = written.right
  const { earlyPorts = [], onRunning, reclaimed } = context
  const location =
    args.crushLocation === undefined ? {} : { location: parseCrushLocationArg(args.crushLocation) }
  const logPosition = new LogPosition(options.string('mon_data'), open.store)
  const isSeedObsolete = open.store.u64('monmap', 'last_committed') > 0n && open.store.has('mkfs', 'monmap')
  const fullSetup = { ...setup.right, ...location, logger, logPosition, earlyPorts, reclaimed }
  const running = await startMonitor(fullSetup)()
  if (E.isLeft(running)) {
    removePidFile()
    return reportFailure(logger, { code: 1, text: `${running.left}${addrsRemedy(setup.right)}` })
  }
  process.on('uncaughtException', running.right.crash)
  if (isSeedObsolete) eraseSeedMonmap(open)
  saveLastPorts(setup.right, logger)
  writeRelease({ options, logger }, releaseName(offeredRelease(setup.right.monmap, options)))
  onRunning()
  if (isBackground(process.env)) {
    await logger.flush()
    reportReady()
    logger.detach()
  }
  const removeSignalHandlers = handleSignals({
    onShutdown: (signal) => {
      logger.error(`received ${signal}, shutting down`)
      running.right.shutdown()
    },
    onReopen: logger.reopen,
  })
  context.onSignals?.()
  const { code, reason, again } = await running.right.ended
  removeSignalHandlers()
  process.off('uncaughtException', running.right.crash)
  // A fatal error is on stderr already. Any other unrequested exit must be reported there too.
  logger.log('mon', code === 0 && !again && reason !== SHUTDOWN_REQUESTED ? -1 : 0, `stopped: ${reason}`)
  removePidFile()
  starts.ended(reason)
  return again ? RESTART : code
}

/**
 * Erases the newer monmap that caused this monitor to restart, so that it is used only once. If its addresses cannot be bound here, the
 * next start uses the old addresses again, and so learns whether the cluster has changed them since.
 */
const eraseNewerMonmap = ({ kv, store }: OpenStore): TE.TaskEither<StartProblem, void> =>
  store.has('mon_sync', 'temp_newer_monmap')
    ? TE.mapLeft((error: StoreError) => problem(describeStoreError(error)))(
        kv.commit(transactionOf([erase('mon_sync', 'temp_newer_monmap')]), { sync: true }),
      )
    : TE.right(undefined)

/**
 * Erases the monmap of `--mkfs`, which only a store without a committed monmap needs. If this write fails or is lost, the next start
 * repeats it.
 *
 * Differs (timing): The initial monmap that `--mkfs` stores is erased at the monitor's first start after a monmap has been committed, or
 * when a full sync empties the store; Ceph erases it with that commit.
 */
const eraseSeedMonmap = ({ kv }: OpenStore): void =>
  void kv.commit(transactionOf([erase('mkfs', 'monmap')]), { sync: false })()

/** Parses a CRUSH location: `datacenter=east`, or several pairs separated by spaces. The map is empty when the text has no pair. */
export const parseCrushLocationArg = (text: string): ReadonlyMap<string, string> =>
  parseLocation(text.split(/\s+/).filter((word) => word !== ''))

/** Returns the advice that is appended to a startup error: a member's addresses are in the monmap, and only the cluster can change them. */
const addrsRemedy = ({ options, monmap, addrs }: Omit<MonitorSetup, 'logger'>): string => {
  const name = options.identity.id
  return monmap.epoch === 0 || !monmap.mons.has(name)
    ? ''
    : `\nthe monmap of epoch ${monmap.epoch} has mon.${name} at ${printAddrvec(addrs)}: make these addresses available on ` +
        `this host, or change them with 'ceph mon set-addrs ${shellQuote(name)} ADDRESSES'; if this monitor does not learn of the change, ` +
        `give it the new monmap: 'ceph mon getmap -o FILE', then 'ceph-mon -i ${shellQuote(name)} --inject-monmap FILE'` +
        `\nif this machine has moved for good, put its new address in the place of the old one in mon_host and public_addr`
}

/** Saves the bound ports, so that the next start can open them early; see open-last-ports.ts. */
const saveLastPorts = ({ options, bindAddrs }: Omit<MonitorSetup, 'logger'>, logger: Logger): void => {
  const endpoints = bindAddrs.map((addr) => ({ host: ipOf(addr), port: portOf(addr) }))
  const written = writeLastPorts(options.string('mon_data'), endpoints)
  if (E.isLeft(written))
    logger.log(
      'mon',
      1,
      `cannot save the bound ports, so the next start cannot open them early: ${written.left}`,
    )
}

const logStartup = (
  { options, monmap, addrs, movedFrom, bindAddrs }: Omit<MonitorSetup, 'logger'>,
  logger: Logger,
): void => {
  const name = options.identity.id
  const version = printVersion(configuredInfoOf(offeredRelease(monmap, options), options))
  logger.log('mon', 0, `${version}, process ceph-mon, pid ${process.pid}`)
  logger.log('mon', 0, `Monclave ${MONCLAVE_VERSION}, Node.js ${process.version}`)
  logger.log(
    'mon',
    0,
    `starting mon.${name} rank ${monmap.ranks.indexOf(name)} at public addrs ${printAddrvec(addrs)} ` +
      `at bind addrs ${printAddrvec(bindAddrs)} mon_data ${options.string('mon_data')} fsid ${monmap.fsid}`,
  )
  if (movedFrom !== undefined)
    logger.log(
      'mon',
      0,
      `this machine no longer has ${printAddrvec(movedFrom)}: a quorum of Monclave's monitors changes the monmap by itself; ` +
        `with Ceph's, run: ceph mon set-addrs ${shellQuote(name)} '${printAddrvec(addrs)}'`,
    )
  for (const line of pluginLines(options.string('osd_erasure_code_plugins'))) logger.log('mon', 0, line)
  for (const option of options.changed()) {
    const why = whyUnusable(option, options.text(option))
    if (why !== undefined) logger.error(`WARNING: ${why}`)
  }
  const ignored = options.changed().filter((option) => IGNORED_OPTIONS.has(option))
  if (ignored.length > 0) logger.log('mon', 0, `set, but without effect here: ${ignored.join(', ')}`)
}

/** The log lines about the erasure code plugins that Ceph's monitor would load at its start. */
export const pluginLines = (option: string): readonly string[] => {
  const names = splitOptionList(option)
  const warnings = names.flatMap((name) => {
    const start = `WARNING: osd_erasure_code_plugins contains plugin ${name}`
    if (!isKnownPlugin(name)) return [`${start}, which this monitor does not have: profiles cannot use it`]
    const successor = replacementPluginOf(name)
    return successor === undefined ? [] : [`${start}, an old name: write ${successor} instead`]
  })
  return [
    ...warnings,
    `erasure code plugins are built in, no need to load: ${names.filter(isKnownPlugin).join(' ')}`,
  ]
}

// Sets the force_sync flag and compacts the store, if requested, before the monitor uses the store.
const prepareStore =
  (
    args: MonArguments,
    options: Options,
    open: OpenStore,
    logger: Logger,
  ): TE.TaskEither<StartProblem, OpenStore> =>
  async () => {
    if (args.forceSync) {
      const forceSyncTransaction = transactionOf([putU64('mon_sync', 'force_sync', 1n)])
      const commitResult = await open.kv.commit(forceSyncTransaction, { sync: true })()
      if (E.isLeft(commitResult)) return E.left({ code: 1, text: describeStoreError(commitResult.left) })
    }
    if (args.compact || options.bool('mon_compact_on_start')) {
      logger.error('compacting monitor store ...\n')
      const compacted = await open.kv.compact()
      if (E.isLeft(compacted)) return E.left({ code: 1, text: describeStoreError(compacted.left) })
      logger.error('done compacting\n')
    }
    return E.right(open)
  }
