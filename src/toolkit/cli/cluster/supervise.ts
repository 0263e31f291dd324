/**
 * Runs the monitors and daemons of one cluster in the foreground: starts, watches and stops them together. Ctrl-C and a
 * closed terminal reach only this process and the user's command; the daemons are stopped in order, after that command has exited.
 */
import * as E from 'fp-ts/lib/Either.js'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isatty } from 'node:tty'
import { setTimeout as sleep } from 'node:timers/promises'
import { shellQuote } from '#base/shell-quote.ts'
import { awakeMs } from '#io/os/clock.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { isInstalled } from '#toolkit/launch/ceph/ceph-programs.ts'
import { Launcher } from '#toolkit/launch/control/launcher.ts'
import { completeStart } from '#toolkit/launch/control/reset.ts'
import { bringUpDaemons, type DaemonPlan } from '#toolkit/launch/daemon/bring-up.ts'
import { createPools } from '#toolkit/launch/daemon/pools.ts'
import { pathVariable, shellCommands } from '#toolkit/launch/environment.ts'
import type { Commands } from '#toolkit/launch/first-commands.ts'
import { commandVariables, gatewayFile } from '#toolkit/launch/gateway/gateway-client.ts'
import type { LocalCluster, LocalMonitor } from '#toolkit/launch/local-cluster.ts'
import type { Child } from '#toolkit/launch/process/child-process.ts'
import {
  isIntactMember,
  queryMonitorStatus,
  type MonitorStatus,
} from '#toolkit/launch/process/monitor-process.ts'
import { ProcessGroup } from '#toolkit/launch/process/process-group.ts'
import { isResetUnfinished } from '#toolkit/launch/remembered-list.ts'
import type { Screen } from '#toolkit/launch/screen.ts'
import { awaitAncestorExit } from './parent.ts'
import type { StatusPage } from './status-pages.ts'
import { startUserCommand, type UserCommand } from './user-command.ts'

const QUORUM_WAIT_MS = 60_000
const STATUS_WAIT_MS = 10_000
const POLL_MS = 25
/** The signals that stop the cluster. Repeating one kills all processes at once. */
const STOP_SIGNALS = ['SIGINT', 'SIGTERM'] as const
/**
 * Signals within this time count as one: a parent such as `npx` forwards the Ctrl-C that the terminal has also sent to this process.
 * Source: npm @npmcli/run-script lib/signal-manager.js.
 */
const SIGNAL_DEBOUNCE_MS = 500
/** The result of a startup that was interrupted, for example by a signal. It is never printed. */
const STOPPED = 'stopped'
/** How often to check whether the terminal still exists. */
const TERMINAL_POLL_MS = 500
/** How long the command may clean up when nobody waits for this process any more, and so nobody sends a second signal. */
const ORPHAN_GRACE_MS = 10_000

/** What to run, and how. */
export interface SuperviseOptions {
  readonly cluster: LocalCluster
  /** Whether the cluster's data is deleted when it stops. */
  readonly isTemporary: boolean
  readonly screen: Screen
  /** When `monclave run` began to start the cluster, as a value of `awakeMs()`. */
  readonly startedMs: number
  /** The daemons to start. Undefined for monitors only; an error message when the daemons' programs are missing. */
  readonly plan: DaemonPlan | string | undefined
  readonly firstCommands: Commands
  /** The pools to create, as NAME[:APPLICATION]. */
  readonly pools: readonly string[]
  /** By the monitor's name. */
  readonly statusPages: ReadonlyMap<string, StatusPage>
  /** `onLine` gets the monitor's errors. */
  readonly startMonitor: (monitor: LocalMonitor, onLine: (line: string) => void) => Child
  /** The user's command. The cluster stops when the command exits or, without a command, when a signal arrives. */
  readonly command: readonly string[] | undefined
  /** Whether to stop, with exit code 1, when a part of the cluster does not come up: a script would not notice a mere message. */
  readonly needsAll: boolean
  /** Called when the cluster can be used. */
  readonly onReady: () => void
  /** Called after the cluster has stopped, if its start or the user's command has failed. An interruption is no failure. */
  readonly onFailure: () => void
  /** The processes that wait for this one; the cluster stops when one of them exits. */
  readonly ancestors: readonly number[]
  /** How to stop the cluster, as shown to the user, such as `Ctrl-C`. */
  readonly howToStop: string
}

/**
 * Starts monitors and daemons, and runs until the user's command exits, a signal arrives or all monitors have exited; returns the
 * exit code: that of the user's command if one ran; otherwise 1 if all monitors exited or `needsAll` was not met, else 0.
 */
export const supervise = async (supervision: SuperviseOptions): Promise<number> => {
  const { cluster, screen, command } = supervision
  const group = new ProcessGroup(
    screen.printError,
    (name) => `To restart ${name}: monclave start ${name} --dir ${shellQuote(cluster.directory)}`,
    supervision,
  )
  // Only for scripts, so an error is ignored.
  const pidFile = join(cluster.directory, 'monclave.pid')
  trySystemCall(() => writeFileSync(pidFile, `${process.pid}\n`))
  const stopRequest = Promise.withResolvers<undefined>()
  const launcher = new Launcher(cluster, group, { stop: () => E.right(void stopRequest.resolve(undefined)) })
  startMonitors(supervision, group)
  let userCommand: UserCommand | undefined
  // A second signal kills all processes at once.
  const signals = listenForStopSignals(() => {
    userCommand?.kill()
    group.killAll()
  })
  const watch = new AbortController()
  const orphaned = awaitAncestorExit(supervision.ancestors, watch.signal)
  void orphaned.then(() => setTimeout(() => userCommand?.kill(), ORPHAN_GRACE_MS).unref())
  const stopTriggers = [
    group.monitorsExited,
    signals.first,
    stopRequest.promise,
    awaitTerminalClose(watch.signal),
    orphaned,
  ]
  const stopped = Promise.race(stopTriggers).then((why) => (why === 'SIGINT' ? why : 'SIGTERM'))
  const startupError = await Promise.race([stopped.then(() => STOPPED), bringUp(supervision, launcher)])
  if (startupError === undefined) {
    launcher.enter('ready')
    supervision.onReady()
  } else if (startupError !== STOPPED) {
    launcher.enter('incomplete', startupError)
    if (supervision.needsAll) screen.printError(startupError)
  }
  let code: number | undefined
  if (startupError !== undefined && supervision.needsAll) code = 1
  else if (command === undefined) await stopped
  else {
    userCommand = startUserCommand(command, commandVariables(launcher.served), screen.print)
    void stopped.then(userCommand.stop)
    code = await userCommand.ended
  }
  const isInterrupted = (await Promise.race([stopped, sleep(0)])) !== undefined
  watch.abort()
  launcher.enter('stopping')
  const isRunning = !group.hasLostMonitors
  if (isRunning && command === undefined) screen.print('\nstopping')
  // Monitors stop quickly, and complete their traces. After a failure, the daemons complete their logs.
  if (supervision.isTemporary && code === 0) group.killAll('mon')
  await group.stop()
  signals.removeListeners()
  trySystemCall(() => rmSync(pidFile))
  await launcher.close()
  if (!isRunning) screen.printError('every monitor has exited')
  const hasCommandFailed = userCommand !== undefined && code !== 0 && (!isInterrupted || !isRunning)
  const hasStartFailed = startupError !== undefined && (startupError !== STOPPED || !isRunning)
  if (hasCommandFailed || hasStartFailed) {
    screen.printError(
      `the ${hasStartFailed ? 'start' : 'command'} has failed; the daemons' logs are in ${cluster.directory}`,
    )
    supervision.onFailure()
  }
  return code ?? (isRunning ? 0 : 1)
}

const startMonitors = ({ cluster, screen, startMonitor }: SuperviseOptions, group: ProcessGroup): void => {
  for (const monitor of cluster.monitors) {
    const name = `mon.${monitor.name}`
    const onLine = (line: string): void => {
      if (!group.isStopping()) screen.printError(`${name}: ${line}`)
    }
    group.keep({ name, log: monitor.log, start: () => startMonitor(monitor, onLine) })
  }
}

/**
 * Installs the signal handlers. `first` resolves with the first signal; `onRepeat` is called for each further signal of STOP_SIGNALS.
 * SIGHUP never counts as a repetition: when a terminal closes, both the shell and the kernel send it.
 */
const listenForStopSignals = (
  onRepeat: () => void,
): { readonly first: Promise<NodeJS.Signals>; readonly removeListeners: () => void } => {
  const { promise: first, resolve: resolveFirst } = Promise.withResolvers<NodeJS.Signals>()
  let firstSignalAtMs: number | undefined
  const onSignal = (signal: NodeJS.Signals): void => {
    firstSignalAtMs ??= awakeMs()
    if (signal !== 'SIGHUP' && awakeMs() - firstSignalAtMs > SIGNAL_DEBOUNCE_MS) onRepeat()
    resolveFirst(signal)
  }
  const signals = ['SIGHUP', ...STOP_SIGNALS] as const
  for (const signal of signals) process.on(signal, onSignal)
  return {
    first,
    removeListeners: () => {
      for (const signal of signals) process.off(signal, onSignal)
    },
  }
}

/**
 * Resolves when the terminal has closed. Its SIGHUP may reach only a parent process that does not pass it on and waits for
 * this process, as make does when the terminal runs nothing else. Without a terminal, the promise never resolves.
 */
const awaitTerminalClose = async (signal: AbortSignal): Promise<void> => {
  if (!isatty(1)) return new Promise(() => undefined)
  while (!signal.aborted && isatty(1)) await sleep(TERMINAL_POLL_MS, undefined, { ref: false })
}

/**
 * Waits for a quorum and starts the rest of the cluster. Returns a message about what is missing, or undefined when the cluster can be
 * used.
 */
const bringUp = async (supervision: SuperviseOptions, launcher: Launcher): Promise<string | undefined> => {
  const { group } = launcher
  const { cluster, screen, plan, pools, needsAll, firstCommands } = supervision
  const hasDaemons = typeof plan === 'object'
  const bringUpRest = hasDaemons
    ? bringUpDaemons({ ...supervision, launcher }, { ...plan, pools })
    : () => createPools(cluster, pools)
  const hasQuorum = await awaitQuorum(supervision, group)
  if (group.running('mon').length === 0) return STOPPED
  const listening = await launcher.listening
  if (E.isLeft(listening)) return listening.left
  if (!hasQuorum && needsAll) return 'the monitors have no quorum'
  let missing = typeof plan === 'string' ? `only monitors are running: ${plan}` : undefined
  let status = hasQuorum ? await fetchStatusText(cluster, group) : ''
  if (hasQuorum && (hasDaemons || pools.length + firstCommands.length > 0 || isResetUnfinished(cluster))) {
    const rest = await completeStart(launcher, firstCommands, bringUpRest, screen.print)
    if (E.isLeft(rest)) missing = rest.left
    if (supervision.command === undefined) status = await fetchStatusText(cluster, group)
  }
  if (group.isStopping()) return STOPPED
  if (needsAll && missing !== undefined) return missing
  if (hasQuorum && supervision.command === undefined) printUsageHints(supervision, launcher, status)
  if (missing !== undefined) screen.printError(`${missing}\n`)
  const what = hasDaemons ? 'the cluster; its' : 'the monitors; their'
  if (supervision.command === undefined)
    screen.print(`${supervision.howToStop} stops ${what} data stays in ${cluster.directory}.`)
  return hasQuorum ? missing : 'the monitors have no quorum'
}

/** Shows the cluster's state, and how to use it. */
const printUsageHints = (
  { cluster, screen, statusPages: pages }: SuperviseOptions,
  { gateway }: Launcher,
  status: string,
): void => {
  screen.print(`
${status.trimEnd()}

To use it from another terminal:

  ${shellCommands(cluster).join('\n  ')}${gateway ? `\n  . ${shellQuote(gatewayFile(cluster))}` : ''}
  ${isInstalled('ceph') || 'PATH' in pathVariable(cluster, {}) ? 'ceph' : `${shellQuote(process.argv[1] ?? 'monclave')} ceph`} -s

Its pools are protected from deletion by default. To allow it: ceph config set mon mon_allow_pool_delete true
`)
  if (pages.size > 0)
    screen.print(`To watch it in a browser, as each monitor sees it (metrics for Prometheus are at /metrics, with the same token):

${[...pages].map(([name, { url }]) => `  mon.${name}  ${url}\n`).join('')}`)
}

/** Waits until all monitors are in the quorum, a monitor has exited, or the timeout has expired; returns whether there is a quorum. */
const awaitQuorum = async (
  { cluster: { monitors }, screen, startedMs }: SuperviseOptions,
  group: ProcessGroup,
): Promise<boolean> => {
  const deadlineMs = awakeMs() + QUORUM_WAIT_MS
  let statuses: readonly (MonitorStatus | undefined)[] = []
  const isComplete = (): boolean =>
    statuses.every((status) => isIntactMember(status) && status.quorum.length === monitors.length)
  do {
    await sleep(POLL_MS)
    statuses = await Promise.all(monitors.map((monitor) => queryMonitorStatus(monitor)))
  } while (!isComplete() && group.running('mon').length === monitors.length && awakeMs() < deadlineMs)
  if (group.isStopping() || group.running('mon').length === 0) return false
  const seconds = ((awakeMs() - startedMs) / 1000).toFixed(1)
  for (const [i, monitor] of monitors.entries()) screen.print(monitorLine(monitor, statuses[i]))
  screen.print(
    isComplete()
      ? `quorum after ${seconds} s`
      : `not all monitors are in the quorum after ${seconds} s; see their logs`,
  )
  return statuses.some((status) => (status?.quorum.length ?? 0) > monitors.length / 2)
}

// Returns the output of `ceph status`. Retries, because a quorum that has just formed takes a moment to commit the keys of its clients.
const fetchStatusText = async (cluster: LocalCluster, group: ProcessGroup): Promise<string> => {
  const deadlineMs = awakeMs() + STATUS_WAIT_MS
  for (;;) {
    const status = await runQuorumCommand(cluster.directory, ['status'], {
      connectTimeoutS: STATUS_WAIT_MS / 1000,
    })
    if (E.isRight(status) || group.isStopping() || awakeMs() >= deadlineMs) return E.toUnion(status)
    await sleep(POLL_MS)
  }
}

const monitorLine = ({ name, port, log }: LocalMonitor, status: MonitorStatus | undefined): string =>
  `mon.${name}  127.0.0.1:${port}  ${(status?.state ?? 'no reply').padEnd(9)}  ${log}`
