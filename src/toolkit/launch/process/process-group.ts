/**
 * Watches the processes of one cluster and stops them together, in order. When a process exits unexpectedly, the end of its
 * log is shown and the other processes continue.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { trySystemCall } from '#io/os/system-error.ts'
import { hasExited, stopProcess, type Child } from './child-process.ts'
import { SHUTDOWN_MS, SHUTDOWN_SIGNAL } from './process-tree.ts'
import { shutDownOnExit } from './watchdog.ts'

interface Member {
  /** The entity name, such as `mon.a`. */
  readonly name: string
  readonly log: string
  readonly child: Child
}

/** A process that can be killed and started again. */
interface Daemon extends Omit<Member, 'child'> {
  readonly start: () => Child
  /** Whether the daemon would lose its data by SIGKILL, so that `kill` shuts it down instead. */
  readonly needsShutdown?: boolean
  /** Runs before the daemon is started again. Errors: why it must not be. */
  readonly beforeRestart?: () => Promise<E.Either<string, unknown>>
  /** Whether the last lines of its log say that the daemon has exited in order to be started again. */
  readonly wantsRestart?: (logLines: readonly string[]) => boolean
}

/**
 * The order in which the kinds of daemons stop, and how long each may take: a daemon stops before the daemons that it depends on. A
 * metadata server notifies the monitors at once that it is stopping and then waits five seconds for one of its own threads;
 * everything that it has acknowledged is in its journal.
 */
const STOP_ORDER = [
  ['rgw', 1000],
  ['mds', 3000],
  ['osd', 10_000],
  ['mgr', 10_000],
  ['mon', 10_000],
] as const
/** Lines to show from the log of a process that has exited. */
const EXIT_LOG_LINES = 5
const TAIL_BYTES = 4 << 20
/** The first line that a process of Ceph logs. */
const START_LINE = /^\d\S+ \S+ +0 ceph version .*, process /
/** An error in the log of one of Ceph's daemons. */
const ERROR_LINE = /^\d\S+ \S+ -1 /
/** The first line of a crash. After it, Ceph's daemons log thousands of lines about earlier events. */
const CRASH_LINE = /FAILED ceph_assert|ceph_abort|terminate called|\*\*\* Caught signal/

export class ProcessGroup {
  /** Whether the cluster's data is deleted when it stops. */
  readonly isTemporary: boolean
  private readonly print: (text: string) => void
  private readonly restartHint: (name: string) => string
  private members: readonly Member[] = []
  private readonly daemons = new Map<string, Daemon>()
  private readonly killed = new WeakSet<Child>()
  /** For each process with data to save, the function that shuts it down. */
  private readonly shutdowns = new WeakMap<Child, () => Promise<void>>()
  private readonly paused = new WeakSet<Child>()
  /** Takes the report of an unexpected exit while daemons are starting. */
  private onStartFailure: ((report: string) => void) | undefined
  private readonly noMonitors = Promise.withResolvers<undefined>()
  private stopping = false
  /** Whether the last monitor has exited without being asked to. */
  hasLostMonitors = false
  /** Resolves when `hasLostMonitors` becomes true. */
  readonly monitorsExited = this.noMonitors.promise
  /** Called when the result of `stateOf` may have changed. */
  onChange: () => void = () => undefined

  constructor(
    print: (text: string) => void,
    restartHint: (name: string) => string = () => '',
    { isTemporary = false } = {},
  ) {
    this.isTemporary = isTemporary
    this.print = print
    this.restartHint = restartHint
  }

  isStopping(): boolean {
    return this.stopping
  }

  /** Adds a process that is expected to exit by itself; resolves with whether it succeeded. */
  run(member: Member): Promise<boolean> {
    this.track(member)
    return new Promise((resolve) => {
      member.child.once('error', () => resolve(false))
      member.child.once('exit', (code) => resolve(code === 0))
    })
  }

  /** Adds a process that is expected to keep running. */
  add(member: Member): void {
    const { name, log, child } = member
    this.track(member)
    child.once('error', (error) => this.reportExit(name, `${name} cannot be started: ${error.message}`))
    child.once('exit', (code, signal) => {
      if (this.stopping || this.killed.has(child)) return
      const lines = exitLogLines(log)
      const headline = `${name} has exited (${signal ?? `exit code ${code ?? ''}`}); from ${log}:`
      const daemon = this.daemons.get(name)
      if (daemon?.wantsRestart?.(lines) === true && code !== null) this.launch(daemon)
      else this.reportExit(name, [headline, ...lines].join('\n  '))
    })
  }

  private reportExit(name: string, report: string): void {
    if (this.onStartFailure !== undefined && kindOf(name) !== 'mon') this.onStartFailure(report)
    else {
      // A monitor that `ceph mon rm` has removed would only exit again.
      const isRemoved = report.includes('was removed from the monmap')
      const canRestart = !isRemoved && this.daemons.has(name) && this.running('mon').length > 0
      this.print(`${report}${canRestart ? `\nThe others continue. ${this.restartHint(name)}` : ''}`)
    }
    this.hasLostMonitors ||= kindOf(name) === 'mon' && this.running('mon').length === 0
    if (this.hasLostMonitors) this.noMonitors.resolve(undefined)
  }

  /** Returns the result of `startup`, or the report about a daemon that exits before: without it, the others would wait in vain. */
  async unlessExited<T>(startup: () => Promise<E.Either<string, T>>): Promise<E.Either<string, T>> {
    const exited = new Promise<string>((resolve) => (this.onStartFailure = resolve))
    const result = await Promise.race([exited.then((report) => E.left(report)), startup()])
    this.onStartFailure = undefined
    return result
  }

  /** Starts a daemon, and keeps it for `kill` and `start`. */
  keep(daemon: Daemon): void {
    this.daemons.set(daemon.name, daemon)
    this.launch(daemon)
  }

  private launch(daemon: Daemon): void {
    if (this.stopping || this.isRunning(daemon.name)) return
    const child = daemon.start()
    this.add({ ...daemon, child })
    child.once('exit', () => this.onChange())
    this.onChange()
    if (daemon.needsShutdown !== true || child.pid === undefined) return
    const cancel = this.isTemporary ? () => undefined : shutDownOnExit(child.pid)
    child.once('exit', cancel)
    let stopped: Promise<void> | undefined
    this.shutdowns.set(child, () => {
      // A paused process cannot shut down.
      child.kill('SIGCONT')
      stopped ??= stopProcess(child, SHUTDOWN_MS, SHUTDOWN_SIGNAL)
      cancel()
      return stopped
    })
  }

  get daemonNames(): readonly string[] {
    return [...this.daemons.keys()].sort()
  }

  childOf(name: string): Child | undefined {
    return this.members.find((member) => member.name === name && !hasExited(member.child))?.child
  }

  isRunning(name: string): boolean {
    return this.childOf(name) !== undefined
  }

  /** Starts a daemon of `daemonNames` unless it runs. Errors: a message for the user. */
  async start(name: string): Promise<E.Either<string, void>> {
    const daemon = this.daemons.get(name)
    if (daemon === undefined || this.stopping || this.isRunning(name)) return E.right(undefined)
    const prepared = daemon.beforeRestart === undefined ? E.right(undefined) : await daemon.beforeRestart()
    return E.map(() => this.launch(daemon))(prepared)
  }

  isPaused(name: string): boolean {
    const child = this.childOf(name)
    return child !== undefined && this.paused.has(child)
  }

  stateOf(name: string): 'running' | 'paused' | 'stopped' {
    return this.isPaused(name) ? 'paused' : this.isRunning(name) ? 'running' : 'stopped'
  }

  pause(name: string): E.Either<string, void> {
    return this.signal(name, 'SIGSTOP')
  }

  resume(name: string): E.Either<string, void> {
    return this.signal(name, 'SIGCONT')
  }

  private signal(name: string, signal: 'SIGSTOP' | 'SIGCONT'): E.Either<string, void> {
    const child = this.childOf(name)
    if (child === undefined) return E.left(`${name} is not running; start it first`)
    child.kill(signal)
    if (signal === 'SIGSTOP') this.paused.add(child)
    else this.paused.delete(child)
    this.onChange()
    return E.right(undefined)
  }

  /** Kills a daemon, and waits until it has exited. */
  async kill(name: string): Promise<void> {
    const child = this.childOf(name)
    if (child === undefined) return
    this.killed.add(child)
    await (this.shutdowns.get(child)?.() ?? stopProcess(child, SHUTDOWN_MS, 'SIGKILL'))
  }

  private track(member: Member): void {
    this.members = [...this.members.filter(({ child }) => !hasExited(child)), member]
    // Kill a process that was still being started when the group was stopped.
    if (this.stopping) member.child.kill('SIGKILL')
  }

  /** The running processes of a kind, such as `mon`. */
  running(kind: string): readonly Member[] {
    return this.members.filter(({ name, child }) => kindOf(name) === kind && !hasExited(child))
  }

  async stop(): Promise<void> {
    this.stopping = true
    for (const name of this.daemons.keys()) this.childOf(name)?.kill('SIGCONT')
    for (const [kind, timeoutMs] of STOP_ORDER)
      await Promise.all(
        this.running(kind).map(({ child }) => this.shutdowns.get(child)?.() ?? stopProcess(child, timeoutMs)),
      )
  }

  /**
   * Kills all processes except those of `exceptKind`. Their exits are expected, so they are not reported. A daemon that has data to save is
   * left for `stop`.
   */
  killAll(exceptKind?: string): void {
    for (const { name, child } of this.members) {
      if (kindOf(name) === exceptKind || (this.shutdowns.has(child) && !this.isTemporary)) continue
      this.killed.add(child)
      child.kill('SIGKILL')
    }
  }
}

const kindOf = (name: string): string => name.split('.', 1)[0] ?? ''

/** The lines of a log that show why its last process exited: its crash with the error before it, or else its last errors and lines. */
export const exitLogLines = (path: string): readonly string[] => {
  const text = trySystemCall(() => {
    const fd = openSync(path, 'r')
    try {
      const { size } = fstatSync(fd)
      const bytes = Buffer.alloc(Math.min(size, TAIL_BYTES))
      readSync(fd, bytes, 0, bytes.length, size - bytes.length)
      return bytes.toString()
    } finally {
      closeSync(fd)
    }
  })
  if (E.isLeft(text)) return [text.left]
  const allLines = text.right.split('\n').filter((line) => line !== '')
  const lines = allLines.slice(
    Math.max(
      0,
      allLines.findLastIndex((line) => START_LINE.test(line)),
    ),
  )
  const crashIndex = lines.findIndex((line) => CRASH_LINE.test(line))
  if (crashIndex < 0) {
    const errors = lines.slice(0, -EXIT_LOG_LINES).filter((line) => ERROR_LINE.test(line))
    return [...errors.slice(-EXIT_LOG_LINES), ...lines.slice(-EXIT_LOG_LINES)]
  }
  const errors = lines.slice(Math.max(0, crashIndex - 2), crashIndex).filter((line) => ERROR_LINE.test(line))
  return [...errors, ...lines.slice(crashIndex, crashIndex + EXIT_LOG_LINES)]
}
