/**
 * Runs a monitor in a reusable process. After a monitor has stopped without an error, its process runs the next monitor, which starts in a
 * fraction of the time, as its code is already loaded and compiled.
 */
import type { ChildProcess } from 'node:child_process'
import { EventEmitter } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { LOG_MODE, type StartRequest } from '#daemon/start/monitor-request.ts'
import { inPackage } from '#io/package-path.ts'
import { IdlePool } from '../daemon/idle-pool.ts'
import { startDetached, type Child } from './child-process.ts'

const PROGRAM = inPackage('dist/cli/library-mon-main.cjs')

/**
 * Node.js options, similar to those of `bin/ceph-mon`: a larger initial young generation, and no concurrent Sparkplug compilation.
 * An untested release of Node.js gets no options, because it may reject them.
 */
export const nodeOptions = (major: number): readonly string[] =>
  major === 26 ? ['--min-semi-space-size=16', '--no-concurrent-sparkplug'] : []

const idleProcesses = new IdlePool<ChildProcess>()

/** Prewarms the pool until it has one idle process per monitor. `logs` are the paths of the monitors' log files. */
export const prepareProcesses = (logs: readonly string[]): void => {
  for (const log of logs.slice(idleProcesses.size)) releaseProcess(spawnMonitorProcess(log))
}

export class ReusedProcess extends EventEmitter implements Child {
  exitCode: number | null = null
  signalCode: NodeJS.Signals | null = null
  private readonly host: ChildProcess

  constructor(request: StartRequest) {
    super()
    this.host = takeProcess(request.log)
    this.host.once('error', this.onError)
    this.host.once('exit', this.onExit)
    this.host.once('message', this.onFree)
    // When sending fails, the process has exited, and the 'exit' event reports that.
    this.host.send(request, () => undefined)
  }

  get pid(): number | undefined {
    return this.host.pid
  }

  readonly kill = (signal: NodeJS.Signals): boolean =>
    this.exitCode === null && this.signalCode === null && this.host.kill(signal)

  private readonly onError = (error: Error): void => {
    this.emit('error', error)
  }

  private readonly onExit = (code: number | null, signal: NodeJS.Signals | null): void => {
    this.exitCode = code
    this.signalCode = signal
    this.emit('exit', code, signal)
  }

  /** Handles IS_FREE, the only message that the process sends. */
  private readonly onFree = (): void => {
    const { host } = this
    host.off('error', this.onError)
    host.off('exit', this.onExit)
    releaseProcess(host)
    this.onExit(0, null)
  }
}

/** Puts a process into the idle pool. An idle process does not keep this program running, and exits with it. */
const releaseProcess = (host: ChildProcess): void => {
  host.unref()
  host.channel?.unref()
  idleProcesses.keep(host, () => host.kill('SIGKILL'))
}

const takeProcess = (log: string): ChildProcess => {
  const idleProcess = idleProcesses.take()
  if (idleProcess !== undefined) {
    idleProcess.ref()
    idleProcess.channel?.ref()
    return idleProcess
  }
  return spawnMonitorProcess(log)
}

const spawnMonitorProcess = (log: string): ChildProcess => {
  const fd = openSync(log, 'a', LOG_MODE)
  const host = startDetached(
    [process.execPath, ...nodeOptions(Number.parseInt(process.versions.node, 10)), PROGRAM, log],
    ['ignore', 'ignore', fd, 'ipc'],
    { cwd: '/' },
  )
  closeSync(fd)
  host.once('exit', () => idleProcesses.remove(host))
  // Ignore errors of an idle process: they affect no monitor.
  host.on('error', () => undefined)
  return host
}
