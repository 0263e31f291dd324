/**
 * A monitor in a worker thread. It accepts the same signals as a monitor process: SIGSTOP pauses its thread,
 * SIGCONT resumes it, any other signal stops the monitor. The thread is then kept for reuse, so that the next monitor starts faster.
 *
 * Unlike a monitor process, a monitor in a thread always shuts down cleanly, because RocksDB cannot reopen a store that this process has
 * not closed. The monitor's pending writes are therefore completed.
 */
import { EventEmitter } from 'node:events'
import { appendFileSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { GATE, type Gate, type StartRequest, type ThreadRequest } from '#daemon/start/monitor-request.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { inPackage } from '#io/package-path.ts'
import { IdlePool } from '../daemon/idle-pool.ts'
import type { Child } from './child-process.ts'

const PROGRAM = inPackage('dist/cli/library-mon-thread.cjs')
/** If a monitor has not stopped within this time, its thread is terminated, and its store stays open. */
const STOP_TIMEOUT_MS = 10_000
/** Disables the pid file: the process belongs to the calling program, and must not be killed to stop a monitor. */
const THREAD_OPTIONS = ['--pid-file=']

interface Thread {
  readonly worker: Worker
  readonly gate: Gate
}

const idleThreads = new IdlePool<Thread>()

/** Prewarms the pool until it has `count` idle threads. */
export const prepareThreads = (count: number): void => {
  while (idleThreads.size < count) releaseThread(startThread())
}

export class MonitorThread extends EventEmitter implements Child {
  readonly pid = process.pid
  readonly signalCode = null
  private readonly thread = takeThread()
  private readonly log: string
  private code: number | null = null
  private terminateTimer: NodeJS.Timeout | undefined

  constructor(request: StartRequest) {
    super()
    this.log = request.log
    const { worker } = this.thread
    worker.once('error', this.onError)
    worker.once('exit', this.onExit)
    worker.once('message', this.onFree)
    this.send({ ...request, options: [...request.options, ...THREAD_OPTIONS] })
  }

  get exitCode(): number | null {
    return this.code
  }

  readonly kill = (signal: NodeJS.Signals): boolean => {
    if (this.code !== null) return false
    const { gate } = this.thread
    const isPause = signal === 'SIGSTOP'
    Atomics.store(gate, 0, isPause ? GATE.closed : GATE.open)
    Atomics.notify(gate, 0)
    if (isPause) this.send('wait')
    else if (signal !== 'SIGCONT') this.end()
    return true
  }

  private end(): void {
    if (this.terminateTimer !== undefined) return
    this.send('end')
    this.terminateTimer = setTimeout(() => void this.thread.worker.terminate(), STOP_TIMEOUT_MS)
  }

  private send(request: ThreadRequest): void {
    this.thread.worker.postMessage(request)
  }

  private readonly onError = (error: Error): void => {
    trySystemCall(() => appendFileSync(this.log, `${error.stack ?? error.message}\n`))
  }

  private readonly onExit = (code: number): void => {
    clearTimeout(this.terminateTimer)
    this.code = code
    this.emit('exit', code, null)
  }

  /** Handles IS_FREE, the only message that the thread sends. */
  private readonly onFree = (): void => {
    const { worker } = this.thread
    worker.off('error', this.onError)
    worker.off('exit', this.onExit)
    releaseThread(this.thread)
    this.onExit(0)
  }
}

const releaseThread = (thread: Thread): void => {
  const { worker } = thread
  worker.unref()
  idleThreads.keep(thread, () => void worker.terminate())
}

const takeThread = (): Thread => {
  const idleThread = idleThreads.take()
  if (idleThread !== undefined) {
    idleThread.worker.ref()
    return idleThread
  }
  return startThread()
}

const startThread = (): Thread => {
  const gate = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  // The program's own Node.js options, such as `--import`, do not apply to the monitor.
  const thread = { worker: new Worker(PROGRAM, { workerData: gate, execArgv: [] }), gate }
  thread.worker.once('exit', () => idleThreads.remove(thread))
  return thread
}
