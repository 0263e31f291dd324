/**
 * Runs the daemon in the background. A Node.js process cannot fork, so the shell script `bin/ceph-mon` starts the daemon in
 * the background and waits for one status message:
 *
 *   ready        the monitor runs, and the script exits
 *   no daemon    the command line or `ceph.conf` turns daemonizing off: the script starts the monitor again in the foreground
 *   a number     the daemon's exit code, which the script returns too
 *
 * Until then the daemon uses the terminal and stderr of the script. Source: ceph src/common/Preforker.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { closeSync, existsSync, readFileSync, rmSync, writeSync } from 'node:fs'
import { loadLibrary } from './ffi.ts'
import { openShared } from './file-mode.ts'
import { redirectStderr } from './redirect-stderr.ts'
import { trySystemCall } from './system-error.ts'

/**
 * True in the background process until it has sent its status. MONCLAVE_BACKGROUND holds the file descriptor to send the status to.
 */
export const isBackground = (env: Readonly<Record<string, string | undefined>>): boolean =>
  env['MONCLAVE_BACKGROUND'] !== undefined

/** Detaches the daemon from the terminal and reports to the waiting script that the daemon is running. */
export const reportReady = (): void => {
  const setsid = loadLibrary(null).func('setsid', 'int', []) as () => number
  setsid()
  redirectStderr('/dev/null')
  sendStatus('ready')
}

/** Makes the waiting script run the command again in the foreground. */
export const requestForeground = (): void => sendStatus('no daemon')

/** Reports the exit code to the script, if it is still waiting. */
export const reportExit = (code: number): void => sendStatus(`${code}`)

// Sends the status at most once, because afterwards the descriptor may belong to another file. The environment records whether the status
// was sent, as the start script and the monitor's script each have a copy of this module.
const sendStatus = (status: string): void => {
  if (!isBackground(process.env)) return
  const fd = Number(process.env['MONCLAVE_BACKGROUND'])
  delete process.env['MONCLAVE_BACKGROUND']
  // Errors are ignored: the write fails when the script was killed.
  const written = trySystemCall(() => writeSync(fd, status))
  if (E.isRight(written)) closeSync(fd)
}

/**
 * Writes the process id to `path`. The returned function removes the file, unless another process has overwritten it in the meantime. An
 * empty path disables the pid file.
 */
export const writePidFile = (path: string): (() => void) => {
  if (path === '') return () => undefined
  const file = openShared(path, 0o644)
  const text = `${process.pid}\n`
  writeSync(file, text)
  closeSync(file)
  return () => {
    if (existsSync(path) && readFileSync(path, 'utf8') === text) rmSync(path, { force: true })
  }
}
