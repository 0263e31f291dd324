/** `monclave_trace`: a file that has every line of a trace, also if the process is killed. */
import * as E from 'fp-ts/lib/Either.js'
import { close, openSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { setTimeout as sleep } from 'node:timers/promises'
import { printErrno } from '#ceph/errno.ts'
import { awakeMs } from '#io/os/clock.ts'
import { makePrivate } from '#io/os/private-directory.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { LineWriter, type WriteResult } from '../log/line-writer.ts'

export interface LineFile {
  readonly write: (line: string) => void
  readonly close: () => Promise<void>
}

const MODE = 0o600
const WAIT_MS = 1000
const POLL_MS = 10

/**
 * The script of the worker thread that writes the trace. For each message it stores the number of bytes written, or a negative errno. A
 * worker is used because a step cannot wait synchronously for a call in libuv's thread pool.
 */
const WRITER_THREAD_SCRIPT = `
const { parentPort, workerData: { file, result } } = require('node:worker_threads')
parentPort.on('message', (bytes) => {
  try {
    Atomics.store(result, 0, require('node:fs').writeSync(file, bytes, null, 'latin1'))
  } catch (error) {
    Atomics.store(result, 0, error.errno)
  }
  Atomics.notify(result, 0)
})`

/**
 * Opens the file of a trace for appending.
 *
 * The file is made private to the monitor's user, even if it already existed with wider permissions.
 *
 * A line is written before the messages of its event are sent, so that the line survives if the process is killed. While writes take longer
 * than WAIT_MS, the monitor does not wait for them, and lines are buffered as for a log.
 */
export const openLineFile = (path: string, report: (text: string) => void): LineFile => {
  const file = openSync(path, 'a', MODE)
  // A failure is ignored: it occurs when the file belongs to another user and is merely writable by this user.
  trySystemCall(() => makePrivate(file))
  const result = new Int32Array(new SharedArrayBuffer(4))
  const thread = new Worker(WRITER_THREAD_SCRIPT, { eval: true, execArgv: [], workerData: { file, result } })
  thread.unref()
  const isPending = (): boolean => Atomics.load(result, 0) === 0
  const readResult = (): WriteResult => {
    const count = Atomics.load(result, 0)
    return count < 0 ? E.left(printErrno(count)) : E.right(count)
  }
  const pollResult = async (): Promise<WriteResult> => {
    while (isPending() && !isClosed) await sleep(POLL_MS, undefined, { ref: false })
    return readResult()
  }
  const write = (bytes: Buffer): WriteResult | Promise<WriteResult> => {
    const startedAtMs = awakeMs()
    Atomics.store(result, 0, 0)
    thread.postMessage(bytes.toString('latin1'))
    // A loop, because a wake-up may be a late notification of the previous write.
    while (!isSlow && isPending() && Atomics.wait(result, 0, 0, WAIT_MS) !== 'timed-out');
    if (!isPending()) return readResult()
    if (!isSlow) report(`the trace ${path} is slow: its last lines may be lost if this monitor is killed`)
    isSlow = true
    return pollResult().finally(() => (isSlow = awakeMs() - startedAtMs >= WAIT_MS))
  }
  const writer = new LineWriter({ write }, report)
  let [isSlow, isClosed] = [false, false]
  return {
    write: (line) => {
      if (!isClosed) writer.write(path, line)
    },
    close: async () => {
      await writer.end()
      isClosed = true
      // Not awaited: the thread may be blocked.
      void thread.terminate().then(() => close(file))
    },
  }
}
