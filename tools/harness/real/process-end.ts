/** Waits for the exit of a daemon that is not a child of the test. */
import { existsSync, readFileSync } from 'node:fs'

const END_MS_MAX = 60_000
const POLL_MS = 5
const LOG_LINES = 15

/** A process that nobody has reaped stays in the table. It has closed its files once only its first thread is left. */
export const hasEnded = (pid: number): boolean => {
  try {
    return /^State:\s+[ZX][^]*^Threads:\s+[01]$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
  } catch (error) {
    if (error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ESRCH'))
      return true
    throw error
  }
}

/** The end of the log of a daemon that has exited. */
export const lastLines = (log: string): string =>
  existsSync(log)
    ? readFileSync(log, 'utf8').split('\n').slice(-LOG_LINES).join('\n')
    : `${log} does not exist`

/** Blocks until the process has released its locks and ports. */
export const waitForEnd = (pid: number): void => {
  const endMs = Date.now() + END_MS_MAX
  while (!hasEnded(pid)) {
    if (Date.now() > endMs) throw new Error(`process ${pid} has not exited within ${END_MS_MAX} ms`)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS)
  }
}
